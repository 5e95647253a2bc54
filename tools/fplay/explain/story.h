/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the incidents in the records of a cluster, for --explain and for the timeline:
 *
 *	read.c		turns the events of each file into facts, with old.c
 *	lasting.c	begins and ends the facts that last
 *	clock.c		puts the facts of all nodes on one time axis
 *	strangers.c	drops the runs of the cluster that a package has started
 *	runs.c		finds how each run ended, and the gaps between the records
 *	evidence.c	begins incidents with what a daemon knows itself
 *	halt.c		finds the pauses in which a clock stood still
 *	judge.c		decides which stops of delivery belong to them
 *	cause.c		decides between the faults of the network
 *	sick.c		makes one incident of all that a sick member has caused
 *	effects.c	gives the losses of quorum and the fences to their incidents
 *	witness.c	adds the faults of a witness, and what became of each half
 *	power.c		finds the nodes that have lost power together
 *	planned.c	finds the removals and reboots
 *	rules.c		adds the recorded rules of exclusions and refusals
 *	words.c		makes the sentences, with say.c, ends.c, absence.c and the *_words.c
 *	summary.c	makes JSON, and the lines behind the paragraphs
 */
#ifndef TOOLS_FPLAY_STORY_H
#define TOOLS_FPLAY_STORY_H
#include <corosync/util/units.h>

#include "tools/fplay/fplay_merge.h"
#include "tools/fplay/fplay_print.h"

#define STORY_NODES_MAX		256u
#define STORY_NOBODY		STORY_NODES_MAX
#define STORY_TEXT_BYTES	16384u
#define MS			((int64_t) MS_NS)

/* Nodes are places in story->node. */
struct nodes {
	uint64_t bits[STORY_NODES_MAX / 64];
};

#define NODES_EACH(node, set) \
	for (unsigned int node = 0; node < STORY_NODES_MAX; node++) if (nodes_has(set, node))

enum fact_kind {
	FACT_RING,		/* value: its number; peer: its representative */
	FACT_STALL,		/* delivery stopped, or would have without a bypass */
	FACT_APART,		/* the former member `peer` was not heard */
	FACT_LAST_HEARD, FACT_HEARD_AGAIN,	/* the former member `peer` was heard at `from` */
	FACT_PAUSE,		/* value: its least length, which identifies it */
	FACT_QUORUM,
	FACT_NO_QUORUM,		/* detail: it was lost; value: votes << 32 | needed votes */
	FACT_WITNESS,		/* value and detail: the numbers of its event; change: `after` */
	FACT_ADDRESS,		/* the node lost `address`; detail: it has no other link */
	FACT_EXCLUDED, FACT_REFUSED,	/* the node has applied `rule` to `peer` */
	FACT_REMOVED,		/* `peer` was removed from the node list */
	FACT_UPTIME,		/* value: for how long the daemon of `peer` has run */
	/* These may last, and are about the path between the node and `peer`. */
	FACT_KEY,		/* value: 0 another key, 1 another cipher, 2 no encryption */
	FACT_LINK, FACT_UNHEARD,
	FACT_BRIDGED,		/* value: the node that passes the frames on */
	FACT_SICK,		/* value: 2 if a third node finds that too */
	FACT_SIZE,		/* value: bytes that pass; detail: not even these do */
	FACT_LOSSY,		/* value: permille */
	FACT_LOSING,
	FACT_SLOW,		/* value: the process; detail: it was disconnected */
};

/* From WITNESS_HANGS on, they are faults of the storage. */
enum witness_event { WITNESS_NONE, WITNESS_HALF, WITNESS_WON, WITNESS_NO_HEIR, WITNESS_GAVE_UP,
	WITNESS_DROPPED, WITNESS_WORKS, WITNESS_HANGS, WITNESS_FAILS, WITNESS_INVALID,
	WITNESS_RESTORED };

/* A change holds the events that a node saw between two deliveries. */
struct change {
	struct nodes before, after;	/* the members */
	struct nodes gone, joined;
	struct nodes silent;		/* they were not heard */
	struct nodes accused;		/* this node gave them up, because no answer came */
	struct nodes left, closed, restarted, unreceived;	/* other reasons for that */
	struct nodes lossy;		/* these accused ones had lost most probes */
	struct nodes held_up;		/* and these were slow, or relapsed, until their deadline */
	struct nodes lacking, late_disk;	/* by the recorded rules */
	struct nodes bypassed;
	int64_t spared;			/* for so long delivery went on without them */
	int64_t ring_at;		/* when the first member was gone */
	bool new_ring, oversized, by_command, at_least;
	bool unfinished;		/* the record ends in it */
};

struct rule {			/* as in the events `excluded` and `refused` */
	char name[24];
	unsigned int observer;
	int64_t lasted, limit, round_trip;
	uint64_t loss_percent, version;
};

struct fact {
	enum fact_kind kind;
	struct life *life;
	int64_t from, to;
	int64_t own;			/* when it was recorded, by the clock of its life */
	bool open;			/* it lasts until the end of the record */
	bool cut_short;			/* its link was closed, or its peer left for good */
	bool recovered;			/* a measurement has found the end of this loss */
	bool resumed;			/* it was measured before its peer rejoined */
	bool detail;
	unsigned int peer, link;
	unsigned int reason;		/* of a pause, as in the list pause_reason; 0: unknown */
	enum witness_event witness;
	uint64_t value;
	char address[48];
	struct rule rule;
	struct change *change;		/* FACT_STALL; FACT_RING: `after` and `joined` */
	struct incident *incident;	/* the first one that explains it */
};

/* ENDING_LOST: the daemon has ended, but only its history on disk is left. */
enum ending { ENDING_UNKNOWN, ENDING_NONE, ENDING_STOP, ENDING_CRASH, ENDING_KILL, ENDING_LOST };

/* One daemon from its start to its end, which is one file. */
struct life {
	const struct fplay_file *file;
	unsigned int node;
	enum ending ending;
	bool whole;			/* its start is not overwritten */
	bool sums;			/* its version records pauses, stops and silences */
	bool placed, aligned;		/* on the time axis; by a ring that it shares */
	bool partial;			/* it is the history on disk, and has no end */
	bool untold;			/* it is lost, and no other node can tell its end */
	bool saves;			/* its version writes such a history */
	bool skips;			/* runs between this one and `next` have no record */
	bool is_stranger;		/* it belongs to another cluster */
	bool watchdog;			/* that of the service manager ended it */
	int64_t from, to;		/* the time for which it has evidence */
	int64_t start, end;		/* `end` is after `to` if others have noticed the end */
	int64_t stopped_at;		/* when it began to leave, by its own clock; 0: never */
	int64_t ran;			/* its last sign of life before the end */
	const struct life *next;	/* of its node */
	uint64_t previous;		/* the start_wall_ns of the run before it; 0: not known */
	int64_t offset;			/* from its monotonic clock to the axis, without anchors */
	size_t first, count;		/* of its facts, until they are sorted */
	struct anchor { int64_t at, offset; } *anchor;
	size_t anchor_count;
	char stopped_by[96], result[32];	/* the second is from the service manager */
	char boot[40];			/* the kernel's boot id; "": not recorded */
	const struct incident *outage;	/* if it is untold */
	struct fact hang;		/* a pause that has not ended */
};

enum cause { CAUSE_UNDECIDED, CAUSE_START, CAUSE_STOP, CAUSE_CRASH, CAUSE_PAUSE, CAUSE_PARTITION,
	CAUSE_ONE_WAY, CAUSE_LOSS, CAUSE_SIZE, CAUSE_KEY, CAUSE_SLOW, CAUSE_LINK, CAUSE_COMMAND,
	CAUSE_SICK, CAUSE_SILENCE, CAUSE_GAP, CAUSE_QUORUM, CAUSE_FENCE, CAUSE_WITNESS,
	CAUSE_FRAMES, CAUSE_DISK, CAUSE_REFUSED };

/* The occasion of a stop, a command or a gap. */
enum occasion { OCCASION_NONE, OCCASION_REMOVAL, OCCASION_REBOOT, OCCASION_POWER };

struct incident {
	enum cause cause;
	enum occasion occasion;
	int64_t from, to;
	bool open;			/* it has not ended in the records */
	bool cut_short;			/* it may have lasted longer than the records show */
	int64_t gap_at;			/* from here on, a gap hides the return; 0: none */
	struct nodes nodes;		/* that it is about */
	struct nodes senders, receivers;	/* of the packets that did not arrive */
	const struct life *life;	/* that ended */
	const struct fact *fact;	/* the main evidence */
	struct fact halt;		/* a pause that its node could not measure */
	struct nodes observers, gone;	/* the first went on without the second */
	struct nodes suspects;		/* silent or gone, and no record explains that */
	struct nodes unheard;		/* silent during the stops of another incident */
	bool unreachable;		/* all `nodes` are silent and gone, and have no record */
	bool inferred;			/* its cause has no record of its own */
	bool silence;			/* a suspect was not heard */
	bool parted;			/* a sick member has left in another incident meanwhile */
	bool blamed;			/* the others gave up `nodes` for lost or late answers */
	bool unaware;			/* `nodes` were silent, but have noticed nothing */
	bool by_fence;			/* its node fell silent after it was fenced */
	bool maybe_fence;		/* a fence ended later, and its beginning is not known */
	bool told;			/* the others learned that the process was gone */
	int64_t excluded_at, settled_at, back_at;	/* 0: never */
	int64_t removed_at;		/* its absent nodes left the node list; 0: never */
	int64_t stopped;		/* the longest of its stalls */
	bool at_least;
	struct incident *next;
};

struct story {		/* begins with zeros */
	struct story_node { uint32_t id; } node[STORY_NODES_MAX];
	unsigned int node_count;
	struct story_name {
		const struct life *life;	/* that has recorded it */
		uint64_t monotonic_ns;
		unsigned int node;
		char text[72];
	} *name;
	size_t name_count;
	struct life *life;
	size_t life_count;
	struct fact *fact;
	size_t fact_count, fact_room;
	struct story_fence {
		const struct fplay_fence *told;
		unsigned int node;	/* that was fenced */
		int64_t at, ordered_at;	/* the second is 0 if it is not known */
		const struct incident *incident;	/* NULL: a request, or told already */
	} *fence;
	size_t fence_count;
	struct incident *incidents;	/* in the order of their beginnings */
	int64_t end;
	bool failed;			/* for want of memory */
};

/* Leaves the events of the files for another reader.  0 or -ENOMEM. */
int story_make(struct story *story, const struct fplay_merge *merge);
void story_done(struct story *story);
/* The time of an event of this file on the common axis, in ns since 1970. */
uint64_t story_time(const struct story *story, size_t file, uint64_t monotonic_ns);
/* The name that the node had at that time, or "". */
const char *story_name(const struct story *story, unsigned int node, int64_t at);
unsigned int story_node_named(const struct story *story, const char *name, int64_t at);
/* What became of a node between the end of a run and its next record. */
struct story_downtime {
	enum cause cause;		/* CAUSE_STOP, CAUSE_CRASH, CAUSE_SILENCE, or CAUSE_GAP */
	bool fenced;
	int64_t from, to;
};
/* False: the daemon still runs. */
bool story_downtime(const struct story *story, const struct life *life,
    struct story_downtime *ret_downtime);
/* Is it a pause or an unexplained stall that excluded nobody, and hardly stopped delivery? */
bool story_is_harmless(const struct story *story, const struct incident *one);
/* Sums up such incidents of one cause, and makes one line of them. */
struct story_pauses {		/* begins with zeros */
	uint64_t count;
	struct nodes nodes;
	uint32_t reasons;
	const struct incident *longest;
};
void story_pauses_add(const struct story *story, const struct incident *one,
    struct story_pauses *pauses);
void story_pauses_text(const struct story *story, const struct story_pauses *pauses,
    struct fplay_out *out);
/* The heading and the paragraph, without control characters. */
void story_title(const struct story *story, const struct incident *one, struct fplay_out *out);
void story_text(const struct story *story, const struct incident *one, struct fplay_out *out);
json_object *story_json(const struct story *story, const struct incident *one);
/* Lines about records that are missing, and about clocks that differ. */
void story_remarks(const struct story *story, struct fplay_out *out);

static inline bool
nodes_has(const struct nodes *set, unsigned int node)
{
	return node < STORY_NODES_MAX && (set->bits[node / 64] >> node % 64 & 1) != 0;
}

static inline void
nodes_add(struct nodes *set, unsigned int node)
{
	if (node < STORY_NODES_MAX)
		set->bits[node / 64] |= UINT64_C(1) << node % 64;
}

static inline struct nodes
nodes_or(struct nodes a, struct nodes b)
{
	for (size_t i = 0; i < STORY_NODES_MAX / 64; i++)
		a.bits[i] |= b.bits[i];
	return a;
}

static inline struct nodes
nodes_without(struct nodes a, struct nodes b)
{
	for (size_t i = 0; i < STORY_NODES_MAX / 64; i++)
		a.bits[i] &= ~b.bits[i];
	return a;
}

static inline struct nodes
nodes_and(struct nodes a, struct nodes b)
{
	return nodes_without(a, nodes_without(a, b));
}

static inline unsigned int
nodes_count(struct nodes set)
{
	int count = 0;

	for (size_t i = 0; i < STORY_NODES_MAX / 64; i++)
		count += __builtin_popcountll(set.bits[i]);
	return (unsigned int) count;
}

static inline bool
nodes_meet(struct nodes a, struct nodes b)
{
	return nodes_count(nodes_and(a, b)) > 0;
}

static inline bool
nodes_within(struct nodes a, struct nodes b)
{
	return nodes_count(nodes_without(a, b)) == 0;
}

static inline struct nodes
nodes_of(unsigned int node)
{
	struct nodes set = { {} };

	nodes_add(&set, node);
	return set;
}

static inline int64_t
earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static inline int64_t
later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* For how long a fact lasts between these times; negative: by how much it misses them. */
static inline int64_t
overlap(const struct fact *fact, int64_t from, int64_t to)
{
	return earlier(fact->to, to) - later(fact->from, from);
}
#endif
