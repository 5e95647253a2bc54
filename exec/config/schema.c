/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The table.  One line a key; the macros only save repeating what follows from the kind of key.
 * A row ends with its sentence, and then with its width unless the key is text in the store.
 */
#include <string.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"

#define MS_MAX		3600000u	/* an hour: more is a slip */
#define MS_MIN		30u		/* three ticks at HZ=100, as ever */

#define ROOT(field)	CONFIG_SCOPE_ROOT, offsetof(struct config, field)
#define NODE(field)	CONFIG_SCOPE_NODE, offsetof(struct config_node, field)
#define LINK(field)	CONFIG_SCOPE_LINK, offsetof(struct config_link, field)
#define LOG(field)	CONFIG_SCOPE_LOG, offsetof(struct config_log, field)
#define UNSTORED	CONFIG_SCOPE_NONE, 0, 0, 0, 0, NULL

#define MS(s, k, at, initial, min, ...) \
	{ s, k, CONFIG_MS, CONFIG_USED, at, initial, min, MS_MAX, NULL, true, .what = __VA_ARGS__ }
#define COUNT(s, k, at, initial, min, max, run, ...) \
	{ s, k, CONFIG_COUNT, CONFIG_USED, at, initial, min, max, NULL, run, .what = __VA_ARGS__ }
#define BYTES(s, k, at, initial, min, max, ...) \
	{ s, k, CONFIG_BYTES, CONFIG_USED, at, initial, min, max, NULL, false, .what = __VA_ARGS__ }
#define BOOL(s, k, at, initial, run, ...) \
	{ s, k, CONFIG_BOOL, CONFIG_USED, at, initial, 0, 1, NULL, run, .what = __VA_ARGS__ }
#define CHOICE(s, k, at, initial, choices, run, ...) \
	{ s, k, CONFIG_CHOICE, CONFIG_USED, at, initial, 0, 0, choices, run, .what = __VA_ARGS__ }
#define TEXT(s, k, at, run, ...) \
	{ s, k, CONFIG_TEXT, CONFIG_USED, at, 0, 0, 0, NULL, run, .what = __VA_ARGS__ }
#define WORD(s, k, at, run, ...) \
	{ s, k, CONFIG_WORD, CONFIG_USED, at, 0, 0, 0, NULL, run, .what = __VA_ARGS__ }
#define ADDRESS(s, k, at, run, ...) \
	{ s, k, CONFIG_ADDRESS, CONFIG_USED, at, 0, 0, 0, NULL, run, .what = __VA_ARGS__ }
#define FURTHER(s, k, at) \
	{ s, k, CONFIG_ADDRESS, CONFIG_USED, at, 0, 0, 0, NULL, true, \
	    .what = "Address or name on a further link.", .lenient = true }
#define NETWORK(s, k, at, run, ...) \
	{ s, k, CONFIG_NETWORK, CONFIG_USED, at, 0, 0, 0, NULL, run, .what = __VA_ARGS__ }
#define NO_EFFECT(s, k, ...) \
	{ s, k, CONFIG_TEXT, CONFIG_IGNORED, UNSTORED, false, .what = __VA_ARGS__ }
#define SILENT(s, k, ...) \
	{ s, k, CONFIG_TEXT, CONFIG_SILENT, UNSTORED, false, .what = __VA_ARGS__ }
/* An engine reads it, also while the daemon runs. */
#define LIVE(s, k, ...) \
	{ s, k, CONFIG_TEXT, CONFIG_SILENT, UNSTORED, true, .what = __VA_ARGS__ }
#define SEALING(s, k, ...) \
	{ s, k, CONFIG_TEXT, CONFIG_SEALING, UNSTORED, true, .what = __VA_ARGS__ }

#define PRIORITIES "emerg alert crit err|error warning|warn notice info debug"
#define FACILITIES "kern user mail daemon auth syslog lpr news uucp cron authpriv ftp " \
	"12 13 14 15 local0 local1 local2 local3 local4 local5 local6 local7"
#define DETECTOR "the failure detector has keys of its own: heartbeat_interval, silence_timeout"
#define ADAPTIVE "flow control adapts to loss and to the slowest member by itself"
#define MODES "passive|none active rr"
#define PROBED "probes decide when a link has failed and when it works again"
#define NO_COMPRESSION "messages are not compressed"
#define NOT_VOTEQUORUM "the quorum engine has no such setting"

const struct config_key config_keys[] = {
	COUNT("totem", "version", ROOT(version), CONFIG_UNSET, 2, 2, false,
	    "Version of the file's format; must be 2.", CONFIG_U32),
	MS("totem", "token", ROOT(token_ms), 3000, MS_MIN,
	    "A pause of 1.5 times this time, with token_coefficient, is survived.", CONFIG_U32),
	MS("totem", "token_coefficient", ROOT(token_coefficient_ms), 650, 0,
	    "Added to token for each node of the list above two.", CONFIG_U32),
	{ "totem", "token_warning", CONFIG_PERCENT, CONFIG_USED, ROOT(token_warning_percent), 75,
	    0, 100, NULL, true,
	    .what = "Warn when no token came for this share of token; 0: never.", CONFIG_U32 },
	MS("totem", "token_retransmit", ROOT(token_retransmit_ms), CONFIG_UNSET, MS_MIN,
	    "Longest wait before a passed token is sent again; by default from token.", CONFIG_U32),
	MS("totem", "hold", ROOT(hold_ms), CONFIG_UNSET, 14,
	    "An idle ring's token rests so long at the node that sent last.", CONFIG_U32),
	COUNT("totem", "token_retransmits_before_loss_const", ROOT(retransmits_count), 4, 1, 64,
	    true, "The default of token_retransmit is token / (this + 0.2).", CONFIG_U32),
	MS("totem", "join", ROOT(join_ms), 50, MS_MIN,
	    "Repeat a join message so often.", CONFIG_U32),
	MS("totem", "consensus", ROOT(consensus_ms), CONFIG_UNSET, MS_MIN,
	    "Of no effect, the failure detector ends waiting; less than join is refused.",
	    CONFIG_U32),
	MS("totem", "merge", ROOT(merge_ms), 200, MS_MIN,
	    "Look for nodes outside the ring so often.", CONFIG_U32),
	COUNT("totem", "fail_recv_const", ROOT(fail_recv_count), 2500, 10, 1000000, true,
	    "Rotations without progress of a member before it is said to receive nothing.",
	    CONFIG_U32),
	COUNT("totem", "seqno_unchanged_const", ROOT(idle_count), 2, 1, 1000000, true,
	    "Rotations without a message before the token rests.", CONFIG_U32),
	COUNT("totem", "window_size", ROOT(window_count), CONFIG_UNSET, 1, 8192, false,
	    "Frames all nodes may send a rotation at most; by default as memory allows.",
	    CONFIG_U32),
	MS("totem", "heartbeat_interval", ROOT(heartbeat_ms), CONFIG_UNSET, 5,
	    "Each member is confirmed so often, by the token or by a probe."),
	MS("totem", "silence_timeout", ROOT(silence_ms), CONFIG_UNSET, MS_MIN,
	    "A member that is silent for so long is probed, and then excluded."),
	MS("totem", "probe_interval", ROOT(probe_ms), CONFIG_UNSET, 1,
	    "Time between two probes of a suspect."),
	COUNT("totem", "probe_count", ROOT(probe_count), CONFIG_UNSET, 1, 100, true,
	    "A suspect that answers none of so many probes is given up."),
	CHOICE("totem", "transport", ROOT(transport), CONFIG_TRANSPORT_UDPU,
	    "udpu|knet|none udp iba|rdma", false,
	    "How frames travel: udpu to each node's address, udp by multicast, iba over "
	    "InfiniBand or RoCE."),
	CHOICE("totem", "ip_version", ROOT(ip_version), CONFIG_IP_64, "ipv6-4 ipv4-6 ipv4 ipv6",
	    false, "Which addresses of a name are taken, and which first."),
	COUNT("totem", "nodeid", ROOT(node_id), CONFIG_UNSET, 0, UINT32_MAX, false,
	    "This node's id; beside a node list, for several nodes on one machine.", CONFIG_U32),
	BOOL("totem", "clear_node_high_bit", ROOT(clear_node_high_bit), 0, false,
	    "Node ids that are made from addresses stay below 2^31."),
	TEXT("totem", "cluster_name", ROOT(cluster_name), false,
	    "Keeps clusters apart; the multicast address is made from it."),
	LIVE("totem", "cluster_uuid", "Written by configuration tools; informative."),
	COUNT("totem", "config_version", ROOT(config_version), 0, 0, UINT64_MAX - 1, true,
	    "Number of this version of the configuration; a node with a lower one stays out.",
	    CONFIG_U64),
	{ "totem", "netmtu", CONFIG_SIZE_NEAR, CONFIG_USED, ROOT(netmtu), CONFIG_UNSET,
	    CONFIG_MTU_MIN, 65028, NULL, false,
	    .what = "Upper limit for packets, IP and UDP headers included; 9000.", CONFIG_U32 },
	COUNT("totem", "knet_mtu", ROOT(knet_mtu), 0, 0, UINT32_MAX, true,
	    "A further upper limit for packets; 0: none.", CONFIG_U32, .lenient = true),
	CHOICE("totem", "link_mode", ROOT(link_mode), CONFIG_UNSET, MODES, true,
	    "Frames take the best link, all links, or each link in turn.", .lenient = true),
	CHOICE("totem", "rrp_mode", ROOT(rrp_mode), TOTEM_PASSIVE, MODES, true,
	    "Old name of link_mode.", .lenient = true),
	{ "totem", "ip_dscp", CONFIG_DSCP, CONFIG_USED, ROOT(ip_dscp), 0, 0, 63, NULL, true,
	    .what = "The class of traffic that packets are marked with.", .lenient = true },
	COUNT("totem", "iba_service_level", ROOT(iba_service_level), 0, 0, 15, false,
	    "Transport iba: the service level of frames.", .lenient = true),
	BYTES("totem", "socket_buffer", ROOT(socket_buffer_bytes), 4194304, 65536, 268435456,
	    "Wanted size of the socket buffers; the kernel may give less."),
	BOOL("totem", "udp_offload", ROOT(udp_offload), 1, false,
	    "Use UDP segmentation and receive offload where the kernel has them."),
	BOOL("totem", "block_unlisted_ips", ROOT(block_unlisted), 1, false,
	    "Drop frames of nodes that are not in the node list."),
	SEALING("totem", "secauth", "Encrypt all frames."),
	SEALING("totem", "crypto_cipher",
	    "Cipher that encrypts frames; the one of the same strength that authenticates, too."),
	SEALING("totem", "crypto_hash",
	    "Asks for encrypted frames; the cipher authenticates them."),
	SEALING("totem", "key", "The secret key, for want of a key file."),
	TEXT("totem", "keyfile", ROOT(keyfile), true, "File with the secret key."),
	SEALING("totem", "crypto_type", "Names a library; NSS encrypts the frames."),
	NO_EFFECT("totem", "crypto_model", "it names a library, and NSS encrypts the frames"),
	NO_EFFECT("totem", "crypto_accept", "encrypted frames have one format"),
	NO_EFFECT("totem", "send_join", "joins are spread by chance already", CONFIG_U32),
	NO_EFFECT("totem", "downcheck",
	    "an interface that goes down is never left for another", CONFIG_U32),
	NO_EFFECT("totem", "heartbeat_failures_allowed", DETECTOR, CONFIG_U32),
	NO_EFFECT("totem", "max_network_delay", DETECTOR, CONFIG_U32),
	NO_EFFECT("totem", "max_messages", ADAPTIVE, CONFIG_U32),
	NO_EFFECT("totem", "miss_count_const",
	    "a gap is known by the token, not by counting", CONFIG_U32),
	NO_EFFECT("totem", "cancel_token_hold_on_retransmit",
	    "the token never rests while a message is missing"),
	NO_EFFECT("totem", "threads", "one thread handles all data", CONFIG_U32),
	NO_EFFECT("totem", "vsftype", "quorum.provider says who decides about quorum"),
	NO_EFFECT("totem", "rrp_problem_count_timeout", PROBED, CONFIG_U32),
	NO_EFFECT("totem", "rrp_problem_count_threshold", PROBED, CONFIG_U32),
	NO_EFFECT("totem", "rrp_problem_count_mcast_threshold", PROBED, CONFIG_U32),
	NO_EFFECT("totem", "rrp_token_expired_timeout", PROBED, CONFIG_U32),
	NO_EFFECT("totem", "rrp_autorecovery_check_timeout", PROBED, CONFIG_U32),
	NO_EFFECT("totem", "knet_pmtud_interval",
	    "a smaller size is noticed at once, and a larger one within 30 s", CONFIG_U32),
	NO_EFFECT("totem", "knet_compression_model", NO_COMPRESSION),
	NO_EFFECT("totem", "knet_compression_threshold", NO_COMPRESSION, CONFIG_U32),
	NO_EFFECT("totem", "knet_compression_level", NO_COMPRESSION, CONFIG_I32),

	COUNT("totem.interface", "linknumber", LINK(number), CONFIG_UNSET, 0, 7, false,
	    "Number of the link."),
	COUNT("totem.interface", "ringnumber", LINK(number), CONFIG_UNSET, 0, 7, false,
	    "Old name of linknumber."),
	NETWORK("totem.interface", "bindnetaddr", LINK(bind), true,
	    "Address of an interface, or of its network; needed only without a node list."),
	BOOL("totem.interface", "broadcast", LINK(broadcast), 0, true,
	    "Transport udp: broadcast instead of multicast."),
	NETWORK("totem.interface", "mcastaddr", LINK(multicast), true,
	    "Transport udp: multicast address; by default made from cluster_name."),
	COUNT("totem.interface", "mcastport", LINK(port), CONFIG_UNSET, 1, 65535, true,
	    "UDP port of every node that has none of its own; 5405 + linknumber.", CONFIG_U16),
	COUNT("totem.interface", "ttl", LINK(ttl), CONFIG_UNSET, 0, 255, true,
	    "Transport udp: hops that multicast packets may travel; 1.", CONFIG_U8),
	COUNT("totem.interface", "knet_link_priority", LINK(priority), 1, 0, 255, true,
	    "In passive mode the working link with the highest number is used.", CONFIG_U8,
	    .lenient = true),
	NO_EFFECT("totem.interface", "knet_ping_interval", DETECTOR, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_ping_timeout", DETECTOR, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_ping_precision", DETECTOR, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_pong_count", DETECTOR, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_transport", "frames travel by UDP"),
	ADDRESS("totem.interface.member", "memberaddr", NODE(address[0]), false,
	    "A node's address; old form of a node list, ids are made from addresses."),

	ADDRESS("nodelist.node", "ring0_addr", NODE(address[0]), true, "Address or name."),
	FURTHER("nodelist.node", "ring1_addr", NODE(address[1])),
	FURTHER("nodelist.node", "ring2_addr", NODE(address[2])),
	FURTHER("nodelist.node", "ring3_addr", NODE(address[3])),
	FURTHER("nodelist.node", "ring4_addr", NODE(address[4])),
	FURTHER("nodelist.node", "ring5_addr", NODE(address[5])),
	FURTHER("nodelist.node", "ring6_addr", NODE(address[6])),
	FURTHER("nodelist.node", "ring7_addr", NODE(address[7])),
	COUNT("nodelist.node", "nodeid", NODE(node_id), CONFIG_UNSET, 0, UINT32_MAX, true,
	    "The node's id; without it, made from the node's IPv4 address.", CONFIG_U32),
	TEXT("nodelist.node", "name", NODE(name), true, "Name of the node, for people."),
	COUNT("nodelist.node", "port", NODE(port), CONFIG_UNSET, 1, 65535, true,
	    "The node's UDP port on all links, for several nodes on one machine; mcastport."),
	LIVE("nodelist.node", "quorum_votes",
	    "Votes of this node; quorum.votes, or 1.", CONFIG_U32),

	WORD("quorum", "provider", ROOT(quorum_provider), false,
	    "What decides who may provide service: corosync_votequorum."),
	LIVE("quorum", "expected_votes",
	    "Votes of the whole cluster; by default the sum of the node list.", CONFIG_U32),
	LIVE("quorum", "votes", "Votes of each node without quorum_votes.", CONFIG_U32),
	LIVE("quorum", "two_node", "Of two nodes, one is enough for quorum.", CONFIG_U8),
	NO_EFFECT("quorum", "leaving_timeout", NOT_VOTEQUORUM, CONFIG_U32),
	NO_EFFECT("quorum", "disallowed", NOT_VOTEQUORUM),
	NO_EFFECT("quorum", "quorumdev_poll", NOT_VOTEQUORUM),
	LIVE("quorum", "quorate", "With the provider testquorum: whether this node has quorum."),
	SILENT("quorum", "wait_for_all", "No quorum until all nodes were present once.", CONFIG_U8),
	SILENT("quorum", "last_man_standing",
	    "Nodes that are absent for long stop counting.", CONFIG_U8),
	LIVE("quorum", "last_man_standing_window", "After so many ms; 10000.", CONFIG_U32),
	SILENT("quorum", "auto_tie_breaker", "Of two equal halves, one keeps quorum.", CONFIG_U8),
	SILENT("quorum", "auto_tie_breaker_node",
	    "The half with this node: lowest, highest, or the first of a list."),
	SILENT("quorum", "allow_downscale",
	    "Nodes that leave in good order stop counting.", CONFIG_U8),
	NO_EFFECT("quorum", "expected_votes_tracking",
	    "changes of the voters are always kept on disk", CONFIG_U8),
	LIVE("quorum", "cancel_wait_for_all", "Set it to 1 at run time to end the waiting."),

	BOOL("logging", "fileline", ROOT(fileline), 0, true, "Say the source line."),
	BOOL("logging", "function_name", ROOT(function_name), 0, true, "Say the function."),
	CHOICE("logging", "timestamp", ROOT(timestamp), CONFIG_TIMESTAMP_HIRES,
	    "off|no|0|false on|yes|1|true hires", true,
	    "Time of day on stderr and in the log file."),
	BOOL("logging", "blackbox", ROOT(blackbox), 1, false, "Run the flight recorder."),
	BYTES("logging", "blackbox_size", ROOT(blackbox_bytes), 8388608, 1048576, 1073741824,
	    "Memory of the flight recorder, about."),
	COUNT("logging", "blackbox_history", ROOT(blackbox_lives), 3, 0, 100, false,
	    "Flight records of so many earlier lives of the daemon are kept."),
	CHOICE("logging", "blackbox_priority", LOG(blackbox_priority), 8, PRIORITIES " trace", true,
	    "Least priority of log lines that go to the flight recorder."),
	NO_EFFECT("logging", "format", "the format follows timestamp, fileline, function_name"),
	NO_EFFECT("logging", "tags", "there are no trace tags"),
	BOOL("logging", "to_stderr", LOG(to_stderr), 1, true, "Log to stderr (foreground)."),
	BOOL("logging", "to_logfile", LOG(to_logfile), 0, true, "Log to logfile."),
	BOOL("logging", "to_file", LOG(to_logfile), 0, true, "Old name of to_logfile."),
	BOOL("logging", "to_syslog", LOG(to_syslog), 1, true, "Log to syslog."),
	TEXT("logging", "logfile", LOG(logfile), true, "The file for to_logfile."),
	CHOICE("logging", "logfile_priority", LOG(logfile_priority), 6, PRIORITIES, true,
	    "Least priority that goes to logfile and stderr."),
	CHOICE("logging", "syslog_facility", LOG(syslog_facility), 3, FACILITIES, true,
	    "Syslog facility."),
	CHOICE("logging", "syslog_priority", LOG(syslog_priority), 6, PRIORITIES, true,
	    "Least priority that goes to syslog."),
	CHOICE("logging", "syslog_level", LOG(syslog_priority), 6, PRIORITIES, true,
	    "Old name of syslog_priority."),
	CHOICE("logging", "debug", LOG(debug), CONFIG_DEBUG_OFF,
	    "off|no|0|false on|yes|1|true trace", true,
	    "Log debug messages too."),
	WORD("logging.logger_subsys", "subsys", LOG(subsys), true,
	    "Subsystem (MAIN TOTEM NET IPC SYNC SERV STATE CPG …) that the section is for."),
	BOOL("logging.logger_subsys", "to_stderr", LOG(to_stderr), CONFIG_UNSET, true,
	    "As in logging."),
	BOOL("logging.logger_subsys", "to_logfile", LOG(to_logfile), CONFIG_UNSET, true,
	    "As in logging."),
	BOOL("logging.logger_subsys", "to_file", LOG(to_logfile), CONFIG_UNSET, true,
	    "As in logging."),
	BOOL("logging.logger_subsys", "to_syslog", LOG(to_syslog), CONFIG_UNSET, true,
	    "As in logging."),
	CHOICE("logging.logger_subsys", "logfile_priority", LOG(logfile_priority), CONFIG_UNSET,
	    PRIORITIES, true, "As in logging."),
	CHOICE("logging.logger_subsys", "syslog_priority", LOG(syslog_priority), CONFIG_UNSET,
	    PRIORITIES, true, "As in logging."),
	CHOICE("logging.logger_subsys", "syslog_level", LOG(syslog_priority), CONFIG_UNSET,
	    PRIORITIES, true, "As in logging."),
	CHOICE("logging.logger_subsys", "blackbox_priority", LOG(blackbox_priority), CONFIG_UNSET,
	    PRIORITIES " trace", true, "As in logging."),
	CHOICE("logging.logger_subsys", "debug", LOG(debug), CONFIG_UNSET,
	    "off|no|0|false on|yes|1|true trace", true, "As in logging."),
	NO_EFFECT("logging.logger_subsys", "logfile", "all subsystems share logging.logfile"),
	NO_EFFECT("logging.logger_subsys", "syslog_facility",
	    "all subsystems share logging.syslog_facility"),
	NO_EFFECT("logging.logger_subsys", "tags", "there are no trace tags"),

	BOOL("system", "sched_rr", ROOT(sched_rr), 1, false,
	    "Run with the highest real-time priority."),
	WORD("system", "priority", ROOT(priority), false,
	    "Nice value when sched_rr is off: max, min or a number from -20 to 19."),
	TEXT("system", "state_dir", ROOT(state_dir), false, "Where the ring's number is kept."),
	TEXT("system", "run_dir", ROOT(run_dir), false, "Where the lock and pid file is."),
	BYTES("system", "client_backlog", ROOT(client_backlog_bytes), 536870912, 65536, 2147483648,
	    "Bytes queued for slow clients at most; near this limit the ring is slowed."),
	{ "system", "client_grace", CONFIG_MS, CONFIG_USED, ROOT(client_grace_ms), 2000, 10, MS_MAX,
	    NULL, false,
	    .what = "So long may the ring be slowed for a client that reads nothing." },
	COUNT("system", "client_limit", ROOT(client_limit), 32768, 1, 60000, true,
	    "Connections of programs at most; the tools of root get in beyond it."),
	NO_EFFECT("system", "qb_ipc_type", "clients are connected by shared memory"),
	NO_EFFECT("system", "move_to_root_cgroup", "the service manager places the daemon"),
	NO_EFFECT("system", "allow_knet_handle_fallback", "there is no knet"),

	{ "uidgid", "uid", CONFIG_USER, CONFIG_USED, UNSTORED, true,
	    .what = "A user whose programs may connect." },
	{ "uidgid", "gid", CONFIG_GROUP, CONFIG_USED, UNSTORED, true,
	    .what = "A group whose programs may connect." },
	CHOICE("uidgid", "rights", ROOT(rights_choice), 0, "connect change", true,
	    "Whether these programs may also change keys, stop nodes and load engines."),
};
const size_t config_key_count = sizeof config_keys / sizeof config_keys[0];

/* Nodes compare the other keys, and released versions must make the same list of them.  So a key
 * that had no effect in one of those versions stands here. */
const struct config_own config_own[] = {
	{ "totem", " nodeid keyfile netmtu socket_buffer udp_offload " },
	{ "totem", " knet_mtu link_mode rrp_mode ip_dscp iba_service_level " },
	{ "totem.interface", " bindnetaddr knet_link_priority " },
	{ "quorum", " quorate " },
};
const size_t config_own_count = sizeof config_own / sizeof config_own[0];

const struct config_foreign config_foreign[] = {
	{ "quorum.device", NULL },	/* the quorum engine reads it */
	{ "aisexec", "the service manager says who runs the daemon" },
	{ "service", "the daemon loads all engines of its directory, and starts no programs" },
	{ "compatibility", "there is one protocol" },
	{ "amf", "the engine for it does not exist any more" },
	{ "event", "the engine for it does not exist any more" },
	{ "logging.logging_daemon", "other daemons log for themselves" },
	{ "resources", "the resource monitor and watchdog engines are not installed" },
	{ "nozzle", "there is no virtual network interface" },
	{ "pload", "the load engine is not installed" },
	{ "cfg", "the configuration engine takes no keys" },
};
const size_t config_foreign_count = sizeof config_foreign / sizeof config_foreign[0];

const struct config_foreign_number config_foreign_numbers[] = {
	{ "quorum.device", "master_wins", CONFIG_U8 },
	{ "quorum.device", "timeout", CONFIG_U32 },
	{ "quorum.device", "sync_timeout", CONFIG_U32 },
	{ "quorum.device", "votes", CONFIG_U32 },
	{ "resources", "watchdog_timeout", CONFIG_U32 },
	{ "resources.system.memory_used", "poll_period", CONFIG_U64 },
	{ "resources.system.load_15min", "poll_period", CONFIG_U64 },
	{ "pload", "count", CONFIG_U32 },
	{ "pload", "size", CONFIG_U32 },
};
const size_t config_foreign_number_count = sizeof config_foreign_numbers
    / sizeof config_foreign_numbers[0];
