# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The rules of scripts/tidy, for any POSIX awk in the C locale (mawk has no {n,m} in patterns).
# C is looked at line by line after comments, strings and character constants were taken out; the
# house style (a function's braces stand alone in column one) makes that enough to see functions.
#
# A function of up to 120 lines that is one flat switch over an enum may carry the comment
# "tidy: flat switch".

function say(line, rule, text)
{
	printf "%s:%d: %s: %s\n", FILENAME, line, rule, text
	found++
}

function begins(text, prefix)
{
	return substr(text, 1, length(prefix)) == prefix
}

# The line without comments, strings, characters.  Block comments last over lines: in_comment.
function strip(s,    out, token)
{
	out = ""
	while (s != "") {
		if (in_comment) {
			if (!match(s, /\*\//))
				return out
			s = substr(s, RSTART + 2)
			in_comment = 0
			out = out " "
			continue
		}
		if (!match(s, /\/\*|\/\/|["\047]/))
			return out s
		out = out substr(s, 1, RSTART - 1)
		token = substr(s, RSTART, RLENGTH)
		s = substr(s, RSTART + RLENGTH)
		if (token == "\047" && out ~ /(^|[^A-Za-z0-9_])[0-9][A-Za-z0-9_.]*$/)
			continue	# a digit separator
		if (token == "/*") {
			in_comment = 1
		} else if (token == "//") {
			say(FNR, "line-comment", "// comment; write /* ... */")
			return out
		} else {
			if (token == "\"" && match(s, /^([^"\\]|\\.)*"/))
				s = substr(s, RLENGTH + 1)
			else if (token != "\"" && match(s, /^([^\047\\]|\\.)*\047/))
				s = substr(s, RLENGTH + 1)
			else
				s = ""
			out = out token token
		}
	}
	return out
}

# Columns with tabs of eight; the later bytes of a UTF-8 character take none.
function columns(s,    parts, n, i, width)
{
	gsub(/[\200-\277]/, "", s)
	n = split(s, parts, "\t")
	width = 0
	for (i = 1; i <= n; i++) {
		width += length(parts[i])
		if (i < n)
			width += 8 - width % 8
	}
	return width
}

# --- layering ----------------------------------------------------------------------------------

# What each folder may include beside itself.  A word is a folder, a header, or one of these kinds:
#   memory	memory and string functions of libc, and cache.h, hash.h, units.h, utf8.h of util
#   system	these, all other headers of the system, config.h, and corosync/util (not examples)
#   qb		libqb
#   public	the headers directly in corosync/
# A folder stands for all its headers but the private ones (is_private()).
function layers_define(    parts)
{
	may["exec/base"] = "memory corosync/record.h"
	may["exec/link"] = "memory exec/base"
	may["exec/totem"] = "memory exec/base exec/link"
	may["exec/crypto"] = "system exec/base"
	may["exec/net"] = "system exec/base exec/crypto"
	may["exec/ipc"] = "system qb exec/base corosync/ipc corosync/corotypes.h"
	may["exec/config"] = "system exec/base exec/totem"
	may["exec/vqsim"] = "system qb public corosync/engine corosync/ipc exec/config" \
	    " exec/base/witness.h"
	parts = "system qb public corosync/engine corosync/ipc exec/base exec/os"
	may["exec/os"] = parts
	may["exec/log"] = parts " exec/config"
	may["exec/store"] = parts " exec/log"
	may["exec/lastword"] = parts " exec/net"
	may["exec/address"] = parts " exec/config exec/net exec/log"
	may["exec/stats"] = parts " exec/config exec/totem exec/net exec/ipc exec/log exec/store"
	may["exec/services"] = may["exec/stats"] " exec/address exec/stats"
	may["exec/state"] = parts " exec/totem exec/log exec/stats"
	may["exec/observer"] = may["exec/state"] " exec/net exec/state/silences_file.h"
	may["exec/ring"] = parts " exec/totem exec/net exec/log exec/lastword exec/stats" \
	    " exec/services exec/state exec/observer"
	may["exec/daemon"] = may["exec/services"] " exec/services exec/lastword exec/ring" \
	    " exec/crypto exec/state exec/observer"
	may["exec/engines/*"] = "system public corosync/engine corosync/ipc exec/base"
	may["lib/*"] = "system public corosync/ipc lib/client"
	may["lib/confdb"] = may["lib/*"] " lib/cmap/cmap_calls.h"
	may["lib/replica/core"] = "memory assert.h endian.h stdarg.h stdio.h sys/queue.h" \
	    " corosync/replica.h corosync/ipc/operator_wire.h"
	may["lib/replica/disk"] = "system lib/client lib/replica/core"
	may["lib/replica/driver"] = may["lib/*"] " lib/replica/core lib/replica/disk"
	may["tools/*"] = "system public tools/common"
	may["tools/common"] = may["tools/*"] " exec/config/change_value.h"
	may["tools/fplay"] = may["tools/*"] " exec/config/parse.h"
	may["tools/quorumtool"] = may["tools/*"] " corosync/ipc lib/client" \
	    " exec/engines/votequorum/votequorum_predict.h"
	may["tools/replicatool"] = may["tools/*"] " corosync/ipc lib/replica/core lib/replica/disk"
	may["tools/witness"] = "system exec/base"
	may["examples"] = "system public corosync/engine"
	may["include"] = "system public corosync/engine corosync/ipc"
}

function is_private(name)
{
	if (name ~ /^exec\/(totem|net|ipc|crypto)\//)
		return name !~ /\/(totem|limits|net|links|ipc|crypto)\.h$/ && room != "exec/net"
	return name ~ /internal\.h$/
}

# The word of the table for a header that is not named there itself.
function kind_of(name, angle)
{
	if (name ~ /^corosync\/[^\/]*$/)
		return "public"
	if (begins(name, "corosync/"))
		return substr(name, 1, match(name, /\/[^\/]*$/) - 1)
	if (begins(name, "qb/"))
		return "qb"
	if (angle || name == "config.h")
		return "system"
	return is_private(name) ? "private" : room_of(name)
}

function has_word(words, word)
{
	return index(" " words " ", " " word " ") > 0
}

# `name` is a path from the top of the tree, or a system header when `angle`.  Returns "", or what
# the room may use instead.
function layer_breach(room, name, angle,    row, words)
{
	sub(/^include\//, "", name)
	if (name == "exec/totem/detector/private.h" && room != "test" \
	    && !begins(FILENAME, "exec/totem/detector/"))
		return "only exec/totem/detector may use it; add a function to detector.h"
	if (room == "test" || room == "scripts" || (!angle && room_of(name) == room))
		return ""
	if (has_word("exec/base/assert.c:stdio.h include/corosync/hdb.h:qb/qbhdb.h",
	    FILENAME ":" name))
		return ""
	row = room
	if (!(row in may))
		sub(/[^\/]*$/, "*", row)
	words = may[row]
	if (has_word(words, name) || has_word(words, kind_of(name, angle)))
		return ""
	if (begins(name, "corosync/util/") && room != "examples" \
	    && (has_word(words, "system") || name ~ /\/(cache|hash|units|utf8)\.h$/))
		return ""
	if (has_word(words, "memory") && angle \
	    && name ~ /^(std(bool|ckdint|def|int|lib)|string|errno|limits|inttypes)\.h$/)
		return ""
	return room " may use only itself and: " words
}

function room_of(file)
{
	if (!match(file, /^(exec\/engines|exec|lib\/replica|lib|tools)\/[^\/]*\//))
		match(file, /^[^\/]*\//)
	return substr(file, 1, RLENGTH - 1)
}

function check_include(line,    name, angle, folder, why)
{
	name = line
	sub(/^[ \t]*#[ \t]*include[ \t]*/, "", name)
	angle = begins(name, "<")
	sub(/^[<"]/, "", name)
	sub(/[>"].*$/, "", name)
	if (name ~ /(^|\/)\.\.\//) {
		say(FNR, "layering", "include by a path that goes up; write it from the top")
		return
	}
	if (!angle && name !~ /\// && name != "config.h") {
		folder = FILENAME
		sub(/[^\/]*$/, "", folder)
		name = folder name
	}
	why = layer_breach(room, name, angle)
	if (why != "")
		say(FNR, "layering", "includes " name "; " why)
}

# The hosts of the replica core read its state, and change it only through its functions.
function check_core_state(code,    member)
{
	if (room !~ /^(lib\/replica\/(disk|driver)|tools\/replicatool)$/)
		return
	member = "core(->|\\.)[]A-Za-z0-9_.[]+"
	if (code ~ member " *([-+*|&^]?=[^=]|\\+\\+|--)" \
	    || code ~ "(\\+\\+|--|mem(cpy|set)\\(&?)([a-z_]+->)?" member \
	    || code ~ "^\t+struct [a-z_]+ \\*[a-z_]+ = &([a-z_]+->)?" member)
		say(FNR, "core-state", "changes the state of the core; call a function of the core")
}

# --- functions -----------------------------------------------------------------------------------

function function_begin()
{
	in_function = FNR
	marked = FNR - last_flat_mark <= 8 && last_flat_mark > last_function_end
	if (head !~ /^[A-Za-z_0-9]+[ ]*\(/ && head != "")
		say(head_line, "function-head", "name not in column one; its type stands above")
}

function function_end(    lines, most)
{
	lines = FNR - in_function - 1
	most = marked ? 120 : 80
	if (lines > most)
		say(in_function, "function-length", lines " lines, " most " at most; split it")
	in_function = 0
	last_function_end = FNR
}

# --- files -----------------------------------------------------------------------------------

function file_end(    most)
{
	if (file == "")
		return
	most = file ~ /^test\// ? 800 : 600
	if (file ~ /\.[ch]$/ && lines_in_file > most) {
		printf "%s:%d: file-length: %d lines, %d at most; split it\n", file, \
		    lines_in_file, lines_in_file, most
		found++
	}
	if (!seen_spdx) {
		printf "%s:1: spdx: no licence line; SPDX-License-Identifier: BSD-3-Clause\n", file
		found++
	}
	if (!seen_copyright && file ~ /\.[ch]$/) {
		printf "%s:2: copyright: no copyright line; name the holders in the head\n", file
		found++
	}
}

function file_begin()
{
	file = FILENAME
	room = room_of(FILENAME)
	is_c = FILENAME ~ /\.[ch]$/
	seen_spdx = seen_copyright = 0
	in_comment = in_function = in_macro = 0
	last_flat_mark = last_function_end = -100
	head = ""
}

BEGIN {
	layers_define()
	if (list_rules) {
		n = split("blank-end columns copyright core-state file-length function-head " \
		    "function-length indent layering line-comment operator spdx unfinished", \
		    rules, " ")
		for (i = 1; i <= n; i++)
			print rules[i]
		exit
	}
}

FNR == 1 {
	file_end()
	file_begin()
}

{
	lines_in_file = FNR
	if (FNR <= 3 && /SPDX-License-Identifier: BSD-3-Clause/)
		seen_spdx = 1
	if (FNR <= 4 && /Copyright \(c\)/)
		seen_copyright = 1
	if (/[ \t\r]$/)
		say(FNR, "blank-end", "blanks at the end of the line; remove them")
	# The build lists of *.mk may be long.
	if (FILENAME !~ /\.mk$/ && (length($0) > 90 || /\t/) && columns($0) > 100)
		say(FNR, "columns", columns($0) " columns, 100 at most; break the line")
	if (/(^|[^A-Za-z0-9_])(TO[D]O|FIX[M]E|X[X]X)([^A-Za-z0-9_]|$)/)
		say(FNR, "unfinished", "unfinished work in the source; do it, or file an issue")
}

is_c {
	if (/(&&|\|\|)$/)
		say(FNR, "operator", "a line ends with && or ||; begin the next line with it")
	if (/tidy: flat switch/) {
		last_flat_mark = FNR
		if (in_function)
			marked = 1
	}
	was_comment = in_comment
	code = strip($0)
	check_core_state(code)
	if (!was_comment && /^        / && code !~ /^ *$/)
		say(FNR, "indent", "eight blanks; indent with tabs")
	if (!was_comment && /^[ \t]*#[ \t]*include[ \t]*[<"]/)
		check_include($0)
	if (in_macro || code ~ /^[ \t]*#/) {
		in_macro = $0 ~ /\\$/
		next
	}
	gsub(/\[\[[^]]*\]\] */, "", code)
	if (code ~ /^\{[ \t]*$/) {
		function_begin()
	} else if (code ~ /^\}/ && in_function) {
		function_end()
		next
	} else if (code ~ /^[A-Za-z_]/) {
		head = code
		head_line = FNR
	}
}

END {
	if (list_rules)
		exit 0
	file_end()
	exit found > 0
}
