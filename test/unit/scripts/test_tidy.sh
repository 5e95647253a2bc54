#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests scripts/tidy with a small source tree.  The clean one passes.  Then it breaks each rule
# on purpose, and tidy must print the file, the line and the name of the rule, and return exit
# status 1.
. "$(dirname "$0")/../../support/check.sh"
here=$(cd "$(dirname "$0")" && pwd) || exit 99
tidy=$here/../../../scripts/tidy
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
tree=$work/tree
mkdir "$tree"
failure_mark=$work/failed
: > "$work/covered"

head_of_c='/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */'

# Writes standard input to FILE behind a correct head of three lines.
put()		# FILE
{
	mkdir -p "$tree/$(dirname "$1")"
	{ printf '%s\n' "$head_of_c"; cat; } > "$tree/$1"
}

# The tree passes with its present content.
clean()		# WHAT
{
	out=$("$tidy" "$tree" 2>&1)
	status=$?
	[ $status -eq 0 ] && [ -z "$out" ]
	ok "allowed: $1" test $? = 0
	[ -z "$out" ] || printf '#  %s\n' "$out"
}

# Writes standard input to FILE.  Tidy must report RULE at LINE.  Then FILE is removed.
breaks()	# RULE FILE LINE WHAT
{
	put "$2"
	found "$@"
}

found()		# RULE FILE LINE WHAT
{
	echo "$1" >> "$work/covered"
	out=$("$tidy" "$tree" 2>&1)
	status=$?
	[ $status -eq 1 ] && printf '%s\n' "$out" | grep -q "^$2:$3: $1: .*; "
	ok "$1: $4" test $? = 0
	printf '%s\n' "$out" | grep -q "^$2:$3: $1: .*; " || printf '#  %s\n' "$status: $out"
	rm -f "$tree/$2"
}

# Prints N lines of statements.
statements()	# N
{
	i=0
	while [ $i -lt "$1" ]; do
		echo '	x++;'
		i=$((i + 1))
	done
}

# --- a clean tree --------------------------------------------------------------------------------

put exec/totem/ok.c <<'END'
#include <stdint.h>
#include <string.h>
#include "exec/base/buf.h"
#include "exec/totem/ok.h"

/* Neither // in a comment nor one in a string begins a comment. */
const char *
ok_text(char c)
{
	return c == '"' ? "//" : "";
}
END
put exec/totem/ok.h < /dev/null
put exec/base/buf.h < /dev/null
put exec/daemon/main.c <<'END'
#include <unistd.h>
#include <qb/qbloop.h>
#include "config.h"
#include "exec/totem/totem.h"
#include <corosync/engine/engine.h>

int
main(void)
{
	exit(1);
}
END
put exec/engines/cpg/cpg_group.c <<'END'
#include "exec/engines/cpg/cpg_group.h"
#include <corosync/ipc/cpg_wire.h>
END
put lib/cpg/cpg.c <<'END'
#include "lib/client/client.h"
#include <corosync/ipc/cpg_wire.h>
#include <sys/socket.h>
END
put tools/cpgtool/cpgtool.c <<'END'
#include <corosync/cpg.h>
#include <stdio.h>
END
put test/unit/test_x.c <<'END'
#include "exec/totem/internal.h"
#include "lib/client/client.h"
END
clean "a tree that keeps all rules"

{ echo '/* tidy: flat switch */'; echo int; echo 'flat(int x)'; echo '{'; statements 119; echo '}'
} |
	put exec/base/flat.c
clean "119 lines that are marked as a flat switch"
rm "$tree/exec/base/flat.c"

# --- text ----------------------------------------------------------------------------------------

printf 'int x;\n' > "$tree/exec/base/bad.h"
found spdx exec/base/bad.h 1 "no licence line"
printf '/* SPDX-License-Identifier: BSD-3-Clause */\nint x;\n' > "$tree/exec/base/bad.h"
found copyright exec/base/bad.h 2 "no copyright line"
printf '#!/bin/sh\ntrue\n' > "$tree/test/unit/bad.sh"
found spdx test/unit/bad.sh 1 "no licence line in a script"
printf 'int x; \n' | breaks blank-end exec/base/bad.h 4 "a blank at the end of a line"
printf 'int x;\r\n' | breaks blank-end exec/base/bad.h 4 "a carriage return"
printf '\t\t\t\t\t\t\t\t\t\t\t\tx = 12;\n' |
	breaks columns exec/base/bad.h 4 "101 columns, tabs counted as eight"
for word in TO''DO FIX''ME X''XX; do
	echo "/* $word: later */" | breaks unfinished exec/base/bad.h 4 "$word"
done
printf 'int x = 1 &&\n\t2;\n' | breaks operator exec/base/bad.h 4 "a line that ends with &&"
echo '// x' | breaks line-comment exec/base/bad.h 4 "a // comment"
while read -r line; do
	printf '\t%s\n' "$line" | breaks core-state lib/replica/disk/bad.h 4 "$line"
done << 'END'
core->commit = 0;
replica->core.disk.serial++;
core->disk.rotten |= true;
memcpy(replica->core.nodes, ids, size);
struct offer *offer = &replica->core.offer;
END
printf '\n        x = 1;\n' | breaks indent exec/base/bad.h 5 "eight blanks"

# --- sizes ---------------------------------------------------------------------------------------

statements 600 | breaks file-length exec/base/bad.h 603 "603 lines in exec"
statements 600 | breaks file-length tools/top/bad.c 603 "603 lines in tools"
statements 800 | breaks file-length test/unit/bad.c 803 "803 lines in test"
{ echo int; echo 'f(int x)'; echo '{'; statements 81; echo '}'; } |
	breaks function-length exec/base/bad.c 6 "81 lines"
{ echo '/* tidy: flat switch */'; echo int; echo 'f(int x)'; echo '{'; statements 121; echo '}'
} |
	breaks function-length exec/base/bad.c 7 "121 lines that are marked as a flat switch"
{
	echo '/* tidy: flat switch */'; echo int; echo 'f(int x)'; echo '{'; statements 9; echo '}'
	echo int; echo 'g(int x)'; echo '{'; statements 81; echo '}'
} | breaks function-length exec/base/bad.c 20 "a mark that belongs to the function before"
printf 'int f(int x)\n{\n}\n' | breaks function-head exec/base/bad.c 4 "type and name on one line"

# --- C23 -----------------------------------------------------------------------------------------

put exec/base/new.c <<'END'
#include <stdckdint.h>

constexpr unsigned int LIMIT = 1'000;

[[nodiscard]] static bool
is_quote(unsigned int c)
{
	return c == u8'"' || c == 0x1'00;
}
END
clean "attributes, digit separators and checked arithmetic"
rm "$tree/exec/base/new.c"
echo "int x = 1'000; // x" | breaks line-comment exec/base/bad.h 4 "after a digit separator"
printf '[[nodiscard]] int f(int x)\n{\n}\n' |
	breaks function-head exec/base/bad.c 4 "after an attribute"

# --- layering -------------------------------------------------------------------------------------

while read -r file include; do
	printf '\n#include %s\n' "$include" | breaks layering "$file" 5 "$file includes $include"
done <<'END'
exec/base/bad.h <sys/socket.h>
exec/base/bad.h "exec/totem/totem.h"
exec/base/bad.h <stdio.h>
exec/totem/bad.c <corosync/util/clock.h>
examples/bad.c <corosync/util/units.h>
exec/link/bad.c "exec/totem/totem.h"
exec/totem/bad.c <time.h>
exec/totem/bad.c <poll.h>
exec/totem/bad.c <sys/types.h>
exec/totem/bad.c <stdio.h>
exec/totem/bad.c <qb/qblog.h>
exec/totem/bad.c <corosync/cpg.h>
exec/totem/bad.c "exec/net/net.h"
exec/totem/bad.c "exec/ring/shell.h"
exec/totem/bad.c "config.h"
exec/totem/bad.c "exec/totem/detector/private.h"
exec/totem/bad.c "../net/net.h"
exec/net/bad.c "exec/totem/totem.h"
exec/net/bad.c "exec/ring/shell.h"
exec/net/bad.c <qb/qbloop.h>
exec/net/bad.c <corosync/corotypes.h>
exec/ipc/bad.c "exec/totem/totem.h"
exec/ipc/bad.c "exec/engines/cpg/cpg_group.h"
exec/ipc/bad.c <corosync/engine/engine.h>
exec/engines/cpg/bad.c "exec/totem/totem.h"
exec/engines/cpg/bad.c "exec/net/net.h"
exec/engines/cpg/bad.c "exec/ipc/ipc.h"
exec/engines/cpg/bad.c "exec/services/engines.h"
exec/engines/cpg/bad.c "exec/engines/cfg/cfg_list.h"
exec/engines/cpg/bad.c <qb/qbloop.h>
exec/daemon/bad.c "exec/totem/internal.h"
exec/daemon/bad.c "exec/net/udp.h"
exec/daemon/bad.c "exec/ring/shell_internal.h"
exec/os/bad.c "exec/log/log.h"
exec/stats/bad.c "exec/services/engines.h"
exec/services/bad.c "exec/ring/shell.h"
exec/ring/bad.c "exec/daemon/process.h"
exec/unknown/bad.c "exec/base/buf.h"
lib/cpg/bad.c "lib/cmap/cmap_calls.h"
tools/top/bad.c "tools/cfgtool/cfgtool_print.h"
exec/daemon/bad.c "exec/engines/cpg/cpg_group.h"
exec/daemon/bad.c "lib/client/client.h"
lib/cpg/bad.c "exec/base/buf.h"
lib/cpg/bad.c <qb/qbipcc.h>
lib/replica/core/bad.c <time.h>
lib/replica/core/bad.c <corosync/cpg.h>
lib/replica/core/bad.c "lib/replica/disk/journal.h"
lib/replica/core/bad.c "lib/replica/driver/shell.h"
lib/replica/disk/bad.c "lib/replica/driver/shell.h"
lib/replica/disk/bad.c <corosync/cpg.h>
tools/replicatool/bad.c "lib/replica/driver/shell.h"
lib/cpg/bad.c <corosync/engine/engine.h>
tools/top/bad.c "lib/client/client.h"
tools/top/bad.c "exec/base/buf.h"
tools/top/bad.c <corosync/ipc/ring.h>
tools/top/bad.c <corosync/engine/engine.h>
examples/bad.c "lib/client/client.h"
examples/bad.c "exec/base/buf.h"
include/corosync/bad.h "exec/base/buf.h"
include/corosync/bad.h "lib/client/client.h"
exec/daemon/bad.c "test/sim/ring/sim.h"
END

clean "the tree after all these tests"

# --- every rule has been broken ----------------------------------------------------------------

for rule in $("$tidy" --rules); do
	grep -qx -e "$rule" "$work/covered" ||
		fail "this test does not break the rule $rule"
done
"$tidy" --nonsense > /dev/null 2>&1
ok "an unknown option is refused" test $? = 2
"$tidy" "$tree/nowhere" > /dev/null 2>&1
ok "a missing tree is refused" test $? = 2

checks_end
