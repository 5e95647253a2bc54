# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Reads lint.accepted and then the output of clang-tidy, and prints each remaining finding once,
# with its notes.  The variable top is the path of the tree, with a slash at its end.

function is_accepted(check, file,    i)
{
	for (i = 1; i <= rows; i++)
		if ((checks[i] == check || checks[i] == "*") && (file ~ paths[i]) != is_negated[i])
			return 1
	return 0
}

function has_open_set(file, number,    line)
{
	while (number-- > 0 && (getline line < file) > 0)
		continue
	close(file)
	return line ~ /tidy: open set/
}

NR == FNR {
	if (/^(#|$)/)
		next
	if (NF < 3)
		print FILENAME ":" FNR ": a line needs a check, a path and a reason"
	checks[++rows] = $1
	is_negated[rows] = sub(/^!/, "", $2)
	paths[rows] = "^(" $2 ")"
	next
}

index($0, top) == 1 { $0 = substr($0, length(top) + 1) }

/(^|: )(warning|error): .*\]$/ {
	split($0, place, ":")
	check = substr($NF, 2, length($NF) - 2)
	sub(/^clang-(analyzer|diagnostic)-/, "", check)
	is_shown = !seen[$0]++ && !is_accepted(check, place[1])
	if (check == "custom-enum-default" && has_open_set(place[1], place[2]))
		is_shown = 0
}

is_shown && !/ generated[.]$/
