# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Draws the throughput over the number of nodes (SVG), with a panel for each network that was
# measured with several numbers.  -v machine=TEXT describes the machine.

function label(x, y, anchor, fill, s)
{
	printf "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", x, y, anchor,
	    fill, s
}

function line(points, stroke, more)
{
	printf "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" %s/>\n", points, stroke, more
}

function style(who)
{
	return "stroke-width=\"2\"" (who == "all" ? " stroke-dasharray=\"6 4\"" : "")
}

function place_x(net, nodes) { return left + 320 * (nodes - least[net]) / (most[net] - least[net]) }

function curve_draw(net, f, who, top,    n, key, points)
{
	for (n = least[net]; n <= most[net]; n++) {
		key = net " mb_s" SUBSEP row_text(n, size, who) SUBSEP flavour[f]
		if (key in count)
			points = points " " place_x(net, n) "," (280 - 210 * median(key) / top)
	}
	line(points, colour[f], style(who))
}

function panel_draw(net,    step, i, f)
{
	step = 10 ^ int(log(highest[net] / 4) / log(10))
	step *= int(highest[net] / 4 / step) + 1
	label(left, 56, "start", "#000", substr(net, 9) ": MB/s at the slowest receiver")
	for (i = 0; i <= 4; i++) {
		line(left "," (280 - 52.5 * i) " " (left + 320) "," (280 - 52.5 * i), "#e2e2e2")
		label(left - 8, 284 - 52.5 * i, "end", "#555", i * step)
	}
	for (i = least[net]; i <= most[net]; i++)
		if ((net, i) in measured)
			label(place_x(net, i), 298, "middle", "#555", i)
	label(left + 160, 316, "middle", "#555", "nodes")
	for (f = 1; f <= 2; f++) {
		curve_draw(net, f, "one", 4 * step)
		curve_draw(net, f, "all", 4 * step)
	}
}

$1 ~ /^network=/ && $6 == "mb_s" {
	if (!($1 in least))
		network[++networks] = $1
	if (!($1 in least) || $3 < least[$1])
		least[$1] = $3
	if ($3 > most[$1])
		most[$1] = $3
	if ($7 > highest[$1])
		highest[$1] = $7
	measured[$1, $3] = 1
	size = $4
}

END {
	split("#1f6fb4 #8a8a8a", colour, " ")
	for (i = 1; i <= networks; i++)
		if (most[network[i]] > least[network[i]])
			panel[++panels] = network[i]
	width = panels > 2 ? 420 * panels : 840
	printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"345\"" \
	    " font-family=\"sans-serif\" font-size=\"13\">\n", width
	print "<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>"
	for (i = 0; i < 4; i++) {
		line((60 + 180 * i) ",20 " (90 + 180 * i) ",20", colour[1 + int(i / 2)],
		    style(i % 2 ? "all" : "one"))
		label(96 + 180 * i, 24, "start", "#333",
		    (i < 2 ? "ours, " : "knet, ") (i % 2 ? "all send" : "one sends"))
	}
	for (p = 1; p <= panels; p++) {
		left = 420 * p - 360
		panel_draw(panel[p])
	}
	label(width - 20, 338, "end", "#777", machine)
	print "</svg>"
}
