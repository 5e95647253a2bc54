#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests scripts/tidy with a small source tree.  The clean one passes.  Then it breaks each rule
# on purpose, and tidy must print the file, the line and the name of the rule, and return exit
# status 1.
. "$(dirname "$0")/../support/check.sh"
here=$(cd "$(dirname "$0")" && pwd) || exit 99
tidy=$here/../../scripts/tidy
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

static const int table[] = { 1, 2 };

/* strcpy( in a comment and "sleep(" in a string are no calls. */
const char *
ok_text(enum ok ok, int error, char c)
{
	char text[OK_TEXT_BYTES_MAX];
	struct ok copy[sizeof table / sizeof table[0]];

	switch (error) {
	case EAGAIN:
		return "sleep(1) strcpy(a, b)";
	default:
		break;
	}
	switch (c) {
	case '"':
		return "//";
	default:
		break;
	}
	switch (ok) {
	case OK_ONE:
	case OK_TWO:
		break;
	default:	/* tidy: open set */
		break;
	}
	return my_strcpy(text, copy);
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

# --- calls ---------------------------------------------------------------------------------------

for call in strcpy stpcpy strcat strncpy strncat sprintf vsprintf gets atoi atol atoll atof strtok \
	tmpnam mktemp gethostbyname rand alloca ctime; do
	printf 'int\nf(int x)\n{\n\treturn %s(x);\n}\n' $call |
		breaks banned-call tools/top/bad.c 7 "$call()"
done
for call in sleep usleep exit assert localtime gmtime system popen; do
	printf 'int\nf(int x)\n{\n\treturn %s(x);\n}\n' $call |
		breaks banned-call exec/daemon/bad.c 7 "$call() in exec"
done
for call in exit _exit abort; do
	printf 'int\nf(int x)\n{\n\treturn %s(x);\n}\n' $call |
		breaks banned-call lib/cpg/bad.c 7 "$call() in lib"
done
printf "int\\nf(int x)\\n{\\n\\treturn 1'000 + strcpy(x);\\n}\\n" |
	breaks banned-call tools/top/bad.c 7 "strcpy() after a digit separator"
printf 'int\nf(int n)\n{\n\tuint8_t x[n + 1];\n}\n' | breaks vla lib/cpg/bad.c 7 "char x[n + 1]"
printf 'int\nf(int n)\n{\n\tstruct a *x[n];\n}\n' | breaks vla test/unit/bad.c 7 "struct a *x[n]"
printf 'static int count;\n' | breaks global exec/totem/bad.c 4 "a static variable"
printf 'int\nf(int n)\n{\n\tstatic int x = 0;\n}\n' |
	breaks global exec/engines/cpg/bad.c 7 "a static variable in a function"
while IFS= read -r line; do
	printf '\n%s\n' "$line" | breaks global exec/totem/bad.c 5 "$line"
	printf '\n%s\n' "$line" | breaks global exec/base/bad.c 5 "$line"
done <<'END'
int count;
struct queue queue;
unsigned int limit = 5;
static const char *last;
const char *names[2];
uint64_t *slots[4] = { NULL };
extern int count;
_Thread_local int count;
void (*hook)(int);
static void (*hook)(int) = NULL;
END
printf 'struct {\n\tint a;\n} state;\n' |
	breaks global exec/base/bad.c 6 "a variable of an unnamed struct"
printf 'static struct s {\n\tint a;\n} state = { 1 };\n' |
	breaks global exec/totem/bad.c 6 "a static variable of a struct that is defined with it"
put exec/base/tables.c <<'END'
static const char *const names[] = { "a" };
const struct kind kinds[] = {
	{ 1 },
};
extern const unsigned int kind_count;
const char *name_of(int kind);
void (*hook_of(int kind))(int);
static void (*const hook)(int) = NULL;
struct forward;
struct kind {
	int count;
	void (*call)(int);
};
typedef struct {
	int a;
} kind_t;
static const struct {
	int a;
} one = { 1 };
_Static_assert(1 == 1, "");
enum color { COLOR_RED = 1 };
enum size : uint8_t { SIZE_SMALL = 1 };
constexpr unsigned int LIMIT = 1'000;
static constexpr char *NOTHING = nullptr;
static_assert(LIMIT == 1'000);
[[nodiscard]] bool is_small(int size);
END
clean "tables, prototypes and types"
rm "$tree/exec/base/tables.c"
printf 'int\nf(enum k k)\n{\n\tswitch (k) {\n\tcase K_ONE:\n\tdefault:\n\t\tbreak;\n\t}\n}\n' |
	breaks enum-default exec/daemon/bad.c 9 "default: over an enum"
printf 'int\nf(enum k k)\n{\n\tswitch (k) {\n\tdefault:\n\tcase K_ONE:\n\t\tbreak;\n\t}\n}\n' |
	breaks enum-default exec/daemon/bad.c 8 "default: first"

printf 'int\nf(enum k k)\n{\n\tif (k)\n\t\tswitch (k) {\n\t\tcase K_ONE: default: break; }\n}\n' |
	breaks enum-default exec/daemon/bad.c 9 "default: on the line of a case"
printf 'int\nf(enum k k)\n{\n\tswitch (k) {\n\tcase 1:\n\tcase (K_TWO):\n\tdefault:\n\t}\n}\n' |
	breaks enum-default exec/daemon/bad.c 10 "default: behind an enumerator in brackets"
put exec/daemon/open.c <<'END'
#define WIRE_ONE 1

int
f(uint32_t function)
{
	switch (function) {
	case WIRE_ONE:
		return 1;
	default:
		return 0;
	}
}
END
clean "default: over numbers that are macros"
rm "$tree/exec/daemon/open.c"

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
exec/daemon/bad.c "test/sim/sim.h"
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
