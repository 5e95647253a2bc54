/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file of the flight recorder, format 1.  The daemon maps this file and writes each event into
 * it as one record of fixed size, so the file is complete even after SIGKILL.
 * docs/developers/record.md describes it for readers in other languages.
 *
 *     head     struct cs_record_head, at offset 0
 *     sites    what the records mean: struct cs_record_site[site_count], at sites_at
 *     rings    struct cs_record_ring[ring_count], at rings_at
 *     records  struct cs_record[record_count] of each ring, at its records_at
 *
 * All numbers have the byte order of the machine that wrote the file.  `byte_order` shows it.  A
 * reader takes the sizes of all structs from the head, because later versions may append members.
 *
 * The file contains no messages of programs, no values of keys, and no secrets.
 */
#ifndef COROSYNC_RECORD_H
#define COROSYNC_RECORD_H
#include <stdint.h>

#define CS_RECORD_MAGIC		"CSRECORD"	/* without the final zero */
#define CS_RECORD_VERSION	1u
#define CS_RECORD_ORDER		0x01020304u
#define CS_RECORD_NAME		"flight.record"	/* in the run directory of the daemon */
/* Earlier lives, in the state directory; %u counts from 1, which is the newest.  0 is what the
 * present life, or the last one until the next start, has put on the disk. */
#define CS_RECORD_OLD_NAME	"flight.%u.record"
/* Earlier lives that could not be stored there yet, in the run directory; %u counts from 0, the
 * oldest. */
#define CS_RECORD_WAITING_NAME	"flight.waiting.%u.record"
#define CS_RECORD_WAITING_MAX	4u

#define CS_RECORD_VALUES	5u
#define CS_RECORD_TEXT_BYTES	40u		/* in each record that continues another one */

/* One event, in 64 bytes.  The record with the sequence number n is at index n % record_count of
 * its ring.  Numbers begin at 1.  0 means that the record was never written or is being written. */
struct cs_record {
	uint64_t sequence __attribute__((aligned(8)));	/* written last */
	uint64_t time_ns;		/* monotonic clock */
	uint16_t site;			/* index into the sites; see CS_RECORD_SITE_TEXT */
	uint16_t more;			/* so many records that follow in this ring hold its text */
	uint32_t node;			/* node id that the event is about; 0: none */
	union {
		uint64_t value[CS_RECORD_VALUES];
		uint8_t text[CS_RECORD_TEXT_BYTES];	/* zeros fill the last one */
	} u;
};

/* A record of this site continues the text of an earlier one.  Its `more` counts down to 0. */
#define CS_RECORD_SITE_TEXT	0u

enum cs_record_kind {
	CS_RECORD_KIND_EVENT,
	/* The text has four parts, each ended by a zero byte: subsystem, source file, function and
	 * line.  value[0] is the level, value[1] the line number in the source. */
	CS_RECORD_KIND_LOG,
	/* No event: `text` is a list of names, separated by '|', for the numbers from 0. */
	CS_RECORD_KIND_NAMES,
	/* value[0] is the wall clock at that time, in ns since 1970.  It is valid from there on.
	 * value[1] is what the clock would show if it had not been set. */
	CS_RECORD_KIND_CLOCK,
};

/* The meaning of a record.  `text` is the sentence for people, with a field for each value in the
 * order of the values: {name:x} is hexadecimal, {name:u} decimal, {name:t} a duration in ns, and
 * {name:s} the text of the record.  {name:other} is a number whose name is in the site `other` of
 * the kind NAMES.  {node} is the member `node` of the record, and takes no value. Fields behind a
 * '|' are for programs only. */
struct cs_record_site {
	char name[24];			/* for programs; it never changes its meaning */
	char subsystem[16];
	uint8_t kind;			/* enum cs_record_kind */
	uint8_t level;			/* as in syslog: 0 to 7; 8: trace */
	uint8_t reserved[6];
	char text[464];
};

/* A thread writes only into its own ring, so there are no locks.  The main thread has several:
 * the many events of the traffic must not overwrite the few others. */
struct cs_record_ring {
	uint64_t records_at;
	uint32_t record_count;		/* a power of two */
	uint32_t thread;		/* its last thread; 0: not used yet */
	char name[24];
	/* What the thread is doing now: a site in the upper 16 bits, then value[0] in 16 bits, and
	 * value[1] in 32 bits.  0: nothing, or not known. */
	uint64_t doing __attribute__((aligned(8)));
	uint64_t reserved[2];
};

enum cs_record_end {
	CS_RECORD_RUNNING,		/* it runs, or was ended without any notice (SIGKILL) */
	CS_RECORD_STOPPED,		/* end_value: exit status */
	CS_RECORD_CRASHED,		/* end_value: signal */
};

struct cs_record_head {
	uint8_t magic[8];		/* CS_RECORD_MAGIC; written when the rest is complete */
	uint32_t byte_order;		/* CS_RECORD_ORDER */
	uint32_t version;		/* CS_RECORD_VERSION */
	uint32_t head_bytes, site_bytes, ring_bytes, record_bytes;	/* sizes of the structs */
	uint32_t site_count, ring_count;
	uint64_t sites_at, rings_at, file_bytes;
	uint64_t start_wall_ns, start_monotonic_ns;	/* both clocks when the daemon started */
	uint64_t incarnation;		/* of the node in the ring; 0: not known yet */
	uint32_t node_id;		/* 0: not known yet */
	uint32_t pid;
	uint32_t end, end_value;	/* enum cs_record_end */
	/* events of threads that found no free ring */
	uint64_t lost_count __attribute__((aligned(8)));
	char release[32], host[64], instance[40];
	uint64_t wall_offset_ns;	/* wall clock minus monotonic clock, as they are now */
};

#if defined(__STDC_VERSION__) && __STDC_VERSION__ >= 201112L
static_assert(sizeof(struct cs_record) == 64, "the format has no hidden gaps");
static_assert(sizeof(struct cs_record_site) == 512, "the format has no hidden gaps");
static_assert(sizeof(struct cs_record_ring) == 64, "the format has no hidden gaps");
static_assert(sizeof(struct cs_record_head) == 256, "the format has no hidden gaps");
#endif
#endif
