# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Prints the time without service for each fault, and the availability that follows from it, as a
# table (-v what=table) or as SVG.  -v rates="NAME=N ..." says how often each fault comes in a year;
# a later word wins.  -v mistake_s=S is the cost of a node that is excluded by mistake.
#
# The mean time between two faults is MTBF + MTTR, so MTBF / (MTBF + MTTR) is the share of the year
# that remains after the time without service of all faults.

function key_of(metric, name, c)
{
	return "service " metric SUBSEP row_text(3, 0, name) SUBSEP column[c]
}

function total(key,    i, sum)
{
	for (i = 1; i <= count[key]; i++)
		sum += v[key, i]
	return sum + 0
}

function measured(name, c) { return key_of("down_ms", name, c) in count }
function down_ms(name, c) { return median(key_of("down_ms", name, c)) }

function mean(metric, name, c,    key)
{
	key = key_of(metric, name, c)
	return total(key) / count[key]
}

function cell(name, c,    key, lost)
{
	key = key_of("mistakes", name, c)
	lost = failed[key_of("", name, c)]
	lost = lost > 0 ? " +" lost "!" : ""
	if (!measured(name, c))
		return lost == "" ? "-" : lost
	return figure(down_ms(name, c)) " (" total(key) " in " count[key] ")" lost
}

# Returns the seconds of a year without service, or -1 if a fault that counts was not measured or
# a run of it has failed.  Rare long times count, so this takes the means.
function year_lost(c,    i, name, sum)
{
	for (i = 1; i <= names; i++) {
		name = fault[i]
		if (rate[name] == 0)
			continue
		if (!measured(name, c) || failed[key_of("", name, c)] > 0)
			return -1
		sum += rate[name] * mean("down_ms", name, c) / 1000
		sum += rate[name] * mean("mistakes", name, c) * mistake_s
	}
	return sum < YEAR_S ? sum : YEAR_S
}

function row_print(name, times, text)
{
	printf "%-22s %7s %18s %18s %18s %18s\n", name, times, text[1], text[2], text[3], text[4]
}

function table_print(    i, c, text, lost, share)
{
	print "\nMedian time without service in ms (nodes excluded by mistake, in so many runs)"
	row_print("fault", "a year", title)
	for (i = 1; i <= names; i++) {
		for (c = 1; c <= columns; c++)
			text[c] = cell(fault[i], c)
		row_print(fault[i], rate[fault[i]], text)
	}
	for (c = 1; c <= columns; c++) {
		lost = year_lost(c)
		text[c] = lost < 0 ? "-" : figure(lost)
		share[c] = lost < 0 ? "-" : sprintf("%.5f %%", 100 * (1 - lost / YEAR_S))
	}
	row_print("seconds lost a year", "", text)
	row_print("availability", "", share)
	print "The year is computed from the mean times."
	print "A node that is excluded by mistake counts as " mistake_s " s without service."
}

function label(x, y, anchor, fill, s)
{
	printf "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", x, y, anchor,
	    fill, s
}

function box(x, y, width, height, fill)
{
	printf "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>\n", x, y, width,
	    height, fill
}

# The axis is logarithmic, with 130 points for a factor of ten.
function width_of(ms) { return ms > 1 ? 130 * log(ms) / log(10) : 1 }

function plot_print(    i, c, y, ms, height, colour, mark)
{
	split("#1f6fb4 #e08a2e #7fb8e6 #9a9a9a", colour, " ")
	height = 90 + 57 * names
	printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"860\" height=\"%d\"" \
	    " font-family=\"sans-serif\" font-size=\"12\">\n", height
	box(0, 0, 860, height, "#fff")
	label(20, 24, "start", "#000", "time without service in ms")
	label(840, height - 8, "end", "#777", machine)
	for (c = 1; c <= columns; c++) {
		box(100 + 140 * c, 14, 12, 12, colour[c])
		label(117 + 140 * c, 24, "start", "#333", title[c])
	}
	for (ms = 1; ms <= 10000; ms *= 10) {
		box(130 + width_of(ms), 40, 1, 57 * names + 6, "#e4e4e4")
		label(130 + width_of(ms), 60 + 57 * names, "middle", "#777", ms)
	}
	for (i = 1; i <= names; i++) {
		label(120, 57 * i + 18, "end", "#333", fault[i])
		for (c = 1; c <= columns; c++) {
			if (!measured(fault[i], c))
				continue
			ms = down_ms(fault[i], c)
			y = 57 * i + 13 * c - 25
			mark = mean("mistakes", fault[i], c) > 0 ? ", excludes by mistake" : ""
			box(130, y, width_of(ms), 11, colour[c])
			label(135 + width_of(ms), y + 10, "start", "#555", figure(ms) mark)
		}
	}
	print "</svg>"
}

END {
	YEAR_S = 365 * 86400
	columns = split("ours stalling quick knet", column, " ")
	split("ours;ours, no bypass;ours, quick;Corosync 3", title, ";")
	words = split(rates, word, " ")
	for (w = 1; w <= words; w++) {
		split(word[w], pair, "=")
		if (!(pair[1] in rate))
			fault[++names] = pair[1]
		rate[pair[1]] = pair[2] + 0
	}
	if (what == "table")
		table_print()
	else
		plot_print()
}
