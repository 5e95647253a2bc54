#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Compares the manual pages with the sources.
#   corosync.conf(5) and the table of keys (exec/config/schema.c): the page describes every key
#     below its section, with the default and range that the table has for a number.  In TOTEM and
#     SYSTEM it also says whether a reload applies the key.
#   The pages of each library and its header, for example cpg_*(3) and include/corosync/cpg.h: every
#     function has a page under its name, which is installed and contains its prototype and the
#     errors that the header names.  No page names an unknown error or function.  The test also
#     breaks these rules on purpose, and checks that it notices.
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
. "$(dirname "$0")/../../support/check.sh"
LC_ALL=C
export LC_ALL
failed=0

awk '
# --- the page: text[section, key] is the paragraph about a key.
FILENAME ~ /\.5$/ {
	if (/^\.S[HS] /) {
		heading = tolower($2)
		keys = ""
		next
	}
	if (/^\.TP/) {
		tag = 1
		next
	}
	line = $0
	gsub(/\\f[A-Z]|^\.[A-Z]+ |[",]/, " ", line)
	n = split(line, word, " ")
	if (tag) {
		keys = ""
		for (i = 1; i <= n; i++)
			keys = keys " " word[i]
		tag = 0
	}
	if (keys == "") {	# keys that are listed in running text
		for (i = 1; i <= n; i++)
			text[heading, word[i]] = text[heading, word[i]] " "
	} else {
		m = split(keys, word, " ")
		for (i = 1; i <= m; i++)
			text[heading, word[i]] = text[heading, word[i]] " " line
	}
	next
}

# --- the table: a row may have several lines.
/^const struct config_key config_keys/ { table = 1; next }
/^};/ { table = 0 }
table {
	row = row " " $0
	if (!/\),$/ && !/ },$/)
		next
	sub(/^[ \t]*/, "", row)
	split(row, field, "\"")
	section = field[2]
	key = field[4]
	kind = row
	sub(/[^A-Z].*/, "", kind)
	rest = row
	sub(/^[^"]*"[^"]*", "[^"]*",/, "", rest)
	row = ""
	if (section == "")
		next
	heading = section
	if (section == "nodelist.node")
		heading = "nodelist"
	if (section ~ /^totem\.interface/)
		heading = "interface"
	if (section == "logging.logger_subsys")
		heading = "logger_subsys"
	count++
	if (key ~ /^ring[2-6]_addr$/)	# "ring1_addr ... ring7_addr" in the page
		next
	if (!((heading, key) in text)) {
		print "not ok - " section "." key " is not in the page"
		bad++
		next
	}
	if (heading ~ /^(totem|system)$/ && kind != "NO" && key != "version" &&
	    text[heading, key] !~ (rest ~ /RELOAD/ ? "A reload applies" : "needs a restart")) {
		print "not ok - " section "." key ": the page and the table differ about a reload"
		bad++
	}
	if (kind != "MS" && kind != "COUNT" && kind != "BYTES")
		next
	sub(/^ *[A-Z]+\([a-z_]*\), */, "", rest)
	split(rest, field, ",")
	sub(/MS_MIN/, "30", field[2])
	range = "From" field[2] " to" (kind == "MS" ? " 3600000" : field[3])
	gsub(/[ \t]+/, " ", range)
	# A ttl of 0 is refused later, and only for multicast.
	if (range !~ /MAX/ && key !~ /^(version|ttl)$/ && !index(text[heading, key], range ".")) {
		print "not ok - " section "." key ": the page lacks the range: " range
		bad++
	}
	if (field[1] ~ /^[0-9]+$/ && text[heading, key] !~ ("Default " field[1] "\\.")) {
		print "not ok - " section "." key ": the table has default " field[1] \
		    ", the page says:" text[heading, key]
		bad++
	}
}
END {
	print "# " count " keys checked, " bad + 0 " wrong"
	exit bad > 0 || count < 100
}' "$top/man/corosync.conf.5" "$top/exec/config/schema.c" || failed=1

# pages TREE HEADER PREFIX OVERVIEW COUNT: prints what is wrong with the pages of a library.  Its
# functions begin with PREFIX, and there must be at least COUNT of them.
pages()
{
	(cd "$1" && awk -v header="$2" -v prefix="$3" -v overview="$4" -v least="$5" '
	function wrong(text)
	{
		print "not ok - " text
		bad++
	}
	function folded(text)
	{
		gsub(/\\f[A-Z]/, "", text)
		gsub(/[ \t\n]+/, " ", text)
		sub(/^ /, "", text)
		sub(/ $/, "", text)
		return text
	}
	FILENAME ~ /corotypes\.h$/ {
		if (match($0, /CS_ERR_[A-Z_]+/))
			known[substr($0, RSTART, RLENGTH)] = 1
		next
	}
	# --- the header: prototype[function], and said[function] for the comment above it.
	FILENAME ~ header "$" {
		line = $0
		if (line ~ /\/\*/ && !in_comment && line !~ /^\t/) {
			in_comment = 1
			comment = ""
		}
		if (in_comment) {
			comment = comment " " line
			if (line ~ /\*\//)
				in_comment = 0
			next
		}
		if (line ~ "^cs_error_t " prefix)
			text = ""
		else if (text == "")
			next
		text = text " " line
		if (text !~ /;/)
			next
		match(text, prefix "[a-z0-9_]+\\(")
		name = substr(text, RSTART, RLENGTH - 1)
		prototype[name] = folded(text)
		said[name] = comment
		text = ""
		next
	}
	FILENAME ~ /\.mk$/ {
		installed = installed " " $0 " "
		next
	}
	# --- the pages.
	FNR == 1 {
		page = FILENAME
		sub(/^man\//, "", page)
		sub(/\.3$/, "", page)
		is_page[page] = 1
		section = ""
	}
	/^\.so / {
		alias[page] = $2
		sub(/^man3\//, "", alias[page])
		sub(/\.3$/, "", alias[page])
		next
	}
	/^\.SH / {
		section = substr($0, 5)
		next
	}
	{ body[page, section] = body[page, section] " " $0 }
	section == "ERRORS" && /^\.B CS_ERR_/ {
		if ((page, $2) in listed)
			wrong(page "(3) lists " $2 " twice")
		listed[page, $2] = 1
		if (!($2 in known))
			wrong(page "(3) lists " $2 ", which there is not")
	}
	section == "SEE ALSO" && /\(3\)/ { refers[page, $2] = 1 }
	END {
		for (name in prototype) {
			count++
			page = name in alias ? alias[name] : name
			if (!(name in is_page)) {
				wrong(name "() has no page")
				continue
			}
			if (index(installed, "man/" name ".3 ") == 0)
				wrong(name "(3) is not installed")
			if (index(folded(body[page, "NAME"]) ",", name ",") == 0 &&
			    index(body[page, "NAME"], name " ") == 0)
				wrong(page "(3) does not have " name " in its NAME")
			if (index(folded(body[page, "SYNOPSIS"]), prototype[name]) == 0)
				wrong(page "(3) does not have the prototype " prototype[name])
			text = said[name]
			while (match(text, /CS_ERR_[A-Z_]+/)) {
				error = substr(text, RSTART, RLENGTH)
				text = substr(text, RSTART + RLENGTH)
				if (!((page, error) in listed))
					wrong(page "(3) does not list " error ", the header does")
			}
			if (!((page, "CS_ERR_BAD_HANDLE") in listed) &&
			    name !~ /(initialize(_map)?|connect)$/)
				wrong(page "(3) does not list CS_ERR_BAD_HANDLE")
		}
		for (page in is_page)
			if (!(page in prototype) && page != overview)
				wrong(page "(3) is about no function of the header")
		for (pair in refers) {
			split(pair, part, SUBSEP)
			if (part[2] ~ "^" prefix && !(part[2] in is_page) &&
			    part[2] != "cmap_keys")
				wrong(part[1] "(3) refers to " part[2] "(3), which there is not")
		}
		print "# " count + 0 " functions of " header " looked at, " bad + 0 " wrong"
		exit bad > 0 || count < least
	}' include/corosync/corotypes.h "include/corosync/$2" man/*.mk "man/${3%_}"*.3)
}
cpg_pages() { pages "$1" cpg.h cpg_ cpg_overview 20; }
cpg_pages "$top" || failed=1
pages "$top" cmap.h cmap_ cmap_overview 20 || failed=1
pages "$top" confdb.h confdb_ confdb_overview 20 || failed=1
pages "$top" cfg.h corosync_cfg_ corosync_cfg_overview 19 || failed=1
pages "$top" replica.h replica_ replica_overview 8 || failed=1
pages "$top" sam.h sam_ sam_overview 12 || failed=1
pages "$top" client.h corosync_client_ corosync_client 6 || failed=1
pages "$top" /quorum.h quorum_ quorum_overview 10 || failed=1
pages "$top" votequorum.h votequorum_ votequorum_overview 16 || failed=1

# breaks WHAT FILE SED-SCRIPT: makes this change, which the comparison must notice.
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
breaks()
{
	rm -rf "$work/tree"
	mkdir -p "$work/tree/include/corosync" "$work/tree/man"
	cp "$top"/include/corosync/corotypes.h "$top"/include/corosync/cpg.h \
	    "$work/tree/include/corosync"
	cp "$top"/man/*.mk "$top"/man/cpg_*.3 "$work/tree/man"
	sed "$3" "$work/tree/$2" > "$work/changed"
	if cmp -s "$work/changed" "$work/tree/$2"; then
		echo "not ok - $1: nothing was changed"
		failed=1
	fi
	mv "$work/changed" "$work/tree/$2"
	if cpg_pages "$work/tree" > "$work/said"; then
		echo "not ok - not noticed: $1"
		failed=1
	else
		echo "ok - noticed: $1: $(sed -n 's/^not ok - //p' "$work/said" | head -n 1)"
	fi
}
breaks "another type in a prototype" include/corosync/cpg.h \
    's/^cs_error_t cpg_fd_get(.*int \*fd/&s/'
breaks "a function without a page" include/corosync/cpg.h \
    's/^cs_error_t cpg_fd_get/cs_error_t cpg_new(cpg_handle_t handle);\n&/'
breaks "a page without a function" include/corosync/cpg.h 's/cpg_leave(/cpg_quit(/'
breaks "an error that the page does not list" include/corosync/cpg.h \
    's/CS_ERR_NAME_TOO_LONG\./CS_ERR_BUSY./'
breaks "an unknown error" man/cpg_join.3 's/^\.B CS_ERR_EXIST/.B CS_ERR_EXISTS/'
breaks "a missing name" man/cpg_join.3 's/^cpg_join, cpg_leave /cpg_join /'
breaks "a page that is not installed" man/local.mk 's|man/cpg_leave.3 ||'
breaks "a reference to an unknown page" man/cpg_join.3 's/^\.BR cpg_finalize (3)/.BR cpg_end (3)/'

# The pages must define each callback and each struct, because users cannot guess them.
for name in $(sed -n 's/^typedef .*(\*\([a-z_]*_fn_t\)).*/\1/p
    s/^struct \([a-z_]*\) {$/\1/p' "$top"/include/corosync/cpg.h "$top"/include/corosync/cmap.h \
    "$top"/include/corosync/confdb.h "$top"/include/corosync/quorum.h \
    "$top"/include/corosync/votequorum.h); do
	cat "$top"/man/*.3 | grep -q -e "^typedef void (\*$name)" -e "^struct $name {" \
	    -e "^typedef struct $name" && continue
	echo "not ok - no page defines $name"
	failed=1
done

if grep -n '#include [^<"]' "$top"/man/*.3; then
	echo "not ok - these lines name a header without <>"
	failed=1
fi

# groff must not print warnings.
if case_needs groff "the format of the pages"; then
	for page in "$top"/man/*.[0-9]; do
		grep -q '^\.so ' "$page" && continue
		said=$(groff -t -man -Tutf8 -K utf8 -ww -z "$page" 2>&1 || echo "groff failed")
		[ -z "$said" ] && continue
		echo "not ok - $said"
		failed=1
	done
fi
[ "$failed" -eq 0 ]
