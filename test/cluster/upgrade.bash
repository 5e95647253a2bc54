# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A cluster is upgraded node by node, and programs keep their old libraries meanwhile.  So each
# released version and this version must work together: daemons in one ring, clients with daemons of
# the other version, and engines that were built against the released header in this daemon.  There
# is one test upgrade_COMMIT.test for each release, and this file has what they share.
#
# A VERSION is `old` for the release and `new` for this build.  A daemon can also be `mixed`, which
# is the new daemon with the engines of the release.
#
# The release is built from the history of the source tree, once for each build directory.  With
# the argument --build, a test does only that.
#
# Environment:	RELEASED	the directory for these builds (default: test/cluster/released)
# shellcheck shell=bash source-path=SCRIPTDIR
. "$(dirname "$0")/lib.bash"
. "$here/links.bash"

top=$here/../..
declare -A tree		# the build tree of each version
client_version=()	# of the programs on each node
load=(--rate 50)	# options of each node's cpgload

# The first releases have this default, and all nodes should notice a failure after the same time.
totem_extra=$'\tsilence_timeout: 700\n'

# --- the two versions -----------------------------------------------------------------------------

# A source tree that was unpacked inside another repository has no history either.
history_missing()	# COMMIT; prints the reason
{
	command -v git > /dev/null || { echo "there is no git"; return 0; }
	[ -e "$top/.git" ] || { echo "this source tree is no git repository"; return 0; }
	git -C "$top" cat-file -e "$1^{commit}" 2> /dev/null && return 1
	echo "the history here does not contain it (git fetch --unshallow gets the whole history)"
}

# The settings of an outer make are not meant for this tree.  A test can add rules for make in the
# variable released_rules.  Without optimization, a reload overflows a stack of 544c6014.
released_build()	# COMMIT TARGET...
(
	unset MAKEFLAGS MFLAGS MAKELEVEL CFLAGS CPPFLAGS LDFLAGS srcdir
	export CONFIG_SHELL=/bin/sh	# libtool starts faster with a small shell.
	rm -rf "${tree[old]}" && mkdir -p "${tree[old]}" && cd "${tree[old]}" &&
		git -C "$top" archive "$1" | tar -x && ./autogen.sh &&
		./configure --enable-silent-rules --disable-dependency-tracking --disable-static \
		    CFLAGS=-Og LDFLAGS=-Wl,--enable-new-dtags &&
		make -j2 -f Makefile -f - LIBTOOL="$top/test/support/quick_libtool" "${@:2}" \
		    <<< "${released_rules-}" && echo "$*" > built
)

released_tree() { realpath -m "${RELEASED:-$BUILD/test/cluster/released}/$1"; }
released_is_built() { [ "$(cat "${tree[old]}/built" 2> /dev/null)" = "$*" ]; }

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

# upgrade_begin N COMMIT "PROGRAMS" "OTHER TARGETS": makes N nodes, and builds only these targets of
# the release.  The programs are those that the test runs in both versions.
upgrade_begin()
{
	local reason version programs targets
	read -r -d "" -a programs <<< "$3"
	read -r -d "" -a targets <<< "$3 $4"
	tree[old]=$(released_tree "$2")
	tree[new]=$(realpath "$BUILD")
	released_is_built "$2" "${targets[@]}" || ! reason=$(history_missing "$2") ||
		skip_all "The history of the source tree lacks a released version." \
		    "commit $2: $reason"
	mkdir -p "${tree[old]%/*}"
	released_is_built "$2" "${targets[@]}" ||
		released_build "$2" "${targets[@]}" > "${tree[old]}.log" 2>&1 ||
		bail "the released version does not build, see ${tree[old]}.log"
	[ "${script_args[*]}" != --build ] || exit 0
	cluster_begin "$1"
	: > "$work/said"
	for version in old new; do
		ok "the $version programs load the $version libraries" \
		    libraries_are_own $version "${programs[@]}" || finish
		engines_add $version "${tree[$version]}"/.libs/*.so
	done
	engines_add mixed "${tree[new]}"/.libs/*.so "${tree[old]}"/.libs/*.so
}

# Like upgrade_begin(), with the targets that upgrade_checks.bash needs.
upgrade_checks_begin()	# N COMMIT ["FURTHER PROGRAMS"]
{
	upgrade_begin "$1" "$2" "corosync-cfgtool corosync-cmapctl corosync-cpgtool
	    corosync-objctl corosync-quorumtool test/cluster/counter test/cluster/cpgload
	    test/cluster/quorumclient test/cluster/samproc ${3-}" "corosync lastword corosync-fplay
	    corosync-keygen cfg.la cmap.la cpg.la quorum.la sam.la votequorum.la
	    test/cluster/counter.so test/cluster/toy.la"
}

# The releases have no rule for their example of an engine, so make gets it from here.
# shellcheck disable=SC2016
released_rules='
test/cluster/counter.so:
	$(CC) -O1 -Iinclude -shared -fPIC -o $@ examples/engine/engine.c'

# Several tests share the builds of these releases, so they must name the same targets.
upgrade_544c6014_begin()	# N
{
	# This release also lacks a rule for the client of that example.
	# shellcheck disable=SC2016
	local released_rules=$released_rules'
test/cluster/counter: libcorosync_client.la libcorosync_common.la
	$(CC) -O1 -Iinclude -o $@ examples/engine/counter.c -L.libs -lcorosync_client \
	    -lcorosync_common'

	upgrade_checks_begin "$1" 544c6014
}

upgrade_8eabeb20_begin()	# N
{
	upgrade_checks_begin "$1" 8eabeb20 \
	    "corosync-replicatool corosync-witness test/replica/worker"
}

upgrade_cc9ba3df_begin()	# N
{
	upgrade_checks_begin "$1" cc9ba3df \
	    "corosync-replicatool corosync-witness test/replica/worker"
}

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

# node_start I VERSION_OF_DAEMON VERSION_OF_CLIENTS: starts a daemon and a cpgload.  Each version of
# the daemon has a log of its own.
node_start()
{
	local version=${2/mixed/new} engines=$work/engines/$2 corosync cpgload
	corosync=$(program_of "$version" corosync)
	cpgload=$(program_of "$3" test/cluster/cpgload)
	client_version[$1]=$3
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
		! grep -E 'Ignored a message|is of a later version|Malformed message' "${logs[@]}"
}

upgrade_finish()
{
	ok "no released engine has ignored a message" released_ignored_nothing
	finish
}

# --- checks for all releases ----------------------------------------------------------------------

tool_lists_members()	# I VERSION
{
	run "$1" "$2" corosync-cfgtool -s &&
		[ "$(grep -c -E 'nodeid: *[123]:.(connected|localhost)$' "$work/said")" -eq 3 ]
}

# A client on each node sends messages of all sizes for a second.
totals_check()		# TEXT
{
	local i pid=()
	for i in 1 2 3; do
		spawn "$work/total$i" "$i" "${client_version[i]}" test/cluster/cpgload \
		    --events --group totals --members 3 --seconds 1 --sizes 24-1048576
		pid+=("$spawned")
	done
	for i in "${pid[@]}"; do
		until_true 30 process_gone "$i"
	done
	deliveries_check "$1" "$work"/total[123]
}

# Starts the released daemon on nodes 1 and 3, and the new one on node 2.
ring_start()
{
	# The messages have up to 1 MiB, and half of them are small.
	local load=(--sizes 24-1048576 --rate 50)
	node_start 1 old new
	node_start 2 new old
	node_start 3 old old
	ok "old and new daemons form one ring" until_true 20 all_members_are 3 || finish
	totals_check "old and new clients"
	ok "the old corosync-cfgtool shows all members at the new daemon" tool_lists_members 2 old
	ok "the new corosync-cfgtool shows all members at an old daemon" tool_lists_members 1 new
}

# Continues ring_start().  At the end node 1 is new, node 2 is old, and node 3 is mixed.
ring_upgrade()
{
	local load=(--sizes 24-1048576 --rate 50)
	partition "1 2" "3"
	ok "an old and a new node continue together after a partition" \
	    until_true 10 all_members_are 2 1 2
	ok "the other old node continues alone" until_true 10 all_members_are 1 3
	heal
	ok "the two rings merge after the partition" until_true 10 all_members_are 3
	clients_well "during partition and merge"

	node_stop KILL 3
	ok "an old and a new node continue after a daemon was killed" \
	    until_true 10 all_members_are 2 1 2
	node_start 3 mixed new
	ok "the upgraded node joins with released engines" until_true 10 all_members_are 3
	node_stop KILL 1
	ok "two new nodes continue after a daemon was killed" until_true 10 all_members_are 2 2 3
	node_start 1 new old
	ok "the last node joins after its upgrade" until_true 10 all_members_are 3
	totals_check "released engines on one node"
	node_stop KILL 2
	node_start 2 old new
	ok "a node joins after its return to the released version" until_true 10 all_members_are 3
	clients_well "during kills and restarts"
}

# --- links ----------------------------------------------------------------------------------------

# Node 1 is released, and the others are new.  All have the same file.
links_start()
{
	local load=(--members 3 "${link_load[@]}")
	cluster_new 3
	node_start 1 old new
	node_start 2 new new
	node_start 3 new new
	ok "old and new daemons form one ring" until_true 20 all_members_are 3 || finish
	load_since=$(now)
}

# links_check COMMAND: the command runs in a ring with two links.
links_check()
{
	local link_prefix=(10.77.0. 10.77.1.) totem_extra=$quorum_silence$'\tlink_mode: passive\n'
	note "two links"
	networks_make 2
	trains_split
	links_start
	ok_soon "the new nodes are connected over link 1" status_is 2 1 3 connected
	ok_said "the old node is connected over link 0" status_is 2 0 1 connected
	ok_said "link 1 to it is not in use" path_has 2 1 1 in_use 0
	"$@"
	link_rule 2 0 "ip saddr 10.77.0.3 drop"
	ok_soon "link 1 takes over between the new nodes" path_has 3 2 1 in_use 1
	load_check "two links"
	node_stop KILL 1 2 3
	links_heal
}

# The released node fills its frames up to the size on which the ring has agreed.
narrow_check()
{
	local i totem_extra=$quorum_silence
	note "a path that becomes narrow"
	links_start
	for i in 1 2 3; do
		link_rule "$i" 0 "meta length > 1400 drop"
	done
	ok_soon "a new node finds the limit" path_has 2 1 0 mtu '1(3[6-9].|400)'
	rings_allowed=yes load_check "a narrow path"
	node_stop KILL 1 2 3
	links_heal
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
