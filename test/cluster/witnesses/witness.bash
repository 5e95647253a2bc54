# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# For tests with a witness at $work/shared/witness.  The script $work/corosync starts a daemon where
# that path leads to the storage, and gets the directory of its node in NODE.
#
# The variables are shared with lib.bash and the tests.
# shellcheck shell=bash disable=SC2034,SC2154
. "$(dirname "${BASH_SOURCE[0]}")/../quorum/quorum.bash"

timing=$'\ttoken: 1000\n'
patience=30

child_of() { pgrep -P "${daemon[$1]}" -f '^corosync-witness serve'; }
key() { on "$1" "$(program corosync-cmapctl)" -g "$2" 2> /dev/null | sed -n 's/^[^=]*= //p'; }
key_is() { [ "$(key "$1" "$2")" = "$3" ]; }
reports() { until_true "$patience" key_is "$1" "runtime.votequorum.witness.$2" "$3"; }

# witness_write [LINE]: a busy disk must not end the wait for the witness.
witness_write()
{
	files_write "$all" "$all" "" "$more
	witness: ${witness_file:-$work/shared/witness}
	witness_id: $id
	${1:-witness_timeout: 20000}"
}

up()			# NODE...
{
	local i corosync=$work/corosync
	for i; do
		NODE=$work/n$i daemon_start "$i"
	done
	for i; do
		until_true 10 log_matches "$i" 'ready to provide service'
		observe "$i" listen
	done
}

down()			# SIGNAL NODE...
{
	local i
	stop "$@"
	for i in "${@:2}"; do
		: > "$work/n$i/daemon.log"
	done
}

# The others notice only silence, because ICMP is filtered.
die()			# NODE...
{
	local i
	for i; do
		kill -STOP "${daemon[i]}"
		pkill -KILL -P "${daemon[i]}"
	done
	down KILL "$@"
}

whole()
{
	local i
	# shellcheck disable=SC2086  # These are several words.
	becomes Yes "$count" $all || return
	for i in $all; do
		reports "$i" heirs "$all" && reports "$i" able "$all" || return
	done
}

rejoin()		# NODE...
{
	heal
	up "$@"
	ok "all nodes are heirs" whole || finish
	t0=$(now)
}

# goes_on TEXT NODE...: since t0 these nodes have come to have quorum alone, and have never lost it.
goes_on()
{
	until_true "$patience" quorum_time "$2" "$t0" $(($# - 1)) > "$work/when"
	ok "$1: quorum for ${*:2}" test -s "$work/when" || finish
	note "figure: $1: $(minus "$(cat "$work/when")" "$t0") ms"
	ok "$1: no program there hears \"no quorum\"" quorum_kept "$t0" "${@:2}"
}
