/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The link layer knows the ways to each peer.  A *path* leads to one peer over one link, in that
 * direction only.  The *route* of a peer is the set of paths that data and tokens take.  The layer
 * gets probes, their answers, reports of losses and the time.  It returns the probes to send,
 * routes, a frame size and round trips.  It sends nothing itself, and knows neither ring nor token.
 *
 *   P1  Membership does not depend on a route: all other frames travel over all links.
 *   P2  A path fails only by comparison with another one to the same peer.  So once a path has
 *       answered, at least one is usable, and the pause of a peer changes nothing.
 *   P3  A new frame has a size that all usable paths to all members have confirmed, or the
 *       smallest one.
 *   P4  All links to a peer fail only by comparison with a path through a third node (bridge.c).
 */
#ifndef LINK_LINK_H
#define LINK_LINK_H
#include <stddef.h>

#include "exec/link/types.h"

#define PATH_COPIES	8u
#define ANSWER_POINTS		3u	/* that an answer removes */
#define ANSWERS_GAP_POINTS 12u	/* for one outage at most */
#define ANSWERS_KEPT	64u
#define LAST_ASKED	0xffu	/* the questions that show whether a loss goes on */

struct wire_path {		/* the answer repeats the probe, without its padding */
	uint32_t nonce, round, sent_us;
	uint16_t size;		/* of the packet of this round's large probe; 0: it has none */
	uint8_t link;
	bool large;
	bool paired, by_group;	/* the round has a probe by multicast, too; this is that one */
	uint32_t to;		/* the node that shall answer */
	union {
		uint32_t count;	/* answer: the rounds whose probes have arrived over this link */
		uint32_t via;	/* bridge.c: the node that passes the probe on, or 0 */
	};
};

/* Sizes are those of IP packets. */
struct path_size {
	uint32_t good;		/* the largest one that was confirmed; 0: none */
	uint32_t bad;		/* the smallest one that has failed; 0: none */
	uint32_t answered;	/* the last round whose large probe was answered */
	uint32_t misses;	/* rounds in a row in which only the small probe was */
	bool doubted;		/* the search waits until `good` is confirmed again */
	uint32_t told;		/* `bad` at the last notice; 0: the link was the limit */
	uint64_t raise_ns;	/* `bad` is not tried again sooner */
};

struct path {
	uint32_t answered;	/* the last round that it answered; 0: none */
	uint32_t misses;	/* later rounds that another path answered, */
	uint64_t missed_ns;	/* from this time on */
	uint64_t round_trip_ns;
	uint64_t sound_ns;	/* it has lost no probe since then */
	uint64_t failed_ns;
	uint64_t hold_ns;	/* it must be sound for so long to be used again */
	uint32_t owed;		/* a round that another path has answered first; 0: none */
	uint64_t owed_ns, late_until_ns;
	bool is_late;		/* it has lately answered long after another path */
	bool counts;		/* `lost` is valid */
	uint32_t lost;		/* rounds whose probe did not arrive, from any beginning */
	uint32_t batch_from;	/* the round with which the present measurement began; 0: none */
	int32_t batch_lost;
	int32_t batch_outage;		/* the most probes that all links lost in a row */
	bool is_loss_outage;		/* an outage explains shown.loss_permille */
	bool told_down;
	bool counted_down;	/* in `shown`, also for a bridge */
	struct path_size size;
	struct totem_path shown;
};

/* The peer's probes that came over one link, directly and by multicast. */
struct path_arrivals {
	uint32_t count[2], round[2];
};

/* the distance of a node outside our ring, or from the time before it came in */
struct distance {
	uint64_t round_trip_ns;	/* the shorter of the last two round trips; 0: not known */
	uint64_t latest_ns, answered_ns;
	uint64_t late_at_ns;	/* when the first late answer in a row came; 0: none */
	/* times of the last probe, and of the first one in this series */
	uint64_t asked_ns, asked_since_ns;
};

struct bridge {			/* the path through a third node; an id or time of 0 is none */
	uint32_t via;		/* that node gets copies of tokens and control frames */
	uint32_t misses;	/* rounds that the links owe; while there are any, also of data */
	uint32_t told;		/* that node, once the links count as dead */
	uint32_t bytes;		/* the largest frame for both hops */
	uint32_t hint, turn;	/* whom a search tries next */
	uint32_t round, direct_round, via_round;	/* the last one begun, and answered */
	uint32_t silent, sound;	/* rounds in a row without any answer, and with one of the links */
	uint64_t round_ns, missed_ns, content_ns;
	uint64_t doubt_ns, next_ns;	/* a round is due; any answer cancels the first */
	uint64_t trusted_ns;	/* no search begins sooner */
	uint64_t copies_until_ns;	/* the peer's frames may come twice */
};

enum grade {			/* what the answers of a peer show; the first three are *sound* */
	GRADE_PROMPT,
	GRADE_SLOW,		/* it answers everything, but late */
	GRADE_SHAKY,		/* it keeps losing some answers */
	GRADE_SILENT,		/* it has stopped answering */
	GRADE_LOSSY		/* it loses most answers */
};

struct answers {		/* of one peer; a set of questions has the last one in bit 0 */
	uint32_t count, sent_us[ANSWERS_KEPT];
	uint64_t missed;	/* the set of those without an answer */
	uint64_t owed_ns;	/* the first question since the last answer; 0: none */
	uint64_t heard_ns, delay_ns;	/* when that answer came, and how long it took */
	/* The rest is about the probes of the detector, which have numbers. */
	uint64_t asked, answered, points;
	bool is_lossy;
	uint64_t gap_ns;	/* the last answer after a loss */
	uint64_t gap_share, weight;	/* such answers of 1,000, and over how many that is taken */
	uint64_t sound_ns, unsound_count;	/* the last answer without points; later ones */
	uint64_t cost_ns;	/* for how long the peer has held up the caller since then */
	uint64_t trip_ns, trip_until_ns;	/* of the last answer, and how long that counts */
	uint64_t steady_ns;	/* the part of that round trip which no pause explains */
	uint64_t peak_ns;	/* the longest such part lately */
	uint64_t burst_ns, burst_before_ns;	/* when the last two groups of answers began */
};

/* A prober waits while the debt is above the price of asking all members so many times. */
enum budget_rank { RANK_ROUTINE = 3, RANK_HEALTH = 4, RANK_DOUBT = 6, RANK_POLL = 8 };

struct paths {			/* to one peer */
	uint32_t node_id;
	struct path link[TOTEM_LINKS_MAX];
	struct path_arrivals arrived[TOTEM_LINKS_MAX];
	uint32_t nonce;
	uint32_t round, answered;	/* the last one that was begun, and that was answered */
	uint64_t round_ns;
	bool doubted, doubts_size;
	uint8_t usable, lossy, closed, route;	/* sets of links */
	uint64_t copy[PATH_COPIES];	/* the counters of its last control frames */
	struct totem_round_trips round_trips;
	struct answers answers;
	struct distance distance;
	struct bridge bridge;
};

enum path_urge { URGE_CALM, URGE_WATCH, URGE_DOUBT, URGE_COUNT };

struct routing {
	/* The caller keeps these up to date. */
	uint64_t now_ns, heartbeat_ns, silence_ns;
	uint32_t doublings;		/* of all intervals and waits, in an overload */
	uint32_t frame_bytes_max;
	struct paths *member[TOTEM_NODES_MAX];	/* the peers that are probed and get data */
	size_t member_count, first;	/* Each node begins its rounds with another one. */
	/* The rest belongs to this layer. */
	struct totem_links links;
	uint8_t open;			/* links */
	const struct answers *last;	/* of the peer that has answered last */
	uint64_t other_ns, common_ns;	/* the delay of the one before it, and that of all */
	uint64_t paid_ns;		/* the budget has paid for all probes by then */
	uint64_t gate_ns[URGE_COUNT];	/* no round of that kind begins sooner */
	uint8_t route[TOTEM_NODES_MAX];	/* for each of `member` */
	bool routes_differ;
	uint64_t search_gate_ns;	/* no search for a bridge goes on sooner */
	uint32_t last_via;		/* the last bridge that has answered */
};

struct path_round {			/* the probes for one member */
	uint8_t links;
	/* The sizes of the large probes; 0: none.  Only the loss of the first one counts. */
	uint32_t tested[TOTEM_LINKS_MAX], raised[TOTEM_LINKS_MAX];
	struct wire_path probe;
};

enum path_change { PATH_DOWN, PATH_UP, PATH_LOSSY, PATH_SOUND, PATH_BLOCKED, PATH_MTU };

struct path_news {		/* what a probe or an answer has shown */
	bool doubts;		/* a round is due at once */
	bool heard;		/* the next round may be due at another time */
	bool paths_changed, size_changed;	/* the routes must be chosen again */
	size_t count;
	struct path_notice {
		enum path_change change;
		uint32_t link, value;
	} notice[TOTEM_LINKS_MAX + 2];
};

static inline bool
links_has(uint8_t links, uint32_t link)
{
	return (links >> link & 1) != 0;
}

static inline uint64_t
links_count(uint8_t links)
{
	return (uint64_t) __builtin_popcount(links);
}

static inline bool
links_are_several(uint8_t links)
{
	return (links & (links - 1)) != 0;
}

/* answers.c */
void answers_score(const struct routing *r, struct answers *a, uint64_t number, uint64_t sent_ns);
void answers_distrust(struct answers *a);	/* the peer is lossy until it proves otherwise */
/* Losses before `since_ns` make no peer shaky.  `is_overdue`: a sound answer should have come. */
enum grade answers_grade(const struct answers *a, uint64_t since_ns, bool is_overdue);
/* Whether so many of the kept questions were lost, and not just in a few outages. */
bool answers_lack(const struct answers *a, uint32_t count);
bool answers_are_mostly_lost(const struct answers *a);
bool answers_delay_is_new(const struct answers *a);
bool answers_are_queued(const struct routing *r, const struct answers *a);
bool answers_are_few(const struct answers *a);
bool answers_stand_out(const struct answers *a, const struct answers *beside, enum grade grade);
bool answers_are_worse(const struct answers *a, const struct answers *than);
bool answers_are_scarce(const struct answers *a);
bool answers_were_slow(const struct answers *a);
bool answer_was_prompt(const struct answers *a);	/* the last one */
bool answers_stay_lossy(const struct routing *r, const struct answers *a);
bool answers_lose_alone(const struct routing *r, const struct answers *a, bool is_urgent);
void answers_ask(const struct routing *r, struct answers *a);
void answers_take(struct routing *r, struct answers *a, uint32_t sent_us);
uint64_t answers_since(const struct answers *a, uint64_t from_ns);	/* a set of questions */
uint32_t answers_lost(const struct answers *a, uint64_t which);
uint64_t budget_sweep_ns(const struct routing *r);	/* the price of asking all members */
uint64_t budget_wait_ns(const struct routing *r, uint64_t least_ns);	/* before a doubt */
uint64_t budget_due_ns(const struct routing *r, enum budget_rank rank);
void budget_spend(struct routing *r, uint8_t links, enum budget_rank rank);	/* for one probe */

/* round.c */
/* Returns the member that has waited longest for a round that is due, or NULL.  `*ret_timer_ns`
 * says when to ask again. */
struct paths *round_next(const struct routing *r, enum path_urge *ret_urge, uint64_t *ret_timer_ns);
struct path_round path_round_begin(struct routing *r, struct paths *paths, enum path_urge urge);
/* A frame was lost.  Returns whether a round is due at once. */
bool paths_doubt(const struct routing *r, struct paths *paths, bool of_size);

/* path.c */
void paths_begin(struct paths *paths);		/* the peer is a new member */
void paths_restart(const struct routing *r, struct paths *paths);	/* a new incarnation */
/* Turns the probe into its answer.  Returns false if it gets none. */
bool paths_on_probe(const struct routing *r, struct paths *paths, struct wire_path *probe,
    struct path_news *news);
void paths_on_answer(struct routing *r, struct paths *paths, const struct wire_path *answer,
    struct path_news *news);
/* Whether the frame with this counter has come over another link. */
bool path_is_copy(const struct routing *r, struct paths *paths, uint64_t counter);
struct totem_path path_show(const struct routing *r, const struct paths *paths, uint32_t link);
void paths_count(const struct routing *r, struct paths *paths);	/* their changes of state */
void paths_forget(struct paths *paths, uint8_t links);	/* these were closed */

/* route.c */
uint8_t route_usable(const struct routing *r, const struct paths *paths);
/* Whether a path of the route has lately missed a probe, so that repetitions take all links. */
bool route_is_shaky(const struct paths *paths);
/* The largest frame for that peer that is known to pass, or that is not known to fail. */
uint32_t route_frame_bytes(const struct routing *r, const struct paths *paths, bool confirmed);
void routes_choose(struct routing *r, uint64_t turn);	/* `turn` counts for round robin */
/* Returns the links that were closed. */
uint8_t routes_links_take(struct routing *r, const struct totem_links *links);

/* bridge.c */
/* A search begins unless the peer answers within a round trip and `patience_ns`. */
void bridge_doubt(const struct routing *r, struct paths *paths, uint64_t patience_ns);
void bridge_content(const struct routing *r, struct paths *paths);	/* it has answered */
/* A frame of the peer has come through that node. */
void bridge_offer(const struct routing *r, struct paths *paths, uint32_t via, bool is_probe);
uint64_t bridge_due_ns(const struct routing *r, const struct bridge *bridge);
struct wire_path bridge_round_begin(struct routing *r, struct paths *paths, bool is_member,
    size_t node_count);
void bridge_on_answer(struct routing *r, struct paths *paths, const struct wire_path *answer);
bool bridge_is_alone(const struct bridge *bridge);	/* data takes no link to the peer */

/* size.c */
void size_doubt(const struct routing *r, struct paths *paths);	/* one frame is lost many times */

/* trip.c */
uint64_t trip_estimate_ns(const struct routing *r, const struct paths *paths);
uint64_t trip_longest_ns(const struct routing *r);	/* of the members' last answers */
void trip_count(const struct routing *r, struct totem_round_trips *trips, uint64_t round_trip_ns);
/* Returns whether the caller must send a probe now. */
bool distance_ask(const struct routing *r, struct distance *distance);
/* Returns whether the answer counts as a measurement. */
bool distance_answer(const struct routing *r, struct distance *distance, uint64_t sent_ns);
/* false: the answer is still to come */
bool distance_known(const struct routing *r, const struct distance *distance);
bool distance_is_far(const struct routing *r, const struct distance *distance);
#endif
