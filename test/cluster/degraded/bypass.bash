# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Whether a ring goes on without a member.  Tests source this file after lib.bash.  They need
# long_silence, and a client on node 1 that runs with bypass_load.
#
# The variables are shared with lib.bash and the tests.
# shellcheck shell=bash disable=SC2034,SC2154
bypass_load=(--rate 100 --progress 20)

freeze() { kill -STOP "${daemon[$1]}"; }
thaw() { kill -CONT "${daemon[$1]}"; }

own_message_returns()	# I
{
	(client_exec "$1" timeout 20 "$cpgload" --group "own$1" --rate 100 --stop-on-count 3 \
	    --safe > /dev/null)
}

is_still()
{
	local before
	before=$(delivered 1)
	sleep 0.6
	[ "$(delivered 1)" = "$before" ] && client_well 1
}

stalls() { until_true 5 is_still; }

# The second wait shows that the messages are not old ones.
flows() { delivers 1 20 && delivers 1 20; }

# The SAFE messages take rotations through all members, in which these learn what the others allow.
while_frozen()		# I COMMAND...
{
	local status=0
	own_message_returns "$1" && delivers 1 5 && freeze "$1" && "${@:2}" || status=1
	thaw "$1"
	own_message_returns "$1" && return $status
}

# A member that is too slow for its turns makes the ring refuse any bypass for 20 s.  On a busy
# machine that can precede the fault.  It is over when `flows` has waited in vain.
bypass_begin()		# I [FAULT REMEDY]
{
	local try
	for try in first second; do
		own_message_returns "$1" && delivers 1 5 && "${2:-freeze}" "$1" && flows && return
		note "The $try attempt to bypass node $1 has failed."
		"${3:-thaw}" "$1"
	done
	return 1
}

while_bypassed()	# I [COMMAND...]
{
	local status=0
	bypass_begin "$1" && "${@:2}" || status=1
	thaw "$1"
	own_message_returns "$1" && return $status
}
