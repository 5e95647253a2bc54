#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs both simulators with replicas of the last release among the present ones.  At each start a
# program gets either code by chance, so directories are upgraded and downgraded too.
#
#	released.sh				a few seeds of both
#	released.sh sim|mistakes ARGUMENT...	that simulator with these arguments
set -u
release=a20f7210
top=$(cd "$(dirname "$0")/../.." && pwd)
cc=$("$top/test/support/compiler") || exit 99
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
. "$top/test/support/check.sh"

mkdir -p "$work/source" "$work/shared/lib/replica/core" "$work/shared/lib/replica/disk" \
    "$work/released" "$work/present" "$work/sim" "$work/mistakes" || exit 99
if ! git -C "$top" archive $release lib/replica include 2> /dev/null |
    tar -x -C "$work/source" 2> /dev/null; then
	echo "1..0 # SKIP The source tree has no history."
	exit 77
fi

# The simulator looks into the state of each replica, so both versions are compiled with the present
# structures.  These get the members that only the release has.
headers_share()
{
	from=$top/lib/replica to=$work/shared/lib/replica
	cp "$from/core/log.h" "$from/core/core.h" "$from/core/stored.h" "$to/core" &&
	    grep '^bool core_state_read' "$work/source/lib/replica/core/core.h" \
	    >> "$to/core/stored.h" &&
	    cp "$from/disk/journal.h" "$from/disk/store.h" "$to/disk" &&
	    sed -n '/^struct rules {/,/^extern const struct rules/p' \
	    "$work/source/lib/replica/core/core.h" > "$work/rules" &&
	    sed -e "/^#define REASON_BYTES/r $work/rules" \
	    -e '/^struct view {/a const struct rules *rules;' \
	    -e '/^struct round {/a const struct rules *rules, *close_due;' \
	    -e '/^struct round {/a uint64_t hello_ns; uint32_t ignored_count;' \
	    "$from/core/state.h" > "$to/core/state.h"
}

compile()		# TREE FOLDER OPTION-OR-SOURCE...
{
	(tree=$1 && cd "$work/$2" && shift 2 &&
	    $cc -O1 -w -D_GNU_SOURCE -I"$work/shared" -I"$tree" -I"$tree/include" -c "$@")
}

library_compile()	# TREE FOLDER
{
	disk=$1/lib/replica/disk
	compile "$1" "$2" -include lib/replica/core/parts.h -include lib/replica/core/stored.h \
	    "$1"/lib/replica/core/*.c "$disk/journal.c" "$disk/load.c" \
	    "$disk/mend.c" "$disk/store.c" "$disk/suspect_files.c" "$disk/upkeep.c"
}

release_rename()
{
	$cc -r -nostdlib -o "$work/released.o" "$work"/released/*.o &&
	    nm -g --defined-only "$work/released.o" |
	    awk '{ print $3, "released_" $3 }' > "$work/names" &&
	    objcopy --redefine-syms="$work/names" "$work/released.o"
}

# The first argument of these calls lies in a struct process, which says whose code runs.
calls_print()
{
	cat <<- 'END'
	#include "lib/replica/core/operator.h"
	static inline bool
	is_released(const void *part)
	{
		const size_t index = ((uintptr_t) part - (uintptr_t) processes) / sizeof *processes;

		return index < PROCESSES_MAX && processes[index].is_released;
	}
	#define CHOSEN(name, part) (is_released(part) ? released_##name : name)
	extern __typeof__(answer_make) released_answer_make;
	#define answer_make(to, core, ...) CHOSEN(answer_make, core)(to, core, __VA_ARGS__)
	END
	grep -E '^(core_|store_|status_warns)' "$work/names" | while read -r name released; do
		grep -qw "$name" "$top"/test/replica/*.c || continue
		echo "extern __typeof__($name) $released;"
		echo "#define $name(part, ...) CHOSEN($name, part)(part __VA_OPT__(,) __VA_ARGS__)"
	done
}

simulator_build()	# NAME
{
	name=$1
	case $name in
	sim) set -- sim endings overload ;;
	*) set -- mistakes crashes losses orders scripts sweep watcher ;;
	esac
	for source in "$@" faults group history process simdisk trials ../support/tally; do
		compile "$top" "$name" -DRELEASED_CALLS="\"$work/calls.h\"" \
		    "$top/test/replica/$source.c" || return
	done
	for source in group refusals; do
		[ "$name" = sim ] ||
		    compile "$top" "$name" -o "tool_$source.o" "$top/tools/replicatool/$source.c" ||
		    return
	done
	$cc -o "$work/$name/run" "$work/$name"/*.o "$work"/present/*.o "$work/released.o"
}

passes()		# NAME FIRST COUNT
{
	"$work/$1/run" "$2" "$3" > "$work/log" 2>&1
	status=$?
	[ "$status" = 0 ] || sed 's/^/# /' "$work/log"
	[ "$status" = 0 ] && grep -q "^reached in *[1-9].* code of the last release" "$work/log"
}

headers_share && library_compile "$work/source" released && library_compile "$top" present &&
    compile "$top" present "$top/lib/replica/disk/kept.c" &&
    release_rename && calls_print > "$work/calls.h" || exit 1
if [ $# -gt 0 ]; then
	simulator_build "$1" || exit 1
	shift
	"$work/$name/run" "$@"
	exit
fi
simulator_build sim && simulator_build mistakes || exit 1
ok "replicas bear faults beside those of $release" passes sim 1 200
ok "they bear the mistakes of an operator" passes mistakes 1 50
echo "1..$test_count"
checks_end
