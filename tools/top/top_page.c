/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <corosync/util/text.h>
#include "tools/top/top.h"

#define ROW_BYTES	2048
#define HEAD_ROWS	8		/* of the ring, with an empty one */
#define TABLE_ROWS_MIN	3		/* head, one row, and how many others there are */
#define NODES_MIN	3u
#define CELL_MAX	40

struct row {
	char text[ROW_BYTES];
	size_t len;
	int columns;
};

/* --- rows --- */

static void __attribute__((format(printf, 2, 3)))
row_add(struct row *row, const char *format, ...)
{
	struct text text = text_resume(row->text, sizeof row->text);
	size_t bytes;
	va_list args;

	va_start(args, format);
	text_addv(&text, format, args);
	va_end(args);
	row->columns += text_columns(row->text + row->len, ROW_BYTES, &bytes);
	row->len = text.len;
}

/* Adds a text, cut or filled up to a width, and a blank. */
static void
row_cell(struct row *row, const char *text, int width)
{
	size_t bytes;
	int columns = text_columns(text, width, &bytes);

	row_add(row, "%.*s%*s ", (int) bytes, text, width - columns, "");
}

static void
row_end(const struct page *page, struct row *row, enum style style)
{
	size_t bytes = row->len;

	if (page->rows > 0)
		(void) text_columns(row->text, page->columns, &bytes);
	while (bytes > 0 && row->text[bytes - 1] == ' ')
		bytes--;
	row->text[bytes] = '\0';
	page->line(page->host, style, row->text);
	memset(row, 0, sizeof *row);
}

/* --- numbers --- */

/* Four places at most: 9999, 12.3k, 456M. */
static void
short_number(uint64_t number, const char *end, char text[16])
{
	static const char units[] = " kMGTPE";
	double value = (double) number;
	size_t unit = 0;

	while (value >= (unit == 0 ? 9999.5 : 999.5)) {
		value /= 1000;
		unit++;
	}
	if (unit == 0)
		(void) snprintf(text, 16, "%" PRIu64 "%s", number, end);
	else
		(void) snprintf(text, 16, "%.*f%c%s", value < 99.95, value, units[unit], end);
}

/* A counter since the start, or for each second since `before`.  A counter that was set back counts
 * from 0. */
static void
amount(uint64_t now, const uint64_t *before, uint64_t time_ns, char text[16])
{
	uint64_t more = before == nullptr ? now : now < *before ? now : now - *before;
	double seconds = (double) time_ns / 1e9;

	if (before != nullptr && seconds > 0)
		more = (uint64_t) ((double) more / seconds + 0.5);
	short_number(more, before != nullptr ? "/s" : "", text);
}

static void
duration(uint64_t time_us, char text[16])
{
	if (time_us < 1000)
		(void) snprintf(text, 16, "%" PRIu64 " us", time_us);
	else if (time_us >= 100000 && time_us < 1000000)
		(void) snprintf(text, 16, "%" PRIu64 " ms", time_us / 1000);
	else if (time_us < 1000000)
		(void) snprintf(text, 16, "%.1f ms", (double) time_us / 1e3);
	else
		(void) snprintf(text, 16, "%.1f s", (double) time_us / 1e6);
}

/* --- the ring --- */

/* Two views that are compared.  `before` may be NULL. */
struct span {
	const struct view *now, *before;
	uint64_t time_ns;
};

static uint64_t
grown(const struct span *span, enum count count)
{
	uint64_t now = span->now->count[count];
	uint64_t before = span->before == nullptr ? 0 : span->before->count[count];

	return now < before ? now : now - before;
}

static void
add_count(struct row *row, const struct span *span, enum count count, const char *what)
{
	char text[16];

	if (!span->now->known[count])
		return;
	amount(span->now->count[count],
	    span->before == nullptr ? nullptr : &span->before->count[count], span->time_ns, text);
	row_add(row, "%s%s %s", row->columns > 10 ? ", " : "", text, what);
}

static void
title(const struct page *page, const struct view *view)
{
	const corosync_cfg_node_t *own = view_node(view, view->own_id);
	struct row row = { .len = 0 };
	char name[256];

	text_plain(view->cluster, strlen(view->cluster), name, sizeof name);
	row_add(&row, "Cluster   %s, seen by node %" PRIu32, name, view->own_id);
	if (own != nullptr && own->name[0] != '\0') {
		text_plain(own->name, strlen(own->name), name, sizeof name);
		row_add(&row, " (%s)", name);
	}
	row_end(page, &row, STYLE_TITLE);
}

static void
ring(const struct page *page, const struct view *view)
{
	struct row row = { .len = 0 };
	bool gathers = view->known[COUNT_ATTEMPTS] && view->count[COUNT_ATTEMPTS] > 0;
	size_t members = 0;
	char text[16];

	for (size_t i = 0; i < view->node_count; i++)
		members += view->node[i].member || view->node[i].local;
	row_add(&row, "Ring      %zu of %zu nodes", members, view->node_count);
	if (view->has_quorum)
		row_add(&row, ", %s, ring %" PRIu32 ".%" PRIx64, !view->quorate ? "NO QUORUM"
		    : view->has_provider ? "quorate" : "no quorum provider", view->ring.nodeid,
		    view->ring.seq);
	if (view->newer_version != 0)
		row_add(&row, ", NEEDS config_version %" PRIu64, view->newer_version);
	if (view->witness.exists)
		row_add(&row, ", %s", view->witness.protects ? "witness" : "WITNESS CANNOT BREAK A "
		    "TIE");
	if (gathers)
		row_add(&row, ", FORMING A NEW RING (attempt %" PRIu64 ")",
		    view->count[COUNT_ATTEMPTS]);
	if (view->known[COUNT_ROTATION] && view->count[COUNT_ROTATION] > 0) {
		duration(view->count[COUNT_ROTATION], text);
		row_add(&row, ", token rotation %s", text);
	}
	row_end(page, &row, gathers || (view->has_quorum && !view->quorate) ? STYLE_BAD
	    : STYLE_GOOD);
}

/* The time below which that part of the messages were delivered, or 0: longer than all buckets. */
static uint64_t
latency_part(const uint64_t bucket[LATENCY_BUCKETS], uint64_t samples, unsigned int percent)
{
	uint64_t sum = 0;

	for (unsigned int i = 0; i < LATENCY_BUCKETS; i++) {
		sum += bucket[i];
		if (sum * 100 >= samples * percent)
			return UINT64_C(1) << i;
	}
	return 0;
}

static void
latency(const struct page *page, const struct span *span)
{
	const struct view *now = span->now, *before = span->before;
	bool since = before != nullptr && now->latency_samples >= before->latency_samples;
	uint64_t samples = now->latency_longer - (since ? before->latency_longer : 0);
	uint64_t sum_us = now->latency_sum_us - (since ? before->latency_sum_us : 0);
	uint64_t bucket[LATENCY_BUCKETS], time_us;
	struct row row = { .len = 0 };
	char text[16];

	/* The daemon counts on between two answers, so only these numbers fit each other. */
	for (size_t i = 0; i < LATENCY_BUCKETS; i++) {
		bucket[i] = now->latency[i] - (since ? before->latency[i] : 0);
		samples += bucket[i];
	}
	if (!now->has_latency)
		return;
	row_add(&row, "Latency   ");
	if (samples == 0) {
		row_add(&row, "this node sends no messages");
		row_end(page, &row, STYLE_PLAIN);
		return;
	}
	duration(sum_us / samples, text);
	row_add(&row, "%s on average", text);
	for (unsigned int percent = 50; percent <= 99; percent += 49) {
		time_us = latency_part(bucket, samples, percent);
		duration(time_us, text);
		row_add(&row, ", %u %% %s %s", percent, time_us == 0 ? "may take longer than"
		    : "below", time_us == 0 ? "16 s" : text);
	}
	row_end(page, &row, STYLE_PLAIN);
}

static void
window(const struct page *page, const struct span *span)
{
	static const struct { enum count count; const char *name; } limits[] = {
		{ COUNT_LIMIT_CLIENTS, "slow clients" }, { COUNT_LIMIT_NODE, "slow node" },
		{ COUNT_LIMIT_RING, "shared window" }, { COUNT_LIMIT_OWN, "congestion window" },
		{ COUNT_LIMIT_VISIT, "maximum per token" },
	};
	struct row row = { .len = 0 };
	uint64_t all = grown(span, COUNT_LIMIT_NOT), most = 0;
	const char *comma = "; limited by: ";

	if (!span->now->known[COUNT_WINDOW])
		return;
	for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++)
		all += grown(span, limits[i].count);
	row_add(&row, "Window    %" PRIu64 " frames per token", span->now->count[COUNT_WINDOW]);
	for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++) {
		uint64_t part = grown(span, limits[i].count);

		if (part == 0)
			continue;
		row_add(&row, "%s%s %.0f %%", comma, limits[i].name,
		    100.0 * (double) part / (double) all);
		comma = ", ";
		most += i < 2 ? part : 0;
	}
	if (comma[0] == ';')
		row_add(&row, "; sending is not limited");
	row_end(page, &row, most * 10 > all ? STYLE_BAD : STYLE_PLAIN);
}

static void
losses(const struct page *page, const struct span *span)
{
	static const enum count lost[] = { COUNT_LACKED, COUNT_NO_ROOM_RECEIVED, COUNT_NO_ROOM_SENT,
		COUNT_SEND_ERRORS };
	struct row row = { .len = 0 };
	uint64_t all = 0;

	row_add(&row, "Resent    ");
	add_count(&row, span, COUNT_REPEATED_OWN, "own frames");
	add_count(&row, span, COUNT_REPEATED_OTHERS, "for other nodes");
	add_count(&row, span, COUNT_REPEATED_RECOVERY, "in recovery");
	add_count(&row, span, COUNT_TOKENS_TIMEOUT, "tokens");
	if (span->now->known[COUNT_REPEATED_OWN])
		row_end(page, &row, STYLE_PLAIN);
	row = (struct row) { .len = 0 };
	row_add(&row, "Lost      ");
	add_count(&row, span, COUNT_LACKED, "frames requested again");
	add_count(&row, span, COUNT_NO_ROOM_RECEIVED, "receive buffer full");
	add_count(&row, span, COUNT_NO_ROOM_SENT, "send buffer full");
	for (size_t i = 0; i < sizeof lost / sizeof lost[0]; i++)
		all += grown(span, lost[i]);
	row_end(page, &row, all > 0 ? STYLE_BAD : STYLE_PLAIN);
}

/* Returns the number of its rows. */
static int
head(const struct page *page, const struct span *span)
{
	struct row row = { .len = 0 };
	uint64_t used = span->now->count[COUNT_QUEUED];
	uint64_t size = used + span->now->count[COUNT_QUEUE_ROOM];
	char line[HEALTH_LINE_BYTES];
	int rows = HEAD_ROWS;

	title(page, span->now);
	ring(page, span->now);
	for (size_t at = 0; health_line(&span->now->health, &at, line); rows++) {
		row_add(&row, "Fault     %s", line);
		row_end(page, &row, STYLE_BAD);
	}
	if (span->now->has_device && !span->now->device_votes) {
		row_add(&row, "Fault     The quorum device does not vote for this node.");
		row_end(page, &row, STYLE_BAD);
		rows++;
	}
	row_add(&row, "Messages  ");
	add_count(&row, span, COUNT_SENT, "sent");
	add_count(&row, span, COUNT_DELIVERED, "delivered");
	if (size > 0)
		row_add(&row, ", queue %" PRIu64 " %% full", used * 100 / size);
	row_end(page, &row, STYLE_PLAIN);
	latency(page, span);
	window(page, span);
	losses(page, span);
	row_end(page, &row, STYLE_PLAIN);
	return rows;
}

/* --- tables --- */

/* Columns for a name: more on a wider page. */
static int
name_columns(const struct page *page)
{
	int columns = page->columns == 0 ? CELL_MAX : 16 + (page->columns - 80) / 4;

	return columns < 12 ? 12 : columns > CELL_MAX ? CELL_MAX : columns;
}

static void
others(const struct page *page, size_t shown, size_t all)
{
	struct row row = { .len = 0 };

	if (shown == all)
		return;
	row_add(&row, "  and %zu more", all - shown);
	row_end(page, &row, STYLE_PLAIN);
}

static void
nodes(const struct page *page, const struct span *span, size_t shown)
{
	const struct view *view = span->now;
	int width = name_columns(page) - (page->columns == 0 ? 0 : 6);
	struct row row = { .len = 0 };
	char text[256], limit[16];
	size_t order[VIEW_NODES_MAX];

	nodes_rank(view, order);
	duration(view->silence_limit_ms * 1000, limit);
	row_add(&row, "      NODE ");
	row_cell(&row, "NAME", width);
	row_add(&row, "STATE     ROUND TRIP     MTU ADDRESS         PAUSE/TIMEOUT");
	row_end(page, &row, STYLE_HEAD);
	for (size_t k = 0; k < shown; k++) {
		const size_t i = order[k];
		const corosync_cfg_node_t *node = &view->node[i];
		bool member = node->member || node->local;

		row_add(&row, "%10u ", node->nodeid);
		text_plain(node->name, strlen(node->name), text, sizeof text);
		row_cell(&row, text, width);
		row_cell(&row, node->local ? "this node" : node->ignored ? "ignored" : member
		    ? "member" : node->connected ? "nonmember" : "no reply", 9);
		if (node->round_trip_ns == 0 || node->local || !node->connected)
			(void) snprintf(text, sizeof text, "-");
		else
			duration(node->round_trip_ns / 1000, text);
		row_add(&row, "%10s  ", text);
		(void) snprintf(text, sizeof text, "%u", node->mtu);
		row_add(&row, "%6s %-*s", node->local || node->mtu == 0 ? "-" : text,
		    view->silence_us[i] > 0 ? 15 : 0, node->address);
		duration(view->silence_us[i], text);
		if (view->silence_us[i] > 0)
			row_add(&row, " %s/%s", text, limit);
		row_end(page, &row, member ? STYLE_PLAIN : STYLE_BAD);
	}
	others(page, shown, view->node_count);
}

static void
link_row(const struct page *page, const corosync_cfg_link_t *link, enum style style)
{
	struct row row = { .len = 0 };
	char trip[16] = "-", loss[16] = "-";

	if (link->connected && link->round_trip_ns > 0)
		duration(link->round_trip_ns / 1000, trip);
	if (link->loss_permille > 0)
		(void) snprintf(loss, sizeof loss, "%.1f %%", link->loss_permille / 10.0);
	row_add(&row, "%10u %-4u %-11s %7s %10s  %6u %s", link->nodeid, link->link,
	    link->connected ? link->in_use ? "in use" : "connected" : !link->enabled ? "disabled"
	    : link->rx_connected ? "rx only" : link->tx_connected ? "tx only" : "down", loss, trip,
	    link->mtu, link->address);
	row_end(page, &row, style);
}

/* Those with trouble come first, because the page may have room for only some. */
static void
links(const struct page *page, const struct span *span, size_t shown)
{
	const struct view *view = span->now;
	struct row row = { .len = 0 };
	size_t done = 0;

	row_add(&row, "   TO NODE LINK STATE          LOSS ROUND TRIP     MTU ADDRESS");
	row_end(page, &row, STYLE_HEAD);
	for (int bad = 1; bad >= 0; bad--) {
		for (size_t i = 0; i < view->link_count && done < shown; i++) {
			if (link_is_bad(view, &view->link[i]) != bad)
				continue;
			link_row(page, &view->link[i], bad ? STYLE_BAD : STYLE_PLAIN);
			done++;
		}
	}
	others(page, shown, view->link_count);
}

static size_t
group_count(const struct view *view)
{
	size_t count = 0;

	for (size_t i = 0; i < view->member_count; i += view_group(view, i))
		count++;
	return count;
}

static void
groups(const struct page *page, const struct span *span, size_t shown)
{
	const struct view *view = span->now;
	int width = name_columns(page);
	struct row row = { .len = 0 };
	char text[4 * CPG_MAX_NAME_LENGTH + 1];
	size_t at = 0;

	row_add(&row, "   MEMBERS ");
	row_cell(&row, "GROUP", width);
	row_add(&row, "NODE:PROCESS");
	row_end(page, &row, STYLE_HEAD);
	for (size_t i = 0; i < shown; i++) {
		const struct cpg_name *group = &view->member[at].group;
		/* Many programs, such as Pacemaker, count the final NUL in the length. */
		const bool has_nul = group->length > 0 && group->value[group->length - 1] == '\0';
		size_t count = view_group(view, at);

		row_add(&row, "%10zu ", count);
		text_plain(group->value, group->length - has_nul, text, sizeof text);
		row_cell(&row, text, width);
		for (size_t k = at; k < at + count && row.len < ROW_BYTES - 32; k++)
			row_add(&row, "%" PRIu32 ":%" PRIu32 " ", view->member[k].node_id,
			    view->member[k].pid);
		row_end(page, &row, STYLE_PLAIN);
		at += count;
	}
	others(page, shown, group_count(view));
}

static const struct client *
client_before(const struct view *before, const struct client *client)
{
	const struct client *found = before == nullptr || before->client_count == 0 ? nullptr
	    : bsearch(client, before->client, before->client_count, sizeof *client, client_order);

	return found != nullptr && found->pid == client->pid ? found : nullptr;
}

struct ranked {
	const struct client *client;
	uint64_t requests, events;	/* since `before` */
};

/* First those for whom the most waits, then the busiest. */
static int
client_rank(const void *a, const void *b)
{
	const struct ranked *x = a, *y = b;
	uint64_t x_work = x->requests + x->events, y_work = y->requests + y->events;

	if (x->client->unread_bytes != y->client->unread_bytes)
		return x->client->unread_bytes > y->client->unread_bytes ? -1 : 1;
	if (x_work != y_work)
		return x_work > y_work ? -1 : 1;
	return x->client->connection < y->client->connection ? -1 : 1;
}

static struct ranked *
clients_rank(const struct span *span)
{
	const struct view *view = span->now;
	struct ranked *ranked = calloc(view->client_count + 1, sizeof *ranked);

	for (size_t i = 0; ranked != nullptr && i < view->client_count; i++) {
		const struct client *client = &view->client[i];
		const struct client *before = client_before(span->before, client);

		ranked[i] = (struct ranked) { client, client->requests, client->events };
		if (before != nullptr && before->requests <= client->requests)
			ranked[i].requests -= before->requests;
		if (before != nullptr && before->events <= client->events)
			ranked[i].events -= before->events;
	}
	if (ranked != nullptr)
		qsort(ranked, view->client_count, sizeof *ranked, client_rank);
	return ranked;
}

static void
clients(const struct page *page, const struct span *span, size_t shown)
{
	struct ranked *ranked = clients_rank(span);
	const uint64_t zero = 0, *before = span->before == nullptr ? nullptr : &zero;
	struct row row = { .len = 0 };
	char text[256], number[16];

	row_add(&row, "   PROCESS ");
	row_cell(&row, "CLIENT", 16);
	row_add(&row, "SERVICE     REQUESTS    EVENTS  UNREAD BYTES");
	row_end(page, &row, STYLE_HEAD);
	for (size_t i = 0; ranked != nullptr && i < shown; i++) {
		const struct client *client = ranked[i].client;

		row_add(&row, "%10" PRIu32 " ", client->pid);
		text_plain(client->name, strlen(client->name), text, sizeof text);
		row_cell(&row, text, 16);
		row_cell(&row, view_service(span->now, client->service, text), 9);
		amount(ranked[i].requests, before, span->time_ns, number);
		row_add(&row, "%10s", number);
		amount(ranked[i].events, before, span->time_ns, number);
		row_add(&row, "%10s", number);
		short_number(client->unread_bytes, "", number);
		row_add(&row, "%14s%s", number, client->refused != 0 ? "  must wait to send" : "");
		row_end(page, &row, client->unread_bytes >= 1 << 20 ? STYLE_BAD : STYLE_PLAIN);
	}
	free(ranked);
	others(page, shown, span->now->client_count);
}

/* How many of `count` elements fit into so many rows, with a row that counts the others. */
static size_t
fitting(size_t count, int rows)
{
	return rows <= 0 ? 0 : count <= (size_t) rows ? count : (size_t) rows - 1;
}

void
page_write(const struct page *page, const struct view *view, const struct view *before)
{
	struct {
		void (*write)(const struct page *, const struct span *, size_t);
		size_t count, wanted;	/* so many are shown if there is any room */
	} table[] = { { nodes, view->node_count, MAX(nodes_absent_count(view), NODES_MIN) },
		{ links, links_shown_count(view), MAX(links_bad_count(view), 1) },
		{ groups, group_count(view), 1 }, { clients, view->client_count, 1 } };
	const struct span span = { view, before,
	    before == nullptr ? 0 : view->time_ns - before->time_ns };
	struct row row = { .len = 0 };
	int left = page->rows - head(page, &span), first = 0;

	if (table[1].count == 0)
		table[++first] = table[0];
	for (int i = first; i < 4; i++) {
		/* A table takes what the later ones do not need, but at least its part. */
		int later = 0, rows, part = left / (4 - i);
		size_t count = table[i].count;

		for (int k = i + 1; k < 4; k++)
			later += (int) (table[k].count < 1000 ? table[k].count : 1000) + 2;
		rows = left - later > part ? left - later : part;
		rows = rows - (i < 3 ? 2 : 1);		/* its head, and an empty row */
		/* Rows in trouble, and the count of the others, displace the later tables. */
		rows = MAX(rows, MIN((int) table[i].wanted + 1, left - 1));
		if (page->rows > 0 && left < TABLE_ROWS_MIN)
			break;
		if (page->rows == 0 || count < (size_t) (rows > 0 ? rows : 0))
			rows = (int) count;
		table[i].write(page, &span, page->rows == 0 ? count : fitting(count, rows));
		if (i < 3)
			row_end(page, &row, STYLE_PLAIN);
		left -= rows + 2;
	}
}
