/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Nothing in the file is trusted: each offset and count is checked against the bytes that are
 * there, and each record against its place.
 */
#include <byteswap.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "tools/fplay/fplay_file.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_ring.h"

#define FILE_BYTES_MAX		(UINT64_C(4) << 30)
#define RINGS_MAX		1024u
#define SITES_MAX		65535u
#define DAY_NS			(86400 * SEC_NS)
#define LOOKS			4u	/* at a file that is being written */

struct fplay_file {
	char *path;
	int fd;
	uint8_t *data;
	size_t len;
	enum fplay_origin origin;
	bool swapped;			/* another byte order */
	struct cs_record_head head;
	struct cs_record_site *site;
	size_t site_count;
	struct fplay_ring *ring;
	size_t ring_count;
	uint64_t wall_offset_ns;	/* between the two clocks, at the last event taken */
	uint64_t last_offset_ns;	/* the same, at the last event of the file */
	uint64_t missing_sites;		/* that the head promises */
	char text[FPLAY_TEXT_BYTES_MAX + 1];
};

/* For records whose site is not in the file. */
static const struct cs_record_site unknown_site = {
	.name = "unknown", .subsystem = "MAIN", .kind = CS_RECORD_KIND_EVENT, .level = 4,
	.text = "An event of an unknown kind: {a:x} {b:x} {c:x} {d:x} {e:x}",
};

static uint32_t
u32(const struct fplay_file *file, uint32_t value)
{
	return file->swapped ? bswap_32(value) : value;
}

static uint64_t
u64(const struct fplay_file *file, uint64_t value)
{
	return file->swapped ? bswap_64(value) : value;
}

/* --- reading --------------------------------------------------------------------------------- */

static int
data_read(int fd, size_t size, uint8_t **ret_data, size_t *ret_len)
{
	uint8_t *data = *ret_data == nullptr ? malloc(size + 1) : *ret_data;
	size_t len = 0;

	if (data == nullptr)
		return -ENOMEM;
	*ret_data = data;
	while (len < size) {
		ssize_t n = pread(fd, data + len, size - len, (off_t) len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -errno;
		if (n == 0)
			break;
		len += (size_t) n;
	}
	*ret_len = len;
	return 0;
}

static void
head_swap(struct fplay_file *file)
{
	struct cs_record_head *h = &file->head;
	uint32_t *const small[] = { &h->version, &h->head_bytes, &h->site_bytes, &h->ring_bytes,
	    &h->record_bytes, &h->site_count, &h->ring_count, &h->node_id, &h->pid, &h->end,
	    &h->end_value };
	uint64_t *const large[] = { &h->sites_at, &h->rings_at, &h->file_bytes, &h->start_wall_ns,
	    &h->start_monotonic_ns, &h->incarnation, &h->lost_count, &h->wall_offset_ns };

	for (size_t i = 0; i < sizeof small / sizeof small[0]; i++)
		*small[i] = u32(file, *small[i]);
	for (size_t i = 0; i < sizeof large / sizeof large[0]; i++)
		*large[i] = u64(file, *large[i]);
}

/* NULL, or what is wrong. */
static const char *
head_take(struct fplay_file *file)
{
	struct cs_record_head *h = &file->head;

	if (file->len == 0)
		return "the file is empty";
	if (file->len < sizeof *h)
		return "the file is truncated within its header";
	memcpy(h, file->data, sizeof *h);
	if (memcmp(h->magic, CS_RECORD_MAGIC, sizeof h->magic) != 0)
		return "this is not a file of the flight recorder";
	file->swapped = h->byte_order == bswap_32(CS_RECORD_ORDER);
	if (!file->swapped && h->byte_order != CS_RECORD_ORDER)
		return "the header of the file is damaged (byte order)";
	head_swap(file);
	h->release[sizeof h->release - 1] = '\0';
	h->host[sizeof h->host - 1] = '\0';
	h->instance[sizeof h->instance - 1] = '\0';
	if (h->head_bytes < sizeof *h || h->record_bytes < sizeof(struct cs_record)
	    || h->site_bytes < sizeof(struct cs_record_site)
	    || h->ring_bytes < sizeof(struct cs_record_ring))
		return "the header of the file is damaged (sizes)";
	return nullptr;
}

/* Entries of a table that the file really has. */
static size_t
table_count(const struct fplay_file *file, uint64_t at, uint32_t count, uint32_t bytes)
{
	uint64_t there = at < file->len ? (file->len - at) / bytes : 0;

	return there < count ? (size_t) there : count;
}

static int
sites_take(struct fplay_file *file)
{
	const struct cs_record_head *h = &file->head;
	uint32_t wanted = h->site_count < SITES_MAX ? h->site_count : SITES_MAX;

	free(file->site);
	file->site_count = table_count(file, h->sites_at, wanted, h->site_bytes);
	file->missing_sites = h->site_count - file->site_count;
	file->site = calloc(file->site_count + 1, sizeof *file->site);
	if (file->site == nullptr)
		return -ENOMEM;
	for (size_t i = 0; i < file->site_count; i++) {
		struct cs_record_site *site = &file->site[i];

		memcpy(site, file->data + h->sites_at + i * h->site_bytes, sizeof *site);
		site->name[sizeof site->name - 1] = '\0';
		site->subsystem[sizeof site->subsystem - 1] = '\0';
		site->text[sizeof site->text - 1] = '\0';
	}
	return 0;
}

/* Between the two clocks, as they are at the end of the file. */
static uint64_t
wall_offset_ns(const struct cs_record_head *h)
{
	return h->wall_offset_ns != 0 ? h->wall_offset_ns
	    : h->start_wall_ns - h->start_monotonic_ns;
}

/* No event can be later than tomorrow.  Another machine's clock may differ. */
static uint64_t
latest_ns(const struct cs_record_head *h)
{
	const uint64_t offset_ns = wall_offset_ns(h);
	const uint64_t now_ns = clock_read_ns(CLOCK_REALTIME) + DAY_NS;

	return now_ns < offset_ns + h->start_monotonic_ns ? UINT64_MAX : now_ns - offset_ns;
}

static int
rings_take(struct fplay_file *file)
{
	const struct cs_record_head *h = &file->head;
	size_t count = table_count(file, h->rings_at,
	    h->ring_count < RINGS_MAX ? h->ring_count : RINGS_MAX, h->ring_bytes);

	if (file->ring == nullptr) {
		file->ring = calloc(count + 1, sizeof *file->ring);
		if (file->ring == nullptr)
			return -ENOMEM;
		file->ring_count = count;
		for (size_t i = 0; i < count; i++)
			file->ring[i].before_ns = h->start_monotonic_ns;
	}
	for (size_t i = 0; i < file->ring_count && i < count; i++) {
		struct fplay_ring *ring = &file->ring[i];
		struct cs_record_ring *r = &ring->head;

		memcpy(r, file->data + h->rings_at + i * h->ring_bytes, sizeof *r);
		r->records_at = u64(file, r->records_at);
		r->record_count = u32(file, r->record_count);
		r->thread = u32(file, r->thread);
		r->doing = u64(file, r->doing);
		r->name[sizeof r->name - 1] = '\0';
		ring->latest_ns = latest_ns(h);
		ring->swapped = file->swapped;
		ring->stride = h->record_bytes;
		ring->there = table_count(file, r->records_at, r->record_count, h->record_bytes);
		ring->data = file->data + (ring->there > 0 ? r->records_at : 0);
	}
	return 0;
}

/* A living daemon may have written while the file was read.  Another look at the sequence numbers
 * shows which records changed, because a number never comes twice.  Those are read again, and what
 * still changes at the last look is left out. */
static int
changes_read(struct fplay_file *file)
{
	const bool lives = fplay_is_alive(file);
	uint8_t *again = nullptr;
	size_t len = 0;
	bool changed = true;
	int r = 0;

	for (unsigned int look = 1; r == 0 && changed && look <= LOOKS; look++) {
		r = data_read(file->fd, file->len, &again, &len);
		changed = false;
		for (size_t i = 0; r == 0 && i < file->ring_count; i++) {
			struct fplay_ring *ring = &file->ring[i];

			ring->lives = lives;
			if (ring->there > 0 && ring->head.records_at + ring->there * ring->stride
			    <= len)
				changed |= fplay_ring_compare(ring, again + ring->head.records_at,
				    look == LOOKS);
		}
	}
	free(again);
	return r;
}

static const struct cs_record_site *
site_of(const struct fplay_file *file, uint64_t site)
{
	return site > CS_RECORD_SITE_TEXT && site < file->site_count ? &file->site[site]
	    : &unknown_site;
}

/* Says the record what the wall clock shows?  A damaged record of another kind has smaller numbers
 * than the time since the machine was started. */
static bool
has_clock(const struct fplay_file *file, const struct cs_record *record)
{
	return site_of(file, record->site)->kind == CS_RECORD_KIND_CLOCK
	    && record->u.value[0] >= record->time_ns && record->u.value[1] >= record->time_ns;
}

/* The wall clock may have been set while the daemon ran, and the records from before that may be
 * overwritten.  The first record about it tells the time before, and the last one the time now.
 * Without any, the time now is right for all records. */
static void
clock_find(struct fplay_file *file)
{
	uint64_t first_ns = UINT64_MAX, last_ns = 0;

	file->wall_offset_ns = wall_offset_ns(&file->head);
	file->last_offset_ns = file->wall_offset_ns;
	for (size_t i = 0; i < file->ring_count; i++)
		for (struct fplay_ring ring = file->ring[i]; fplay_ring_look(&ring);
		    (void) fplay_ring_take(&ring, file->text, sizeof file->text)) {
			const struct cs_record *record = &ring.record;

			if (!has_clock(file, record))
				continue;
			if (record->time_ns < first_ns) {
				first_ns = record->time_ns;
				file->wall_offset_ns = record->u.value[1] - first_ns;
			}
			if (record->time_ns > last_ns) {
				last_ns = record->time_ns;
				file->last_offset_ns = record->u.value[0] - last_ns;
			}
		}
}

static int
file_load(struct fplay_file *file, const char **ret_why)
{
	struct stat st;
	int r;

	if (fstat(file->fd, &st) < 0)
		return -errno;
	if (S_ISDIR(st.st_mode))
		return -EISDIR;
	if (!S_ISREG(st.st_mode)) {
		*ret_why = "this is not a regular file";
		return -EBADMSG;
	}
	if ((uint64_t) st.st_size > FILE_BYTES_MAX)
		return -EFBIG;
	/* With 32 bits, the file and the byte that data_read() adds may exceed a size_t. */
	if (ckd_add(&(size_t) {}, st.st_size, 1))
		return -EFBIG;
	if (file->data != nullptr && (size_t) st.st_size != file->len)
		return -ESTALE;
	r = data_read(file->fd, (size_t) st.st_size, &file->data, &file->len);
	if (r < 0)
		return r;
	*ret_why = head_take(file);
	if (*ret_why != nullptr)
		return -EBADMSG;
	r = sites_take(file);
	if (r == 0)
		r = rings_take(file);
	if (r == 0 && file->head.end == CS_RECORD_RUNNING)
		r = changes_read(file);
	for (size_t i = 0; r == 0 && i < file->ring_count; i++)
		fplay_ring_begin(&file->ring[i]);
	return r;
}

int
fplay_file_open(const char *path, struct fplay_file **ret_file, const char **ret_why)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

	*ret_why = nullptr;
	return fd < 0 ? -errno : fplay_file_adopt(fd, path, ret_file, ret_why);
}

int
fplay_file_adopt(int fd, const char *path, struct fplay_file **ret_file, const char **ret_why)
{
	struct fplay_file *file = calloc(1, sizeof *file);
	int r;

	*ret_why = nullptr;
	if (file == nullptr) {
		(void) close(fd);
		return -ENOMEM;
	}
	file->path = strdup(path);
	file->fd = fd;
	r = file->path == nullptr ? -ENOMEM : file_load(file, ret_why);
	if (r < 0) {
		(void) fplay_file_close(file);
		return r;
	}
	clock_find(file);
	*ret_file = file;
	return 0;
}

int
fplay_file_renew(struct fplay_file *file)
{
	const char *why;
	struct stat ours, named;

	if (fstat(file->fd, &ours) < 0 || stat(file->path, &named) < 0)
		return -errno;
	if (ours.st_ino != named.st_ino || ours.st_dev != named.st_dev)
		return -ESTALE;
	for (size_t i = 0; i < file->ring_count; i++)
		file->ring[i].waits = true;
	return file_load(file, &why);
}

struct fplay_file *
fplay_file_close(struct fplay_file *file)
{
	if (file == nullptr)
		return nullptr;
	(void) close(file->fd);
	free(file->site);
	free(file->ring);
	free(file->data);
	free(file->path);
	free(file);
	return nullptr;
}

/* --- events ---------------------------------------------------------------------------------- */

bool
fplay_file_next(struct fplay_file *file, struct fplay_event *ret_event)
{
	struct fplay_ring *first = nullptr;
	const struct cs_record *record;

	for (size_t i = 0; i < file->ring_count; i++) {
		struct fplay_ring *ring = &file->ring[i];

		if (fplay_ring_look(ring)
		    && (first == nullptr || ring->record.time_ns < first->record.time_ns))
			first = ring;
	}
	if (first == nullptr)
		return false;
	record = &first->record;
	ret_event->file = file;
	ret_event->site = site_of(file, record->site);
	ret_event->thread = first->head.name;
	ret_event->sequence = record->sequence;
	ret_event->monotonic_ns = record->time_ns;
	ret_event->node = record->node;
	memcpy(ret_event->value, record->u.value, sizeof ret_event->value);
	if (has_clock(file, record))
		file->last_offset_ns = file->wall_offset_ns = record->u.value[0] - record->time_ns;
	ret_event->wall_ns = record->time_ns + file->wall_offset_ns;
	ret_event->last_wall_ns = record->time_ns + file->last_offset_ns;
	ret_event->text = file->text;
	ret_event->text_len = fplay_ring_take(first, file->text, sizeof file->text);
	return true;
}

int
fplay_file_scan(struct fplay_file *file, void (*take)(void *, const struct fplay_event *),
    void *argument)
{
	const struct fplay_file before = *file;
	struct fplay_event event;

	file->ring = calloc(file->ring_count + 1, sizeof *file->ring);
	if (file->ring == nullptr) {
		*file = before;
		return -ENOMEM;
	}
	memcpy(file->ring, before.ring, file->ring_count * sizeof *file->ring);
	while (fplay_file_next(file, &event))
		take(argument, &event);
	free(file->ring);
	*file = before;
	return 0;
}

uint64_t
fplay_file_last_ns(const struct fplay_file *file)
{
	uint64_t last_ns = 0;

	for (size_t i = 0; i < file->ring_count; i++)
		last_ns = MAX(last_ns, fplay_ring_last_ns(&file->ring[i]));
	return last_ns == 0 ? 0 : last_ns + file->last_offset_ns;
}

bool
fplay_file_doing(const struct fplay_file *file, size_t ring, struct fplay_event *ret_event)
{
	uint64_t doing;

	if (ring >= file->ring_count)
		return false;
	doing = file->ring[ring].head.doing;
	*ret_event = (struct fplay_event) { .file = file, .thread = file->ring[ring].head.name,
	    .site = doing == 0 ? nullptr : site_of(file, doing >> 48), .text = "",
	    .value = { doing >> 32 & 0xffff, doing & 0xffffffff } };
	return true;
}

/* --- about the file -------------------------------------------------------------------------- */

const struct cs_record_head *
fplay_file_head(const struct fplay_file *file)
{
	return &file->head;
}

const char *
fplay_file_path(const struct fplay_file *file)
{
	return file->path;
}

const void *
fplay_file_data(const struct fplay_file *file, size_t *ret_len)
{
	*ret_len = file->len;
	return file->data;
}

bool
fplay_file_is_partial(const struct fplay_file *file)
{
	return file->ring_count > 1 && file->ring[0].head.record_count == 0;
}

enum fplay_origin
fplay_file_origin(const struct fplay_file *file)
{
	return file->origin;
}

void
fplay_file_origin_set(struct fplay_file *file, enum fplay_origin origin)
{
	file->origin = origin;
}

uint64_t
fplay_file_offset_ns(const struct fplay_file *file)
{
	return file->last_offset_ns;
}

const char *
fplay_file_name(const struct fplay_file *file, const char *names, size_t names_len, uint64_t value,
    size_t *ret_len)
{
	const char *at = nullptr;

	for (size_t i = 1; i < file->site_count && at == nullptr; i++)
		if (file->site[i].kind == CS_RECORD_KIND_NAMES
		    && strlen(file->site[i].name) == names_len
		    && memcmp(file->site[i].name, names, names_len) == 0)
			at = file->site[i].text;
	for (; at != nullptr && value > 0; value--) {
		at = strchr(at, '|');
		at = at == nullptr ? nullptr : at + 1;
	}
	if (at != nullptr)
		*ret_len = strcspn(at, "|");
	return at;
}

const struct cs_record_site *
fplay_file_site(const struct fplay_file *file, size_t number)
{
	return number < file->site_count ? &file->site[number] : nullptr;
}

void
fplay_file_say(const struct fplay_file *file, FILE *to)
{
	const struct cs_record_head *h = &file->head;
	uint64_t damaged = 0, cut = 0;

	for (size_t i = 0; i < file->ring_count; i++) {
		damaged += file->ring[i].damaged + file->ring[i].damaged_end;
		cut += file->ring[i].head.record_count - file->ring[i].there;
	}
	/* Without the table of rings, only the size of the file shows what is missing. */
	if (file->ring_count < h->ring_count && file->len < h->file_bytes)
		cut = (h->file_bytes - file->len) / h->record_bytes;
	if (h->version != CS_RECORD_VERSION)
		fprintf(to, "%s: The file has format %" PRIu32 ", and this program knows format %u."
		    " Only the parts that it knows are shown.\n", file->path, h->version,
		    CS_RECORD_VERSION);
	if (file->swapped)
		fprintf(to, "%s: The file comes from a machine with another byte order.\n",
		    file->path);
	if (file->missing_sites > 0 || file->ring_count < h->ring_count || cut > 0
	    || file->len < h->file_bytes)
		fprintf(to, "%s: The file is truncated or its header is damaged: it has %zu of %"
		    PRIu64 " bytes, and up to %" PRIu64 " records are missing.\n", file->path,
		    file->len, h->file_bytes, cut);
	if (damaged > 0)
		fprintf(to, "%s: %" PRIu64 " record%s damaged and left out.\n", file->path,
		    damaged, damaged == 1 ? " is" : "s are");
	if (h->lost_count > 0)
		fprintf(to, "%s: %" PRIu64 " events of helper threads were not recorded.\n",
		    file->path, h->lost_count);
}
