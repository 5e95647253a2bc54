# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A cluster is upgraded node by node, and programs keep their old libraries meanwhile.  So the
# latest release and this version must work together: daemons in one ring, clients with daemons of
# the other version, and engines that were built against the released header in this daemon.  This
# file builds a release, and runs the programs of both versions.
#
# A VERSION is `old` for the release and `new` for this build.  A daemon can also be `mixed`, which
# is the new daemon with the engines of the release.
#
# The release is built from the history of the source tree, once for each build directory.  With
# the argument --build, a test does only that.
#
# Environment:	RELEASED	the directory for these builds (default: test/cluster/released)
# shellcheck shell=bash source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/../lib.bash"
. "$here/network/links.bash"

top=$here/../..
latest=$("$top/test/support/releases" | tail -n 1)
declare -A tree		# the build tree of each version
client_version=()	# of the programs on each node
load=(--rate 50)	# options of each node's cpgload

# With this timeout the nodes notice each fault of a test soon.
totem_extra=$short_silence

# --- the two versions -----------------------------------------------------------------------------

# A source tree that was unpacked inside another repository has no history either.
history_missing()	# COMMIT; prints the reason
{
	command -v git > /dev/null || { echo "there is no git"; return 0; }
	[ -e "$top/.git" ] || { echo "this source tree is no git repository"; return 0; }
	git -C "$top" cat-file -e "$1^{commit}" 2> /dev/null && return 1
	echo "the history here does not contain it (git fetch --unshallow gets the whole history)"
}

# A release has no rule for its example of an engine, so make gets it from here.
# shellcheck disable=SC2016
released_rules='
test/cluster/counter.so:
	$(CC) -O1 -Iinclude -shared -fPIC -o $@ examples/engine/engine.c'

# The settings of an outer make are not meant for this tree.
released_build()	# COMMIT TARGET...
(
	unset MAKEFLAGS MFLAGS MAKELEVEL CFLAGS CPPFLAGS LDFLAGS srcdir
	export CONFIG_SHELL=/bin/sh	# libtool starts faster with a small shell.
	directory=$(released_tree "$1")
	rm -rf "$directory" && mkdir -p "$directory" && cd "$directory" &&
		git -C "$top" archive "$1" | tar -x && ./autogen.sh &&
		./configure --enable-silent-rules --disable-dependency-tracking --disable-static \
		    CFLAGS=-Og LDFLAGS=-Wl,--enable-new-dtags &&
		make -j2 -f Makefile -f - LIBTOOL="$top/test/support/quick_libtool" "${@:2}" \
		    <<< "$released_rules" && echo "$*" > built
)

released_tree() { realpath -m "${RELEASED:-$BUILD/test/cluster/released}/$1"; }
released_is_built() { [ "$(cat "$(released_tree "$1")/built" 2> /dev/null)" = "$*" ]; }

# Unlike program() this never takes an installed program, whose version would be unknown.
program_of()		# VERSION PATH
{
	local real
	real=${tree[$1]}/$(dirname "$2")/.libs/${2##*/}
	[ -x "$real" ] || real=${tree[$1]}/$2
	realpath -e "$real"
}

# The loader could also choose the libraries of the other version, or installed ones.
libraries_are_own()	# VERSION PATH...
{
	local path names='cfg|cmap|confdb|corosync_[a-z]*|cpg|quorum|sam|votequorum'
	for path in "${@:2}"; do
		LD_LIBRARY_PATH=${tree[$1]}/.libs ldd "$(program_of "$1" "$path")" || return 1
	done > "$work/libraries"
	grep -q -F "=> ${tree[$1]}/.libs/" "$work/libraries" &&
		! grep -E "lib($names)\.so" "$work/libraries" | grep -v -F "=> ${tree[$1]}/.libs/"
}

# engines_add VERSION MODULE...: the daemons of this version load these engines too.
engines_add()
{
	local file
	mkdir -p "$work/engines/$1"
	for file in "${@:2}"; do
		[[ ${file##*/} == lib* ]] || ln -sf "$file" "$work/engines/$1/"
	done
}

# Builds only these targets of the release, unless that has been done.
release_provide()	# VERSION COMMIT TARGET...
{
	local reason
	tree[$1]=$(released_tree "$2")
	! released_is_built "${@:2}" || return 0
	! reason=$(history_missing "$2") ||
		skip_all "The history of the source tree lacks a released version." \
		    "commit $2: $reason"
	mkdir -p "${tree[$1]%/*}"
	released_build "${@:2}" > "${tree[$1]}.log" 2>&1 ||
		bail "the released version does not build, see ${tree[$1]}.log"
}

# The tests run these programs in both versions.
both_programs=(corosync-{cfgtool,cmapctl,cpgtool,objctl,quorumtool}
    test/cluster/{counter,cpgload,quorumclient,samproc} corosync-{replicatool,witness}
    test/replica/worker)

# Several tests share this build, so it has the targets of all.
latest_provide()
{
	local modules=()
	[ ! -e "$BUILD/libcorosync_verbs.la" ] || modules=(libcorosync_verbs.la)
	release_provide old "$latest" "${both_programs[@]}" "${modules[@]}" corosync lastword \
	    corosync-{fplay,keygen} {cfg,cmap,cpg,quorum,sam,votequorum}.la \
	    test/cluster/{counter.so,toy.la}
}

upgrade_begin()		# N
{
	local version
	tree[new]=$(realpath "$BUILD")
	latest_provide
	[ "${script_args[*]}" != --build ] || exit 0
	cluster_begin "$1"
	: > "$work/said"
	for version in old new; do
		ok "the $version programs load the $version libraries" \
		    libraries_are_own $version "${both_programs[@]}" || finish
		engines_add $version "${tree[$version]}"/.libs/*.so
	done
	engines_add mixed "${tree[new]}"/.libs/*.so "${tree[old]}"/.libs/*.so
}

other() { if [ "$1" = old ]; then echo new; else echo old; fi; }

# --- programs -------------------------------------------------------------------------------------

# run I VERSION PATH ARGUMENT...: runs a program with the libraries of its version on node I.  Its
# output is in $work/said.
run()
{
	(LD_LIBRARY_PATH=${tree[$2]}/.libs client_exec "$1" timeout 10 "$(program_of "$2" "$3")" \
	    "${@:4}") > "$work/said" 2>&1
}

said() { grep -q -E -e "$1" "$work/said"; }
# says PATTERN I VERSION PATH ARGUMENT...: the program succeeds, and prints a line with the pattern.
says() { run "${@:2}" && said "$1"; }

# Like ok(), but a failure shows what the last program has said.  ok_soon() waits for success.
ok_said() { ok "$@" || { sed 's/^/# /' "$work/said"; return 1; }; }
ok_soon() { ok_said "$1" until_true 10 "${@:2}"; }
ok_in_time() { ok_said "$1" until_true 40 "${@:2}"; }

key_is() { says " = $4\$" "$1" "$2" corosync-cmapctl -g "$3"; }	# I VERSION KEY VALUE

# spawn FILE I VERSION PATH ARGUMENT...: starts a program in the background, and sets `spawned` to
# its pid.
spawn()
{
	: > "$1"
	LD_LIBRARY_PATH=${tree[$3]}/.libs client_exec "$2" "$(program_of "$3" "$4")" "${@:5}" \
	    >> "$1" 2>&1 &
	spawned=$!
	pids+=("$spawned")
	disown "$spawned"
}

# --- nodes ----------------------------------------------------------------------------------------

daemon_is()		# I PROGRAM ENGINE_DIRECTORY
{
	[ "$(readlink "/proc/${daemon[$1]}/exe")" = "$2" ] &&
		grep -q -F "$(realpath "$3/cpg.so")" "/proc/${daemon[$1]}/maps"
}

# As in an upgrade, only the file of a new daemon has the line that turns quorum off.
provider_line_fit()	# I VERSION
{
	local file=$work/n$1/corosync.conf
	lacks_none[$1]=${2/new}
	[ -f "$file" ] || return 0
	sed -i "/^$no_provider\$/d" "$file"
	grep -q provider: "$file" || conf_extra='' fallback_provider_print "$1" >> "$file"
}

# node_start I VERSION_OF_DAEMON VERSION_OF_CLIENTS: starts a daemon and a cpgload.  Each version of
# the daemon has a log of its own.
node_start()
{
	local version=${2/mixed/new} engines=$work/engines/$2 corosync cpgload
	corosync=$(program_of "$version" corosync)
	cpgload=$(program_of "$3" test/cluster/cpgload)
	client_version[$1]=$3
	provider_line_fit "$1" "$version"
	ln -sf "$2.log" "$work/n$1/daemon.log"
	: > "$work/n$1/client"
	LD_LIBRARY_PATH=${tree[$version]}/.libs COROSYNC_ENGINE_DIR=$engines daemon_start "$1"
	LD_LIBRARY_PATH=${tree[$3]}/.libs client_start "$1" "${load[@]}"
	until_true 20 client_ready "$1" && daemon_is "$1" "$corosync" "$engines" ||
		ok "node $1 runs the $2 daemon, which serves $3 clients" false || finish
}

node_stop()		# SIGNAL I...
{
	local i
	for i in "${@:2}"; do
		fault_signal "$1" "$i" > /dev/null
		until_true 10 process_gone "${daemon[i]}" ||
			ok "SIG$1 ends the daemon of node $i" false || finish
		until_true 5 process_gone "${client[i]}"
	done
}

# Each client checks the order and the content of all messages, and ends when it finds an error.
clients_well()		# WHEN
{
	local i
	for i in 1 2 3; do
		ok "the client of node $i has lost nothing $1" client_well "$i"
	done
}

# The released engines log each message that they do not know.  Their wording cannot change.
released_ignored_nothing()
{
	local logs
	mapfile -t logs < <(find "$work" -name old.log -o -name mixed.log)
	[ ${#logs[@]} -gt 0 ] && grep -q Members "${logs[@]}" &&
		! grep -E -e 'Ignored a message|A message was ignored|[Mm]alformed message' \
		    -e 'is (of|from) a later version' "${logs[@]}"
}

upgrade_finish()
{
	ok "no released engine has ignored a message" released_ignored_nothing
	finish
}

# --- quorum ---------------------------------------------------------------------------------------

confs_write()
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		conf_write "$i"
	done
}

# cluster_new N [LINE...]: N nodes that have stored nothing, with votequorum and these settings.
cluster_new()
{
	node_count=$1
	rm -rf "$work"/n?/state-*
	conf_extra=$(printf '%s\n' "quorum {" "provider: corosync_votequorum" "${@:2}" "}")
	confs_write
}

# votes_are Yes|No TOTAL EXPECTED I...: what corosync-quorumtool shows on these nodes.  The tool has
# the version of the node's clients, unless tool_version is set.
votes_are()
{
	local i
	for i in "${@:4}"; do
		run "$i" "${tool_version:-${client_version[i]}}" corosync-quorumtool -s
		said "^Quorate: *$1\$" && said "^Total votes: *$2\$" &&
			said "^Expected votes: *$3\$" || return 1
	done
}

expected_set()		# I VOTES
{
	ok_said "corosync-quorumtool on node $1 expects $2 votes" \
	    run "$1" "${client_version[$1]}" corosync-quorumtool -e "$2"
}

# votes_set I VERSION NODE VOTES
votes_set()
{
	ok_said "the $2 corosync-quorumtool on node $1 sets the votes of node $3 to $4" \
	    run "$1" "$2" corosync-quorumtool -v "$4" -n "$3"
}

# --- events about quorum --------------------------------------------------------------------------

# Each node has a program that follows libquorum and libcpg.  It ends when a message of a new ring
# comes before the quorum event of that ring.
watcher=()
watched_start()		# I VERSION_OF_DAEMON
{
	node_start "$1" "$2" "$(other "$2")"
	spawn "$work/n$1/events" "$1" "$(other "$2")" test/cluster/quorumclient watch
	watcher[$1]=$spawned
}

# told_last 0|1 COUNT I...: the last events on these nodes have this quorum and so many members.
told_last()
{
	local i
	for i in "${@:3}"; do
		awk -v wanted="$1 $2" '
			$2 == "nodes" { ring = $3; count = gsub(/ [0-9]+/, "") - 1 }
			$2 == "quorum" && $3 == ring { told = $4 " " count }
			END { exit told != wanted }' "$work/n$i/events" || return 1
	done
}

# quorum_kept T0 I...: the programs on these nodes run, and got no event about lost quorum since T0.
quorum_kept()
{
	local i
	for i in "${@:2}"; do
		! process_gone "${watcher[i]}" && awk -v t0="$1" '
			$2 == "quorum" && $4 == 0 && $1 + 0 >= t0 + 0 { exit 1 }
			' "$work/n$i/events" && continue
		tail "$work/n$i/events" | sed "s/^/# n$i: /"
		return 1
	done
}

# nodes_start VERSION...: starts the nodes from 1 on, each with programs of the other version.
nodes_start()
{
	local i
	for ((i = 1; i <= $#; i++)); do
		watched_start "$i" "${!i}"
	done
	ok_soon "$* nodes have quorum" told_last 1 $# $(seq $#) || finish
}
