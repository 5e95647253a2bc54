# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A sender dies while its SAFE and AGREED messages wait for a third node.  Tests source this file
# after lib.bash.  Each third message of a witness is SAFE.
#
# The variables are those of lib.bash.
# shellcheck shell=bash disable=SC2154

# Prints the numbers that the witness of node I got from node 1, and "left" where that one left.
words_of()		# I
{
	awk '/^group.* -1:/ { left = 1; text = text " left" }
	    /^message 1:/ { text = text " " $3 }
	    /^ring/ && left { ended = 1 }
	    END { print text (ended ? " end" : "") }' "$work/n$1/words"
}

words_match() { [[ $(words_of "$1") =~ $2 ]]; }	# I PATTERN

words_have_no_holes()	# I
{
	words_of "$1" | grep -o '[0-9]*' | awk 'NR > 1 && $1 != last + 1 { exit 1 } { last = $1 }'
}

# The daemons of the nodes 1 to 3 are in one ring.
sender_dies()
{
	local i
	for i in 3 2 1; do
		client_exec "$i" "$(program test/cluster/chaos/witness)" 0 > "$work/n$i/words" &
		pids+=($!)
		disown $!
		until_true 20 grep -qs ^message "$work/n$i/words" || bail "witness $i gets nothing"
	done
	until_true 20 words_match 3 '[0-9]' || bail "node 3 gets nothing from node 1"
	# On a busy machine the loss must not last until node 3 is excluded.
	chrt --fifo --pid 2 "$BASHPID" 2> /dev/null
	frames_dropped=1 rules_apply 3
	sleep 0.7
	kill -KILL "${daemon[1]}"
	rules_apply 3
	chrt --other --pid 0 "$BASHPID"
	for i in 2 3; do
		ok "node $i gets messages after their sender has left" \
		    until_true 20 words_match "$i" 'left [0-9]+ [0-9].* end'
		note "$(words_of "$i")"
	done
	ok "both get the same" test "$(words_of 2)" = "$(words_of 3)"
}
