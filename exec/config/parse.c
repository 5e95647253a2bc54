/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/base/assert.h"
#include "exec/config/parse.h"
#include "exec/config/text.h"

struct parser {
	config_event_fn on_event;
	void *host;
	struct config_syntax_error *error;
	unsigned int line;
	unsigned int depth;
	unsigned int opened[CONFIG_DEPTH_MAX];	/* line of each open brace */
	size_t path_len[CONFIG_DEPTH_MAX];	/* of `path` before each open section */
	char path[CONFIG_PATH_MAX];
	char name[CONFIG_NAME_MAX + 1];	/* a line of its own: the name of a section to come */
	unsigned int name_line;		/* 0: there is none */
};

static int __attribute__((format(printf, 2, 3)))
fail(struct parser *p, const char *format, ...)
{
	va_list args;

	p->error->line = p->line;
	va_start(args, format);
	(void) vsnprintf(p->error->text, sizeof p->error->text, format, args);
	va_end(args);
	return -EBADMSG;
}

/* Names become parts of dotted paths and of log lines: printable ASCII without blanks and dots. */
static int
name_check(struct parser *p, const char *name, const char *what)
{
	const char *invalid = config_text_invalid(name);
	size_t len = strlen(name);

	if (len == 0)
		return fail(p, "this %s has no name", what);
	if (len > CONFIG_NAME_MAX)
		return fail(p, "the name of this %s is longer than %u characters", what,
		    CONFIG_NAME_MAX);
	if (invalid != nullptr)
		return fail(p, "the name of this %s has the byte 0x%02X, which is not UTF-8; "
		    "delete it", what, (unsigned char) *invalid);
	for (size_t i = 0; i < len; i++) {
		if (name[i] <= ' ' || name[i] > '~')
			return fail(p, "'%.64s' cannot be the name of a %s; allowed: ASCII "
			    "characters without blanks", name, what);
	}
	return 0;
}

static int
section_open(struct parser *p, char *name)
{
	struct config_event event = { .section = p->path, .line = p->line };
	size_t len = strlen(p->path);
	int r;

	name = config_trim(name);
	r = name_check(p, name, "section");
	if (r < 0)
		return r;
	if (p->depth == CONFIG_DEPTH_MAX)
		return fail(p, "sections are nested deeper than %u", CONFIG_DEPTH_MAX);
	if (len + 1 + strlen(name) >= sizeof p->path - CONFIG_NAME_MAX - 1)
		return fail(p, "the names of the open sections are too long");
	p->opened[p->depth] = p->line;
	p->path_len[p->depth++] = len;
	(void) snprintf(p->path + len, sizeof p->path - len, "%s%s", len > 0 ? "." : "", name);
	return p->on_event(p->host, &event);
}

static int
section_close(struct parser *p)
{
	if (p->depth == 0)
		return fail(p, "this '}' has no matching '{'");
	p->path[p->path_len[--p->depth]] = '\0';
	return 0;
}

/* A line without a colon, for a message.  The secret key of the ring is left out. */
static int
no_colon(struct parser *p, const char *text)
{
	const bool secret = strncasecmp(text, "key", 3) == 0
	    && !isalnum((unsigned char) text[3]) && text[3] != '_';
	const size_t word_len = strcspn(text, " \t");
	const char *advice = "";

	if (strstr(text, "\xef\xbc\x9a") != nullptr)		/* U+FF1A, of Chinese keyboards */
		advice = "; its colon is not an ASCII character";
	else if (strchr(text, '=') != nullptr || (isalpha((unsigned char) text[0])
	    && word_len < strlen(text)))
		advice = "; a colon separates a key from its value";
	return fail(p, "'%.*s%s' is neither 'key: value' nor 'section {' nor '}'%s",
	    secret ? 3 : 64, text, secret ? " ..." : "", advice);
}

/* `text` is one key and its value. */
static int
key_take(struct parser *p, char *text)
{
	struct config_event event = { .section = p->path, .line = p->line };
	char *colon = strchr(text, ':'), *value;
	const char *quote;
	bool is_nameless;
	int r;

	if (colon == nullptr)
		return no_colon(p, text);
	*colon = '\0';
	event.key = config_trim(text);
	event.value = value = config_trim(colon + 1);
	/* Inside a section, Corosync 3 takes a line that begins with a colon for an unknown key. */
	is_nameless = event.key[0] == '\0' && p->depth > 0;
	r = is_nameless ? 0 : name_check(p, event.key, "key");
	if (r < 0)
		return r;
	/* As part of the value, it would turn off a provider or the encryption without an error. */
	quote = config_windows_quote(value);
	if (quote != nullptr)
		return fail(p, "the value of %s is in quotes with the byte 0x%02X, which is not "
		    "UTF-8; delete the quotes", event.key, (unsigned char) *quote);
	for (char *c = value; *c != '\0'; c++) {
		if ((unsigned char) *c < ' ' && *c != '\t') {
			*c = '?';
			event.had_controls = true;
		}
	}
	return p->on_event(p->host, &event);
}

static char *
blanks_skip(char *text)
{
	size_t len;

	while ((len = config_blank_len(text)) > 0)
		text += len;
	return text;
}

static bool
ends_line(char *text)
{
	text = blanks_skip(text);
	return *text == '\0' || *text == '#';
}

static size_t
name_len(const char *text)
{
	size_t len = 0;

	while (isalnum((unsigned char) text[len]) || text[len] == '_')
		len++;
	return len;
}

/* "name:", and then a blank or the end: what a key begins with. */
static bool
begins_key(const char *text)
{
	size_t len = name_len(text);

	return len > 0 && text[len] == ':'
	    && (text[len + 1] == '\0' || config_blank_len(text + len + 1) > 0);
}

/* "name {" */
static bool
begins_section(char *text)
{
	size_t len = name_len(text);

	return len > 0 && *blanks_skip(text + len) == '{';
}

/* The brace if `text` opens a section: "name {" or "name: {".  Other braces belong to a value. */
static char *
opening_brace(char *text)
{
	char *mark = strpbrk(text, ":{"), *brace;

	if (mark == nullptr || *mark == '{')
		return mark;
	brace = blanks_skip(mark + 1);
	if (*brace != '{')
		return nullptr;
	text = blanks_skip(brace + 1);
	return ends_line(text) || begins_key(text) || begins_section(text) ? brace : nullptr;
}

/* In a section that is on one line, a value ends before ';', before '}' and before the next key. */
static char *
inner_value_end(char *text)
{
	char *at = strchr(text, ':');

	if (at == nullptr)
		return text + strcspn(text, ";}");
	for (at++; *at != '\0' && *at != ';' && *at != '}' && *at != '#'; at++) {
		size_t len = config_blank_len(at);

		if (len > 0 && begins_key(at + len))
			return at;
	}
	return *at == '#' ? at + strlen(at) : at;
}

/* One key and its value, which may stand among others on its line.  Sets `*text` behind it. */
static int
inner_key_take(struct parser *p, char **text)
{
	char part[CONFIG_LINE_MAX + 1], *end = inner_value_end(*text);

	(void) snprintf(part, sizeof part, "%.*s", (int) (end - *text), *text);
	*text = end;
	return key_take(p, part);
}

/* "key: value }": the brace ends a section that began on a line before.  A brace without a blank
 * before it, or one that the value opened, belongs to the value. */
static bool
ends_section(const char *text)
{
	size_t len = strlen(text);

	if (len == 0 || text[len - 1] != '}' || strchr(text, '{') != nullptr)
		return false;
	while (len > 0 && text[len - 1] == '}')
		len--;
	return len > 0 && (text[len - 1] == ' ' || text[len - 1] == '\t' || text[len - 1] == ';');
}

/* A brace may stand on the line behind the name of its section. */
static int
name_keep(struct parser *p, char *text)
{
	if (strlen(text) > CONFIG_NAME_MAX || strpbrk(text, "= \t") != nullptr)
		return key_take(p, text);
	(void) snprintf(p->name, sizeof p->name, "%s", text);
	p->name_line = p->line;
	return 0;
}

static int
name_use(struct parser *p, char *text)
{
	unsigned int line = p->line;
	int r;

	p->line = p->name_line;
	p->name_line = 0;
	if (*text != '{')
		return key_take(p, p->name);
	r = section_open(p, p->name);
	p->line = line;
	return r;
}

static int
line_parse(struct parser *p, char *line)
{
	char *text = config_trim(line), *brace;
	bool inner = false;
	int r = 0;

	if (p->name_line != 0 && !ends_line(text)) {
		r = name_use(p, text);
		text++;
		inner = true;
	}
	while (r == 0) {
		text = blanks_skip(text);
		while (inner && *text == ';')
			text = blanks_skip(text + 1);
		if (*text == '\0' || *text == '#')
			return 0;
		brace = opening_brace(text);
		if (*text == '}') {
			r = section_close(p);
			text++;
		} else if (brace != nullptr) {
			text[strcspn(text, ":{")] = '\0';
			r = section_open(p, text);
			text = brace + 1;
		} else if (inner || ends_section(text)) {
			r = inner_key_take(p, &text);
		} else {
			return strchr(text, ':') == nullptr
			    ? name_keep(p, text) : key_take(p, text);
		}
		inner = true;
	}
	return r;
}

int
config_parse(const char *bytes, size_t len, config_event_fn on_event, void *host,
    struct config_syntax_error *ret_error)
{
	struct parser p = { .on_event = on_event, .host = host, .error = ret_error };
	char line[CONFIG_LINE_MAX + 1];
	struct config_text text = { .at = bytes, .end = bytes + len };
	int r;

	cs_assert(on_event != nullptr && ret_error != nullptr);
	if (config_text_lacks_line_feeds(bytes, len))
		return fail(&p, "the lines end with CR only; save the file with LF or CR LF");
	while ((r = config_text_line(&text, line)) != 0) {
		p.line++;
		if (r == -E2BIG)
			return fail(&p, "the line is longer than %u characters", CONFIG_LINE_MAX);
		if (r < 0)
			return fail(&p, "the line has a zero byte; if the file is UTF-16, save it "
			    "as UTF-8");
		r = line_parse(&p, line);
		if (r != 0)
			return r;
	}
	if (p.name_line != 0) {
		p.line = p.name_line;
		return key_take(&p, p.name);
	}
	if (p.depth > 0) {
		p.line = p.opened[p.depth - 1];
		return fail(&p, "section %s has no '}'", p.path);
	}
	return 0;
}
