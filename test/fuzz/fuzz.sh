#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs the fuzz targets with libFuzzer and the sanitizers in the build tree: make check-fuzz.
#
#	fuzz.sh [TARGET...]
#	fuzz.sh --limits	only checks that the smaller limits below still fit the source
#	FUZZ_SECONDS=20		time for each target; 0: no limit
#	FUZZ_RUNS=-1		executions of each target; -1: no limit
#	FUZZ_BYTES=4096		size of the largest input
#	FUZZ_CC=clang-22	a compiler with libFuzzer (Debian: clang-22, libclang-rt-22-dev)
#
# New inputs are written to fuzz/corpus.TARGET and findings to fuzz/, both in the build tree.
# Copy a finding to test/fuzz/corpus/TARGET/, where `make check` replays it.  The head of each
# target_*.c describes its input.  This runs a million executions of two targets:
#
#	FUZZ_RUNS=1000000 FUZZ_SECONDS=0 FUZZ_BYTES=300 make check-fuzz FUZZ_TARGETS='door cfg'
top=${srcdir:-$(cd "$(dirname "$0")/../.." && pwd)}
cc=${FUZZ_CC:-clang-22}
seconds=${FUZZ_SECONDS:-20}
runs=${FUZZ_RUNS:--1}
targets=${*:-wire totem config cpg ipc data_ring sync crypto door cfg votequorum replica lastword
	dispatch cmap sam hello broker explain text import kernel replies witness}
# The other options for the language may be those of GCC.
standard=$(sed -n 's/^C_STANDARD = \([^ ]*\).*/\1/p' Makefile)
flags="-g -O1 $standard -fstrict-flex-arrays=3 -D_GNU_SOURCE
	-fsanitize=fuzzer,address,undefined,implicit-conversion,local-bounds
	-fno-sanitize-recover=all -fno-omit-frame-pointer -fno-sanitize-coverage=stack-depth"

# Writes a copy of a header with smaller limits, which is found before the original.  It is an error
# if the sed script does not change the expected number of lines.
smaller() {			# HEADER CHANGES SED_SCRIPT
	mkdir -p "fuzz/small/$(dirname "$1")"
	sed -e "$3" "$top/$1" >"fuzz/small/$1"
	[ "$(diff "$top/$1" "fuzz/small/$1" | grep -c '^>')" -eq "$2" ] || {
		echo "FAIL: $1 is not what fuzz.sh expects"
		exit 1
	}
}

# The sanitizer needs longer to prepare the shadow memory for a core's 20 MiB than the core needs
# for its work.  So the core gets the smallest pools with which it works, and its largest message is
# little larger than what the target submits.
smaller exec/totem/limits.h 8 's/POOL_BYTES = 24 /POOL_BYTES = 1 /
	s/STORE_FRAMES_MAX = 32768/STORE_FRAMES_MAX = 512/
	s/SEND_FRAMES_MAX = 3072/SEND_FRAMES_MAX = 64/
	s/FORWARD_FRAMES_MAX = 2048/FORWARD_FRAMES_MAX = 64/
	s/OUTPUT_MAX = 8704/OUTPUT_MAX = 1280/
	s/MESSAGE_BYTES_MAX = 1048576 /MESSAGE_BYTES_MAX = 65536 /
	s/APP_QUEUE_BYTES = 4 \* 1024 /APP_QUEUE_BYTES = 512 /
	s/SYNC_QUEUE_BYTES = 2 \* 1024 /SYNC_QUEUE_BYTES = 256 /'
# With small hash tables a few groups and processes collide, and the check after each message is
# fast.
smaller exec/engines/cpg/cpg_state.h 2 's/\(define CPG_GROUP_BUCKETS\).*/\1 4u/
	s/\(define CPG_PROCESS_BUCKETS\).*/\1 8u/'
[ "$*" != --limits ] || exit 0

rm -rf fuzz/objects
mkdir -p fuzz/objects || exit 99
echo 'int LLVMFuzzerTestOneInput(const unsigned char *d, unsigned long n);
int LLVMFuzzerTestOneInput(const unsigned char *d, unsigned long n) { return d == 0 && n; }' \
	>fuzz/probe.c
# shellcheck disable=SC2086
$cc $flags -o fuzz/probe fuzz/probe.c 2>fuzz/probe.log || {
	echo "$cc cannot build a libFuzzer program: apt-get install clang-22 libclang-rt-22-dev"
	exit 1
}

includes=$(pkg-config --cflags libqb nss json-c)

# This code is not instrumented, because it takes much time and finds nothing.  The search for the
# most similar known name compares millions of letters, and libFuzzer would examine each comparison.
printf '%s\n' fun:distance 'src:*/test/fuzz/blocks.c' >fuzz/ignore

# The heap of the sanitizer reuses freed memory at once, as blocks.c does, and clears shadow memory
# by writing instead of mapping it anew.  It stores two callers for each block, because with fewer
# it reports no leaks.
ASAN_OPTIONS=quarantine_size_mb=1:malloc_context_size=2:allocator_release_to_os_interval_ms=-1
ASAN_OPTIONS=$ASAN_OPTIONS:max_malloc_fill_size=0:detect_leaks=1
ASAN_OPTIONS=$ASAN_OPTIONS:clear_shadow_mmap_threshold=1073741824
export ASAN_OPTIONS

# Prints the special options of a source.  Of totem, libFuzzer traces only the comparisons in
# wire.c.  The rest compares no bytes of a frame directly, so the traces give no hints, and they
# take a third of the time.  The same holds for the other sources without traces.
special() {
	blocks="-include $top/test/fuzz/blocks.h"
	case $1 in
	exec/totem/wire/wire*.c|exec/engines/cpg/*) echo -Ifuzz/small ;;
	exec/totem/*|exec/link/*|test/fuzz/fuzz_*|*/target_totem.c|*/target_door.c)
		echo "-Ifuzz/small $blocks -fno-sanitize-coverage=trace-cmp" ;;
	tools/fplay/*|lib/replica/*|exec/config/*|*/votequorum_[!m]*)
		echo -fno-sanitize-coverage=trace-cmp ;;
	exec/store/*|exec/base/votes.c|*/target_keys.c|*/target_dispatch.c|*/target_engine.c)
		echo -fno-sanitize-coverage=trace-cmp ;;
	exec/ipc/*|*/target_ipc.c) echo "$blocks" ;;
	test/*) echo -Ifuzz/small ;;
	esac
}

# Compiles each source once in a run, and prints the names of the objects.
objects() {
	for source; do
		object=fuzz/objects/$(echo "$source" | tr / _).o
		# shellcheck disable=SC2046,SC2086
		[ -f "$object" ] || $cc $flags -fsanitize-coverage-ignorelist=fuzz/ignore \
			$(special "$source") -I"$top" -I"$top/include" -I. $includes \
			-DCS_SYSCONFDIR='"/etc"' -DCS_LOCALSTATEDIR='"/var"' \
			-DCS_RUNSTATEDIR='"/run"' -DCS_ENGINEDIR='"/usr/lib"' \
			-c -o "$object" "$top/$source" || return 1
		echo "$object"
	done
}

# The sources are those of the program that replays the target, so make knows them.
# shellcheck disable=SC2086
build() {
	make -s --no-print-directory fuzz-parts FUZZ_TARGET="$1" | tail -n 3 >fuzz/parts
	{ read -r own; read -r ours; read -r others; } <fuzz/parts
	[ -n "$own" ] || {
		echo "FAIL: there is no target $1"
		return 1
	}
	rm -f fuzz/parts.a
	own=$(objects $own) && ours=$(objects $ours test/fuzz/blocks.c) &&
		ar rc fuzz/parts.a $ours && $cc $flags -o "fuzz/$1" $own fuzz/parts.a $others
}

$cc -g -O1 "$standard" -fsanitize=address -include "$top/test/fuzz/blocks.h" -I"$top" \
	-o fuzz/blocks_probe "$top/test/fuzz/blocks_probe.c" "$top/test/fuzz/blocks.c" || exit 1
fuzz/blocks_probe none || {
	echo "FAIL: with blocks.c a correct program ends with an error"
	exit 1
}
for fault in beyond before stale twice inside lost; do
	if fuzz/blocks_probe $fault 2>fuzz/probe.log; then
		echo "FAIL: with blocks.c the sanitizer does not report the fault: $fault"
		exit 1
	fi
done

failed=0
for target in $targets; do
	build "$target" || { failed=1; continue; }
	mkdir -p "fuzz/corpus.$target"
	# Inputs of crypto mean nothing in another run, because its sessions are random.
	corpus=$top/test/fuzz/corpus/$target
	[ -d "$corpus" ] || corpus=fuzz/corpus.$target
	dict=$top/test/fuzz/$target.dict
	[ -f "$dict" ] && dict=-dict=$dict || dict=-use_counters=1
	# The entropic schedule counts thousands of features, which takes a fifth of the time of
	# these targets.
	case $target in
	totem|cpg|door|votequorum|replica|explain) entropic=0 ;;
	*) entropic=1 ;;
	esac
	if "fuzz/$target" -max_total_time="$seconds" -runs="$runs" -timeout=10 -rss_limit_mb=2048 \
		-max_len="${FUZZ_BYTES:-4096}" -artifact_prefix="fuzz/$target-" "$dict" \
		-print_final_stats=1 -len_control=0 -entropic="$entropic" \
		"fuzz/corpus.$target" "$corpus" >"fuzz/$target.log" 2>&1
	then
		echo "ok: $target: $(grep number_of_executed "fuzz/$target.log")"
	else
		tail -30 "fuzz/$target.log"
		echo "FAIL: $target: see fuzz/$target.log"
		failed=1
	fi
done
exit $failed
