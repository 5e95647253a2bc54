/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "tools/top/top.h"

#define SENT		"direction=\"sent\""
#define RECEIVED	"direction=\"received\""

/* Rows of one metric follow each other. */
const struct count_info count_info[COUNT_COUNT] = {
	[COUNT_SENT] = { "stats.srp.message_tx", "messages_total", SENT, 0,
	    "Cluster messages that this node sent or received." },
	[COUNT_DELIVERED] = { "stats.srp.message_rx", "messages_total", RECEIVED, 0, nullptr },
	[COUNT_FRAMES_SENT] = { "stats.srp.mcast_tx", "frames_total", SENT, 0,
	    "Data packets of the ring protocol." },
	[COUNT_FRAMES_RECEIVED] = { "stats.srp.mcast_rx_others", "frames_total", RECEIVED, 0,
	    nullptr },
	[COUNT_REPEATED_OWN] = { "stats.srp.mcast_retx_own", "frames_repeated_total",
	    "cause=\"own\"", 0, "Data packets that this node retransmitted: its own, those of "
	    "other nodes, and those of the previous membership." },
	[COUNT_REPEATED_OTHERS] = { "stats.srp.mcast_retx_others", "frames_repeated_total",
	    "cause=\"others\"", 0, nullptr },
	[COUNT_REPEATED_RECOVERY] = { "stats.srp.mcast_retx_recovery", "frames_repeated_total",
	    "cause=\"recovery\"", 0, nullptr },
	[COUNT_LACKED] = { "stats.srp.mcast_requests", "frames_requested_total", nullptr, 0,
	    "Retransmission requests of this node for lost data packets." },
	[COUNT_IGNORED] = { "stats.srp.rx_msg_dropped", "frames_ignored_total", nullptr, 0,
	    "Received packets that were dropped, such as duplicate, outdated or malformed ones." },
	[COUNT_TOKENS_SENT] = { "stats.srp.orf_token_tx", "tokens_total", SENT, 0, "Tokens that "
	    "this node sent or received." },
	[COUNT_TOKENS_RECEIVED] = { "stats.srp.orf_token_rx", "tokens_total", RECEIVED, 0,
	    nullptr },
	[COUNT_TOKENS_TIMEOUT] = { "stats.srp.orf_token_retx_timeout", "tokens_repeated_total",
	    "cause=\"timeout\"", 0, "Token retransmissions: after a timeout, or because the "
	    "preceding node retransmitted its token." },
	[COUNT_TOKENS_ANSWER] = { "stats.srp.orf_token_retx_answer", "tokens_repeated_total",
	    "cause=\"answer\"", 0, nullptr },
	[COUNT_TOKENS_LOST] = { "stats.srp.operational_token_lost", "tokens_lost_total", nullptr, 0,
	    "Memberships that ended because a member failed or the token was lost." },
	[COUNT_RINGS] = { "stats.srp.operational_entered", "rings_total", nullptr, 0,
	    "Memberships that were formed." },
	[COUNT_UNPLANNED_RINGS] = { "stats.srp.unplanned_rings", "unplanned_rings_total", nullptr,
	    0, "Membership changes that a failure caused.  Clean stops and starts do not count." },
	[COUNT_EXCLUSIONS] = { "stats.srp.unplanned_exclusions", "unplanned_exclusions_total",
	    nullptr, 0, "Members that this node lost without a clean stop, for example by a crash, "
	    "a network outage or fencing." },
	[COUNT_GATHERINGS] = { "stats.srp.gather_entered", "gatherings_total", nullptr, 0,
	    "Attempts to form a membership." },
	[COUNT_VOTES] = { "stats.srp.bypass_votes", "bypass_votes_total", nullptr, 0,
	    "Votes on whether the token skips an unresponsive member." },
	[COUNT_LIMIT_NOT] = { "stats.srp.window_limited_not", "window_limited_total",
	    "by=\"nothing\"", 0, "Token visits, labelled with the limit on the data packets that "
	    "this node could send." },
	[COUNT_LIMIT_RING] = { "stats.srp.window_limited_ring", "window_limited_total",
	    "by=\"ring window\"", 0, nullptr },
	[COUNT_LIMIT_OWN] = { "stats.srp.window_limited_own", "window_limited_total",
	    "by=\"own window\"", 0, nullptr },
	[COUNT_LIMIT_VISIT] = { "stats.srp.window_limited_visit", "window_limited_total",
	    "by=\"visit\"", 0, nullptr },
	[COUNT_LIMIT_NODE] = { "stats.srp.window_limited_node", "window_limited_total",
	    "by=\"slow node\"", 0, nullptr },
	[COUNT_LIMIT_CLIENTS] = { "stats.srp.window_limited_clients", "window_limited_total",
	    "by=\"slow clients\"", 0, nullptr },
	[COUNT_BYTES_SENT] = { "stats.net.tx_bytes", "network_bytes_total", SENT, 0,
	    "Bytes of the cluster's network packets." },
	[COUNT_BYTES_RECEIVED] = { "stats.net.rx_bytes", "network_bytes_total", RECEIVED, 0,
	    nullptr },
	[COUNT_NO_ROOM_RECEIVED] = { "stats.net.rx_overflow", "datagrams_lost_total",
	    "cause=\"receive buffer\"", 0, "Datagrams that this system dropped: its buffers were "
	    "full, or they could not be sent." },
	[COUNT_NO_ROOM_SENT] = { "stats.net.tx_dropped", "datagrams_lost_total",
	    "cause=\"send buffer\"", 0, nullptr },
	[COUNT_SEND_ERRORS] = { "stats.net.tx_errors", "datagrams_lost_total", "cause=\"error\"", 0,
	    nullptr },
	[COUNT_ROTATION] = { "stats.srp.token_rotation_us", "token_rotation_seconds", nullptr,
	    1000000, "Time of one rotation of the token." },
	[COUNT_TOKEN_AGE] = { "stats.srp.time_since_token_last_received", "token_age_seconds",
	    nullptr, 1000, "Time since the token was last received.  It grows while the ring is "
	    "idle." },
	[COUNT_ATTEMPTS] = { "stats.srp.continuous_gather", "ring_attempts", nullptr, 0,
	    "Attempts to form the next membership; 0 while the membership is stable." },
	[COUNT_WINDOW] = { "stats.srp.window_frames", "window_frames", nullptr, 0,
	    "Data packets that this node may send each time it has the token." },
	[COUNT_QUEUED] = { "stats.pg.msg_reserved", "queue_bytes", nullptr, 0,
	    "Bytes of messages that wait for the token." },
	[COUNT_QUEUE_ROOM] = { "stats.pg.msg_queue_avail", "queue_free_bytes", nullptr, 0,
	    "Free bytes in the queue of outgoing messages." },
	[COUNT_BACKLOG] = { "stats.srp.bypass_backlog", "bypass_backlog_bytes", nullptr, 0,
	    "Bytes that this node buffers for an unresponsive member that the token skips." },
};
