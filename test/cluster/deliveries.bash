# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Compares what several cpgload with --events and --members have delivered.  Order, loss and changes
# of membership are separate checks.  A busy machine can cause a change, but that fails neither of
# the other two, which compare only clients that saw the same views.
#
# Each FILE is the output of one client, and FILE.err may have its errors.
# shellcheck shell=bash

# Prints "VIEWS CHANGES SENT RECEIVED HASH" for each client that has reached its end.
deliveries_list()	# FILE...
{
	awk -v members=$# '
		FNR == 1 { count = 0 }
		$2 == "config" && (count || $3 >= members) { view[++count] = $4 }
		$1 == "total" {
			for (i = 1; i <= $9; i++)
				printf "/%s", view[i]
			print "/", $9 - 1, $3, $5, $NF
		}' "$@"
}

deliveries_are_ordered()	# FILE...
{
	! cat "$@" "${@/%/.err}" 2> /dev/null | grep '^cpgload: .*: node ' || return 1
	deliveries_list "$@" | awk '
		($1, $4) in hash && hash[$1, $4] != $5 "" { exit 1 }
		{ hash[$1, $4] = $5 "" }'
}

deliveries_are_complete()	# FILE...
{
	deliveries_list "$@" | awk -v members=$# '
		$1 in received && received[$1] != $4 { lost = 1 }
		{ received[$1] = $4; changes += $2; sent += $3; all += $4 }
		END {
			if (!changes && all != members * sent)
				lost = 1
			exit lost || NR != members || !sent
		}'
}

views_are_unchanged()	# FILE...
{
	deliveries_list "$@" | awk '$2 != 0 { exit 1 }'
}

deliveries_check()	# TEXT FILE...
{
	local text=$1 status=0
	shift
	ok "$text: the messages are intact, and in one order" deliveries_are_ordered "$@" ||
		status=1
	ok "$text: each client got all messages of its views" deliveries_are_complete "$@" ||
		status=1
	ok "$text: the members stayed the same" views_are_unchanged "$@" || status=1
	[ $status = 0 ] || grep -s -H -v ' progress ' "$@" "${@/%/.err}" | sed 's/^/# /'
	return $status
}
