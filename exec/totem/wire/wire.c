/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The layout of each long frame is written once, as a *pass* over its fields that either encodes
 * or decodes them.  A pass stays within the arrays whatever a count says, and the decoder then
 * checks the values.
 */
#include "exec/totem/wire/wire.h"

static_assert(TOTEM_HEADER_BYTES == 40, "wire_seal() writes 40 bytes");
static_assert(TOTEM_HEADER_BYTES + 48 + 6 * TOTEM_NODES_MAX + TOTEM_TAG_BYTES
    <= TOTEM_FRAME_BYTES_MIN, "a status of all nodes fits in the smallest frame");
static_assert(TOTEM_HEADER_BYTES + 64 + 9 * TOTEM_RTR_RANGES_MAX + TOTEM_TAG_BYTES
    <= TOTEM_FRAME_BYTES_MIN, "a full token fits in the smallest frame");
static_assert(TOTEM_HEADER_BYTES + 64 + 9 * WIRE_RANGES_MADE <= TOTEM_FRAME_BYTES_NARROW,
    "a token with the requests that members add passes a narrow path");
static_assert(TOTEM_HEADER_BYTES + WIRE_REPORT_BYTES_MAX <= TOTEM_FRAME_BYTES_NARROW,
    "a report passes a narrow path");

#define TYPE_AT		5u
#define CHECKSUM_AT	12u

struct pass {			/* one of the two is NULL */
	struct buf_writer *out;
	struct buf_reader *in;
};

#define FIELD(pass, type, field) ((pass).out != nullptr ? buf_put_##type((pass).out, field) \
	: (void) ((field) = buf_get_##type((pass).in)))

/* Computes the checksum of a frame as if its checksum field were zero. */
static uint32_t
frame_checksum(const uint8_t *frame, size_t len, uint16_t flags)
{
	const uint8_t *rest = frame + CHECKSUM_AT + 4;

	len -= CHECKSUM_AT + 4;
	/* Magic, version and length are compared exactly, which leaves type and flags. */
	if ((flags & WIRE_FLAG_WIDE_SUM) != 0)
		return checksum_wide(rest, len) ^ ((uint32_t) frame[TYPE_AT] << 16 | flags);
	return checksum_plain(frame, CHECKSUM_AT) ^ checksum_plain(rest, len);
}

void
wire_seal(uint8_t *frame, size_t len, const struct wire_header *header)
{
	struct buf_writer out = buf_writer(frame, TOTEM_HEADER_BYTES);
	struct buf_writer sum = buf_writer(frame + CHECKSUM_AT, 4);

	buf_put_u32(&out, WIRE_MAGIC);
	buf_put_u8(&out, header->version);
	buf_put_u8(&out, header->type);
	buf_put_u16(&out, header->flags);
	buf_put_u32(&out, header->third != 0 ? header->third : (uint32_t) len);
	buf_put_u32(&out, 0);
	buf_put_u32(&out, header->cluster);
	buf_put_u32(&out, header->sender);
	buf_put_u64(&out, header->incarnation);
	buf_put_u64(&out, header->counter);
	if (!header->sealed)
		buf_put_u32(&sum, frame_checksum(frame, len, header->flags));
}

enum totem_drop
wire_open(const uint8_t *frame, size_t len, bool sealed, struct wire_header *ret_header)
{
	struct buf_reader in = buf_reader(frame, len);
	struct wire_header header = { .sealed = sealed };
	uint32_t length, sum, hop;

	if (len < TOTEM_HEADER_BYTES)
		return TOTEM_DROP_SHORT;
	if (buf_get_u32(&in) != WIRE_MAGIC)
		return TOTEM_DROP_MAGIC;
	header.version = buf_get_u8(&in);
	if (header.version != WIRE_VERSION) {
		ret_header->version = header.version;
		return TOTEM_DROP_VERSION;
	}
	header.type = buf_get_u8(&in);
	header.flags = buf_get_u16(&in);
	length = buf_get_u32(&in);
	sum = buf_get_u32(&in);
	header.cluster = buf_get_u32(&in);
	header.sender = buf_get_u32(&in);
	header.incarnation = buf_get_u64(&in);
	header.counter = buf_get_u64(&in);
	/* The checksum and the host's authentication cover the true length. */
	hop = header.flags & (WIRE_FLAG_RELAY | WIRE_FLAG_BRIDGED);
	if (hop != 0)
		header.third = length;
	else if (length != len)
		return TOTEM_DROP_SHORT;
	if (!sealed && sum != frame_checksum(frame, len, header.flags))
		return TOTEM_DROP_CHECKSUM;
	if (header.type == 0 || header.type >= WIRE_TYPE_END)
		return TOTEM_DROP_TYPE;
	if (header.sender == 0 || header.incarnation == 0 || (hop != 0 && (length == 0
	    || hop == (WIRE_FLAG_RELAY | WIRE_FLAG_BRIDGED) || header.type == WIRE_NOTICE)))
		return TOTEM_DROP_MALFORMED;
	header.body = in.at;
	header.len = in.left;
	*ret_header = header;
	return TOTEM_ACCEPTED;
}

void
wire_ring_id_put(struct buf_writer *out, const struct totem_ring_id *id)
{
	buf_put_u32(out, id->rep);
	buf_put_u64(out, id->seq);
	buf_put_u64(out, id->nonce);
}

struct totem_ring_id
wire_ring_id_get(struct buf_reader *in)
{
	struct totem_ring_id id;

	id.rep = buf_get_u32(in);
	id.seq = buf_get_u64(in);
	id.nonce = buf_get_u64(in);
	if (id.seq > WIRE_RING_SEQ_MAX)
		in->failed = true;
	return id;
}

bool
wire_ring_id_equal(const struct totem_ring_id *a, const struct totem_ring_id *b)
{
	return a->rep == b->rep && a->seq == b->seq && a->nonce == b->nonce;
}

bool
wire_ring_id_none(const struct totem_ring_id *id)
{
	return id->rep == 0;
}

void
wire_data_head_put(struct buf_writer *out, const struct totem_ring_id *ring, uint32_t origin,
    uint32_t seq)
{
	wire_ring_id_put(out, ring);
	buf_put_u32(out, origin);
	buf_put_u32(out, seq);
}

/* Whether the chunks end exactly at the frame's end or at its padding. */
static bool
chunks_valid(const uint8_t *chunks, size_t len)
{
	struct wire_chunk chunk;
	size_t offset = 0;

	while (wire_chunk_next(chunks, len, &offset, &chunk))
		if ((chunk.flags >> WIRE_CHUNK_CLASS_SHIFT) > 2)
			return false;
	return offset == len || chunks[offset] == WIRE_CHUNK_PAD;
}

bool
wire_data_get(const uint8_t *body, size_t len, struct wire_data *data)
{
	struct buf_reader in = buf_reader(body, len);

	*data = (struct wire_data) { .ring = wire_ring_id_get(&in) };
	data->origin = buf_get_u32(&in);
	data->seq = buf_get_u32(&in);
	data->chunks = in.at;
	data->chunks_len = in.left;
	return buf_reader_ok(&in) && data->origin != 0 && data->chunks_len != 0
	    && chunks_valid(data->chunks, data->chunks_len);
}

static void
ring_id_pass(struct pass p, struct totem_ring_id *id)
{
	if (p.out != nullptr)
		wire_ring_id_put(p.out, id);
	else
		*id = wire_ring_id_get(p.in);
}

static inline void
token_pass(struct pass p, struct wire_token *token)
{
	ring_id_pass(p, &token->ring);
	FIELD(p, u32, token->token_seq);
	FIELD(p, u32, token->seq);
	FIELD(p, u32, token->aru);
	FIELD(p, u32, token->aru_owner);
	FIELD(p, u32, token->keeper);
	FIELD(p, u32, token->fcc);
	FIELD(p, u16, token->quiet);
	FIELD(p, u16, token->brake);
	FIELD(p, u8, token->flags);
	FIELD(p, u8, token->range_count);
	if ((token->flags & WIRE_TOKEN_UNPROMISED) != 0)
		FIELD(p, u8, token->unpromised);
	for (size_t i = 0; i < token->range_count && i < TOTEM_RTR_RANGES_MAX; i++) {
		FIELD(p, u32, token->range[i].first);
		FIELD(p, u32, token->range[i].count);
		FIELD(p, u8, token->range[i].hops);
	}
	if ((token->flags & WIRE_TOKEN_TERMS) == 0)
		return;
	FIELD(p, u32, token->received);
	FIELD(p, u32, token->trail);
	FIELD(p, u16, token->quota);
	FIELD(p, u8, token->ready);
}

void
wire_token_put(struct buf_writer *out, const struct wire_token *token)
{
	struct wire_token copy = *token;

	copy.flags |= token->unpromised > 0 ? WIRE_TOKEN_UNPROMISED : 0;
	token_pass((struct pass) { .out = out }, &copy);
}

bool
wire_token_get(const uint8_t *body, size_t len, struct wire_token *ret_token)
{
	struct buf_reader in = buf_reader(body, len);
	struct wire_token token = { .quota = WIRE_NO_QUOTA };

	token_pass((struct pass) { .in = &in }, &token);
	if ((token.flags & WIRE_TOKEN_UNPROMISED) != 0 && token.unpromised == 0)
		return false;
	token.flags &= (uint8_t) ~WIRE_TOKEN_UNPROMISED;
	if (!buf_done(&in) || token.range_count > TOTEM_RTR_RANGES_MAX)
		return false;
	for (size_t i = 0; i < token.range_count; i++)
		if (token.range[i].count == 0 || token.range[i].count > TOTEM_STORE_FRAMES_MAX)
			return false;
	*ret_token = token;
	return true;
}

void
wire_status_put(struct buf_writer *out, const struct wire_status *status)
{
	buf_put_u64(out, status->epoch);
	buf_put_u8(out, status->state);
	buf_put_u64(out, status->ring_seq_max);
	wire_ring_id_put(out, &status->ring);
	buf_put_u16(out, status->entry_count);
	for (size_t i = 0; i < status->entry_count; i++) {
		buf_put_u32(out, status->entry[i].node_id);
		buf_put_u8(out, status->entry[i].flags);
		buf_put_u8(out, status->entry[i].cause);
	}
}

bool
wire_status_get(const uint8_t *body, size_t len, struct wire_status *status)
{
	struct buf_reader in = buf_reader(body, len);

	*status = (struct wire_status) { .epoch = buf_get_u64(&in) };
	status->state = buf_get_u8(&in);
	status->ring_seq_max = buf_get_u64(&in);
	status->ring = wire_ring_id_get(&in);
	status->entry_count = buf_get_u16(&in);
	if (status->state >= TOTEM_STATE_COUNT || status->ring_seq_max > WIRE_RING_SEQ_MAX
	    || status->entry_count > TOTEM_NODES_MAX)
		return false;
	for (size_t i = 0; i < status->entry_count; i++) {
		status->entry[i].node_id = buf_get_u32(&in);
		status->entry[i].flags = buf_get_u8(&in);
		status->entry[i].cause = buf_get_u8(&in);
		if (status->entry[i].node_id <= (i == 0 ? 0 : status->entry[i - 1].node_id))
			return false;	/* ascending node ids, so no node comes twice */
	}
	return buf_done(&in);
}

static void
ids_pass(struct pass p, uint32_t ids[TOTEM_NODES_MAX], uint16_t *count)
{
	FIELD(p, u16, *count);
	if (p.in != nullptr && *count > TOTEM_NODES_MAX)
		p.in->failed = true;
	for (size_t i = 0; i < *count && i < TOTEM_NODES_MAX; i++)
		FIELD(p, u32, ids[i]);
}

static void
member_pass(struct pass p, struct wire_commit_member *m)
{
	FIELD(p, u32, m->node_id);
	FIELD(p, u64, m->incarnation);
	FIELD(p, u64, m->epoch);
	FIELD(p, u8, m->group);
	FIELD(p, u32, m->aru);
	FIELD(p, u32, m->high);
}

static void
commit_pass(struct pass p, struct wire_commit *commit)
{
	static const struct wire_commit_member no_member;
	uint8_t kind = (uint8_t) (commit->info | (commit->packed ? WIRE_COMMIT_PACKED : 0));

	ring_id_pass(p, &commit->ring);
	FIELD(p, u8, kind);
	commit->info = (kind & ~WIRE_COMMIT_PACKED) != 0;
	commit->packed = (kind & WIRE_COMMIT_PACKED) != 0;
	FIELD(p, u32, commit->frame_bytes);
	FIELD(p, u32, commit->seq_first);
	FIELD(p, u32, commit->window);
	FIELD(p, u16, commit->member_count);
	FIELD(p, u16, commit->group_count);
	if (commit->packed)
		FIELD(p, u64, commit->incarnations);
	for (size_t i = 0; i < commit->member_count && i < TOTEM_NODES_MAX; i++) {
		struct wire_commit_member *m = &commit->member[i];

		if (commit->packed)
			wire_packed_pass(p.out, p.in, m, i == 0 ? &no_member : m - 1);
		else
			member_pass(p, m);
	}
	for (size_t i = 0; i < commit->group_count && i < TOTEM_NODES_MAX; i++) {
		ring_id_pass(p, &commit->group[i].ring);
		FIELD(p, u32, commit->group[i].safe);
		ids_pass(p, commit->group[i].obliged, &commit->group[i].obliged_count);
	}
}

void
wire_commit_put(struct buf_writer *out, struct wire_commit *commit)
{
	commit_pass((struct pass) { .out = out }, commit);
	for (size_t i = 0; i < commit->group_count; i++)
		if (commit->group[i].vetoes == WIRE_VETOES)
			buf_put_u8(out, (uint8_t) i);
}

bool
wire_commit_get(const uint8_t *data, size_t len, struct wire_commit *commit)
{
	struct buf_reader in = buf_reader(data, len);

	memset(commit, 0, sizeof *commit);
	commit_pass((struct pass) { .in = &in }, commit);
	if (!buf_reader_ok(&in) || commit->member_count == 0
	    || commit->member_count > TOTEM_NODES_MAX || commit->group_count > TOTEM_NODES_MAX)
		return false;
	for (size_t i = 0; i < commit->member_count; i++) {
		const struct wire_commit_member *m = &commit->member[i];

		if (m->node_id <= (i == 0 ? 0 : m[-1].node_id))
			return false;
		if (commit->info && m->group != 0xff && m->group >= commit->group_count)
			return false;
	}
	if (commit->ring.rep != commit->member[0].node_id || commit->ring.seq == 0)
		return false;
	for (size_t i = 0; i < commit->group_count && in.left > 0; i++) {
		if (*in.at == i)
			commit->group[buf_get_u8(&in)].vetoes = WIRE_VETOES;
	}
	if (commit->info && (commit->frame_bytes < TOTEM_FRAME_BYTES_MIN
	    || commit->frame_bytes > TOTEM_FRAME_BYTES_MAX
	    || commit->window < TOTEM_WINDOW_MIN || commit->window > TOTEM_STORE_FRAMES_MAX))
		return false;
	return buf_done(&in);
}

static void
ack_pass(struct pass p, struct wire_ack *ack)
{
	ring_id_pass(p, &ack->ring);
	ring_id_pass(p, &ack->old);
	FIELD(p, u32, ack->aru);
	FIELD(p, u32, ack->high);
	FIELD(p, u32, ack->safe);
	FIELD(p, u32, ack->frame_bytes);
	FIELD(p, u32, ack->window);
	ids_pass(p, ack->obliged, &ack->obliged_count);
}

void
wire_ack_put(struct buf_writer *out, const struct wire_ack *ack)
{
	struct wire_ack copy = *ack;

	ack_pass((struct pass) { .out = out }, &copy);
	if (ack->vetoes != 0)
		buf_put_u8(out, ack->vetoes);
}

bool
wire_ack_get(const uint8_t *body, size_t len, struct wire_ack *ack)
{
	struct buf_reader in = buf_reader(body, len);

	memset(ack, 0, sizeof *ack);
	ack_pass((struct pass) { .in = &in }, ack);
	if (in.left > 0 && (ack->vetoes = buf_get_u8(&in)) == 0)
		return false;
	return buf_done(&in) && ack->frame_bytes >= TOTEM_FRAME_BYTES_MIN
	    && ack->window >= TOTEM_WINDOW_MIN && ack->high - ack->aru <= TOTEM_BACKLOG_FRAMES;
}

static void
cut_pass(struct pass p, struct wire_cut *cut)
{
	FIELD(p, u32, cut->seq);
	FIELD(p, u8, cut->out);
	FIELD(p, u8, cut->starter);
	FIELD(p, u8, cut->ready);
}

/* BYPASS.md shows this frame. */
static void
report_pass(struct pass p, struct wire_report *report)
{
	ring_id_pass(p, &report->ring);
	FIELD(p, u32, report->term);
	cut_pass(p, &report->last);
	FIELD(p, u8, report->kind);
	FIELD(p, u8, report->flags);
	FIELD(p, u32, report->aru);
	FIELD(p, u32, report->line);
	FIELD(p, u32, report->safe);
	FIELD(p, u32, report->number);
	FIELD(p, u32, report->promised);
	FIELD(p, u32, report->amount);
	cut_pass(p, &report->value);
	FIELD(p, u64, report->spare.word[0]);
	FIELD(p, u64, report->spare.word[1]);
	FIELD(p, u8, report->run_count);
	for (size_t i = 0; i < report->run_count && i < WIRE_RUNS_MAX; i++) {
		FIELD(p, u32, report->run[i].first);
		FIELD(p, u32, report->run[i].count);
	}
}

void
wire_report_put(struct buf_writer *out, const struct wire_report *report)
{
	struct wire_report copy = *report;

	report_pass((struct pass) { .out = out }, &copy);
}

/* Later versions may append more. */
bool
wire_report_get(const uint8_t *body, size_t len, struct wire_report *report)
{
	struct buf_reader in = buf_reader(body, len);

	memset(report, 0, sizeof *report);
	report_pass((struct pass) { .in = &in }, report);
	if (report->run_count > WIRE_RUNS_MAX || report->promised > INT32_MAX)
		return false;
	for (size_t i = 0; i < report->run_count; i++)
		if (report->run[i].count > TOTEM_STORE_FRAMES_MAX)
			return false;
	return buf_reader_ok(&in);
}

/* The last two fields are optional, and later versions may append more. */
static void
probe_pass(struct pass p, struct wire_probe *probe, size_t len)
{
	uint8_t flags = (uint8_t) (probe->released | probe->patient << 2 | probe->settled << 3
	    | probe->knows_peers << 4 | probe->had_company << 7);

	FIELD(p, u64, probe->stamp);
	FIELD(p, u64, probe->sent_ns);
	FIELD(p, u64, probe->lease_ns);
	FIELD(p, u64, probe->ring_seq);
	FIELD(p, u64, probe->version);
	FIELD(p, u64, probe->newer_version);
	FIELD(p, u16, probe->weight);
	FIELD(p, u8, flags);
	probe->released = (flags & 1) != 0;
	probe->patient = (flags & 4) != 0;
	probe->settled = (flags & 8) != 0;
	probe->knows_peers = (flags & 0x10) != 0;
	probe->had_company = (flags & 0x80) != 0;
	FIELD(p, u64, probe->list_hash);
	FIELD(p, u64, probe->wish_ns);
	if (len < WIRE_PROBE_BYTES)
		return;
	FIELD(p, u32, probe->sick_node);
	FIELD(p, u32, probe->sick_ms);
}

void
wire_probe_put(struct buf_writer *out, const struct wire_probe *probe)
{
	struct wire_probe copy = *probe;

	probe_pass((struct pass) { .out = out }, &copy,
	    probe->sick_node != 0 ? WIRE_PROBE_BYTES : WIRE_PROBE_WISH_BYTES);
}

bool
wire_probe_get(const uint8_t *body, size_t len, struct wire_probe *probe)
{
	struct buf_reader in = buf_reader(body, len);

	*probe = (struct wire_probe) {};
	probe_pass((struct pass) { .in = &in }, probe, len);
	return buf_reader_ok(&in);
}

void
wire_path_put(struct buf_writer *out, const struct wire_path *probe)
{
	buf_put_u32(out, probe->nonce);
	buf_put_u32(out, probe->round);
	buf_put_u32(out, probe->sent_us);
	buf_put_u16(out, probe->size);
	buf_put_u8(out, probe->link);
	buf_put_u8(out, (uint8_t) (probe->large | probe->paired << 1 | probe->by_group << 2));
	buf_put_u32(out, probe->to);
	buf_put_u32(out, probe->count);
}

bool
wire_path_get(const uint8_t *body, size_t len, struct wire_path *probe)
{
	struct buf_reader in = buf_reader(body, len);
	uint8_t kind;

	*probe = (struct wire_path) { .nonce = buf_get_u32(&in) };
	probe->round = buf_get_u32(&in);
	probe->sent_us = buf_get_u32(&in);
	probe->size = buf_get_u16(&in);
	probe->link = buf_get_u8(&in);
	kind = buf_get_u8(&in);
	probe->large = (kind & 1) != 0;
	probe->paired = (kind & 2) != 0;
	probe->by_group = (kind & 4) != 0;
	probe->to = buf_get_u32(&in);
	probe->count = buf_get_u32(&in);
	return buf_reader_ok(&in) && probe->link < TOTEM_LINKS_MAX;
}

void
wire_segment_put(struct buf_writer *out, const struct wire_segment *segment)
{
	wire_ring_id_put(out, &segment->ring);
	buf_put_u8(out, segment->index);
	buf_put_u8(out, segment->count);
	buf_put_bytes(out, segment->data, segment->len);
}

bool
wire_segment_get(const uint8_t *body, size_t len, struct wire_segment *segment)
{
	struct buf_reader in = buf_reader(body, len);

	*segment = (struct wire_segment) { .ring = wire_ring_id_get(&in) };
	segment->index = buf_get_u8(&in);
	segment->count = buf_get_u8(&in);
	segment->data = in.at;
	segment->len = in.left;
	return buf_reader_ok(&in) && segment->index < segment->count && segment->len != 0;
}
