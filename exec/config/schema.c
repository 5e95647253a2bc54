/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The table of keys.  A row ends with its properties, and then with its width unless the key is
 * text in the store.  corosync.conf(5) says what each key means, and a test compares the two.
 */
#include "exec/config/config.h"
#include "exec/config/schema.h"

#define MS_MAX		3600000u	/* an hour: more is a slip */
#define MS_MIN		30u		/* three ticks at HZ=100, as ever */

/* Where the value is stored. */
#define ROOT(field)	.scope = CONFIG_SCOPE_ROOT, .offset = offsetof(struct config, field)
#define NODE(field)	.scope = CONFIG_SCOPE_NODE, .offset = offsetof(struct config_node, field)
#define LINK(field)	.scope = CONFIG_SCOPE_LINK, .offset = offsetof(struct config_link, field)
#define LOG(field)	.scope = CONFIG_SCOPE_LOG, .offset = offsetof(struct config_log, field)
#define UNSTORED	.scope = CONFIG_SCOPE_NONE
#define TIMING(field) \
	ROOT(timing_given[offsetof(struct totem_timing, field) / sizeof(uint32_t)]), \
	.timing_offset = offsetof(struct totem_timing, field), \
	.timing_bytes = sizeof ((struct totem_timing *) nullptr)->field

/* Short names for enum config_property. */
enum {
	RESTART = 0, RELOAD = CONFIG_RELOAD, BLOCKS = CONFIG_BLOCKS, SPLITS = CONFIG_SPLITS,
	COMMON = CONFIG_COMMON, LOCKED = CONFIG_LOCKED, SHOWN = CONFIG_SHOWN,
	LENIENT = CONFIG_LENIENT, WIDE = CONFIG_WIDE, CUT = CONFIG_CUT,
};

#define KEY(s, k, type, at, ...) \
	{ s, k, CONFIG_##type, CONFIG_USED, at, .is = __VA_ARGS__ }
#define NUMBER(s, k, type, at, initial, min, max, ...) \
	{ s, k, CONFIG_##type, CONFIG_USED, initial, min, max, at, .is = __VA_ARGS__ }
#define MS(s, k, at, initial, min, ...) \
	{ s, k, CONFIG_MS, CONFIG_USED, initial, min, MS_MAX, at, .is = __VA_ARGS__ }
#define COUNT(s, k, at, initial, min, max, ...) \
	{ s, k, CONFIG_COUNT, CONFIG_USED, initial, min, max, at, .is = __VA_ARGS__ }
#define BYTES(s, k, at, initial, min, max, ...) \
	{ s, k, CONFIG_BYTES, CONFIG_USED, initial, min, max, at, .is = __VA_ARGS__ }
#define BOOL(s, k, at, initial, ...) \
	{ s, k, CONFIG_BOOL, CONFIG_USED, initial, 0, 1, at, .is = __VA_ARGS__ }
#define CHOICE(s, k, at, initial, names, ...) \
	{ s, k, CONFIG_CHOICE, CONFIG_USED, initial, at, .choices = names, .is = __VA_ARGS__ }
#define NO_EFFECT(s, k, ...)	{ s, k, CONFIG_TEXT, CONFIG_IGNORED, UNSTORED, .what = __VA_ARGS__ }
#define SILENT(s, k, ...)	{ s, k, CONFIG_TEXT, CONFIG_SILENT, UNSTORED, .is = __VA_ARGS__ }
#define SEALING(s, k, ...)	{ s, k, CONFIG_TEXT, CONFIG_SEALING, UNSTORED, .is = __VA_ARGS__ }

#define PRIORITIES "emerg alert crit err|error warning|warn notice info debug"
#define FACILITIES "kern user mail daemon auth syslog lpr news uucp cron authpriv ftp " \
	"12 13 14 15 local0 local1 local2 local3 local4 local5 local6 local7"
#define DETECTOR "failure detection uses the keys heartbeat_interval and silence_timeout"
#define ADAPTIVE "flow control adapts automatically to packet loss and slow members"
#define MODES "passive|none active rr"
#define PROBED "probes decide when a link has failed and when it works again"
#define NO_COMPRESSION "messages are not compressed"
#define NOT_VOTEQUORUM "votequorum has no such setting"

const struct config_key config_keys[] = {
	COUNT("totem", "version", ROOT(version), CONFIG_UNSET, 2, 2, RESTART | COMMON | LOCKED,
	    CONFIG_U32),
	MS("totem", "token", ROOT(token_ms), 3000, MS_MIN,
	    RELOAD | COMMON | SHOWN | WIDE, CONFIG_U32),
	MS("totem", "token_coefficient", ROOT(token_coefficient_ms), 650, 0,
	    RELOAD | COMMON | WIDE, CONFIG_U32),
	NUMBER("totem", "token_warning", PERCENT, ROOT(token_warning_percent), 75, 0, 100,
	    RELOAD | COMMON | SHOWN, CONFIG_U32),
	MS("totem", "token_retransmit", TIMING(token_retransmit_ns), CONFIG_UNSET, MS_MIN,
	    RELOAD | COMMON | WIDE, CONFIG_U32),
	MS("totem", "hold", TIMING(hold_ns), CONFIG_UNSET, 14, RELOAD | COMMON | WIDE, CONFIG_U32),
	COUNT("totem", "token_retransmits_before_loss_const", ROOT(retransmits_count), 4, 1, 64,
	    RELOAD | COMMON | SHOWN | WIDE, CONFIG_U32),
	MS("totem", "join", TIMING(join_ns), 50, MS_MIN, RELOAD | COMMON | WIDE, CONFIG_U32),
	MS("totem", "consensus", TIMING(consensus_ns), CONFIG_UNSET, MS_MIN,
	    RELOAD | COMMON | WIDE, CONFIG_U32),
	MS("totem", "merge", TIMING(merge_ns), 200, MS_MIN, RELOAD | COMMON | WIDE, CONFIG_U32),
	COUNT("totem", "fail_recv_const", TIMING(fail_recv_rotations), 2500, 10, 1000000,
	    RELOAD | COMMON | WIDE, CONFIG_U32),
	COUNT("totem", "seqno_unchanged_const", TIMING(idle_rotations), 2, 1, 1000000,
	    RELOAD | COMMON | WIDE, CONFIG_U32),
	COUNT("totem", "window_size", ROOT(window_count), CONFIG_UNSET, 1, 8192,
	    RELOAD | COMMON | SHOWN | WIDE, CONFIG_U32),
	MS("totem", "heartbeat_interval", TIMING(heartbeat_ns), CONFIG_UNSET, 5, RELOAD | COMMON),
	MS("totem", "silence_timeout", ROOT(silence_ms), CONFIG_UNSET, MS_MIN,
	    RELOAD | COMMON | SHOWN),
	MS("totem", "probe_interval", TIMING(probe_ns), CONFIG_UNSET, 1, RELOAD | COMMON),
	COUNT("totem", "probe_count", TIMING(probe_count), CONFIG_UNSET, 1, 100, RELOAD | COMMON),
	BOOL("totem", "bypass", ROOT(bypass), 1, RELOAD),
	SILENT("totem", "bypass_allowed_groups", RELOAD),
	SILENT("totem", "bypass_forbidden_groups", RELOAD),
	CHOICE("totem", "transport", ROOT(transport), CONFIG_TRANSPORT_UDPU,
	    "udpu udp iba|rdma knet|none", SPLITS | COMMON | LOCKED),
	CHOICE("totem", "ip_version", ROOT(ip_version), CONFIG_IP_64, "ipv6-4 ipv4-6 ipv4 ipv6",
	    BLOCKS | COMMON | LOCKED),
	COUNT("totem", "nodeid", ROOT(node_id), CONFIG_UNSET, 0, UINT32_MAX, RESTART | LOCKED,
	    CONFIG_U32),
	BOOL("totem", "clear_node_high_bit", ROOT(clear_node_high_bit), 0,
	    BLOCKS | COMMON | LOCKED | LENIENT),
	KEY("totem", "cluster_name", TEXT, ROOT(cluster_name), SPLITS | COMMON | LOCKED | CUT),
	SILENT("totem", "cluster_uuid", RELOAD | COMMON),
	COUNT("totem", "config_version", ROOT(config_version), 0, 0, UINT64_MAX - 1,
	    RELOAD | COMMON | WIDE, CONFIG_U64),
	NUMBER("totem", "netmtu", SIZE_NEAR, ROOT(netmtu), CONFIG_UNSET, CONFIG_MTU_MIN, 65028,
	    RESTART | LOCKED, CONFIG_U32),
	COUNT("totem", "knet_mtu", ROOT(knet_mtu), 0, 0, UINT32_MAX, RELOAD | SHOWN | LENIENT,
	    CONFIG_U32),
	CHOICE("totem", "link_mode", ROOT(link_mode), CONFIG_UNSET, MODES, RELOAD | LENIENT),
	CHOICE("totem", "rrp_mode", ROOT(rrp_mode), TOTEM_PASSIVE, MODES,
	    RELOAD | LOCKED | LENIENT),
	NUMBER("totem", "ip_dscp", DSCP, ROOT(ip_dscp), CONFIG_UNSET, 0, 63, RELOAD | LENIENT),
	COUNT("totem", "iba_service_level", ROOT(iba_service_level), 0, 0, 15, RESTART | LENIENT),
	BYTES("totem", "socket_buffer", ROOT(socket_buffer_bytes), 4194304, 65536, 268435456,
	    RESTART),
	BOOL("totem", "udp_offload", ROOT(udp_offload), 1, RESTART),
	BOOL("totem", "block_unlisted_ips", ROOT(block_unlisted), 1,
	    RELOAD | COMMON | SHOWN | LENIENT),
	SEALING("totem", "secauth", RELOAD | COMMON | LOCKED),
	SEALING("totem", "crypto_cipher", RELOAD | COMMON | LOCKED),
	SEALING("totem", "crypto_hash", RELOAD | COMMON | LOCKED),
	SEALING("totem", "key", RELOAD | COMMON | LOCKED),
	KEY("totem", "keyfile", TEXT, ROOT(keyfile), RELOAD | LOCKED),
	SEALING("totem", "crypto_type", RELOAD | COMMON | LOCKED),
	NO_EFFECT("totem", "crypto_model", "it names a library, and NSS encrypts the frames",
	    LOCKED),
	NO_EFFECT("totem", "crypto_accept", "encrypted frames have one format", LOCKED),
	NO_EFFECT("totem", "send_join", "join messages always have a random delay", SHOWN,
	    CONFIG_U32),
	NO_EFFECT("totem", "downcheck", "the daemon keeps its address while the interface is down",
	    SHOWN, CONFIG_U32, .initial = 1000),
	NO_EFFECT("totem", "heartbeat_failures_allowed", DETECTOR, SHOWN, CONFIG_U32),
	NO_EFFECT("totem", "max_network_delay", DETECTOR, SHOWN, CONFIG_U32, .initial = 50),
	NO_EFFECT("totem", "max_messages", ADAPTIVE, SHOWN, CONFIG_U32, .initial = 17),
	NO_EFFECT("totem", "miss_count_const", "the token shows which packets were lost",
	    SHOWN, CONFIG_U32, .initial = 5),
	NO_EFFECT("totem", "cancel_token_hold_on_retransmit",
	    "the token is never held while a message is missing", SHOWN),
	NO_EFFECT("totem", "threads", "one thread handles all data", LOCKED, CONFIG_U32),
	NO_EFFECT("totem", "vsftype", "quorum.provider selects the quorum algorithm"),
	NO_EFFECT("totem", "rrp_problem_count_timeout", PROBED, 0, CONFIG_U32),
	NO_EFFECT("totem", "rrp_problem_count_threshold", PROBED, 0, CONFIG_U32),
	NO_EFFECT("totem", "rrp_problem_count_mcast_threshold", PROBED, 0, CONFIG_U32),
	NO_EFFECT("totem", "rrp_token_expired_timeout", PROBED, 0, CONFIG_U32),
	NO_EFFECT("totem", "rrp_autorecovery_check_timeout", PROBED, 0, CONFIG_U32),
	NO_EFFECT("totem", "knet_pmtud_interval",
	    "a smaller MTU is detected at once, and a larger one within 30 s", SHOWN, CONFIG_U32,
	    .initial = 30),
	NO_EFFECT("totem", "knet_compression_model", NO_COMPRESSION),
	NO_EFFECT("totem", "knet_compression_threshold", NO_COMPRESSION, 0, CONFIG_U32),
	NO_EFFECT("totem", "knet_compression_level", NO_COMPRESSION, 0, CONFIG_I32),

	COUNT("totem.interface", "linknumber", LINK(number), CONFIG_UNSET, 0, 7,
	    RESTART | COMMON | WIDE, CONFIG_U8),
	COUNT("totem.interface", "ringnumber", LINK(number), CONFIG_UNSET, 0, 7,
	    RESTART | COMMON | LENIENT),
	KEY("totem.interface", "bindnetaddr", NETWORK, LINK(bind), RESTART),
	BOOL("totem.interface", "broadcast", LINK(broadcast), 0, SPLITS | COMMON | LENIENT),
	KEY("totem.interface", "mcastaddr", NETWORK, LINK(multicast), SPLITS | COMMON),
	COUNT("totem.interface", "mcastport", LINK(port), CONFIG_UNSET, 1, 65535,
	    SPLITS | COMMON | WIDE, CONFIG_U16),
	COUNT("totem.interface", "ttl", LINK(ttl), CONFIG_UNSET, 0, 255, RESTART | COMMON,
	    CONFIG_U8),
	COUNT("totem.interface", "knet_link_priority", LINK(priority), 1, 0, 255, RELOAD | LENIENT,
	    CONFIG_U8),
	NO_EFFECT("totem.interface", "knet_ping_interval", DETECTOR, 0, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_ping_timeout", DETECTOR, 0, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_ping_precision", DETECTOR, 0, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_pong_count", DETECTOR, 0, CONFIG_U32),
	NO_EFFECT("totem.interface", "knet_transport", "each link uses UDP"),
	KEY("totem.interface.member", "memberaddr", ADDRESS, NODE(address[0]), BLOCKS | COMMON),

	KEY("nodelist.node", "ring0_addr", ADDRESS, NODE(address[0]), RELOAD | COMMON),
	KEY("nodelist.node", "ring1_addr", ADDRESS, NODE(address[1]), RELOAD | COMMON | LENIENT),
	KEY("nodelist.node", "ring2_addr", ADDRESS, NODE(address[2]), RELOAD | COMMON | LENIENT),
	KEY("nodelist.node", "ring3_addr", ADDRESS, NODE(address[3]), RELOAD | COMMON | LENIENT),
	KEY("nodelist.node", "ring4_addr", ADDRESS, NODE(address[4]), RELOAD | COMMON | LENIENT),
	KEY("nodelist.node", "ring5_addr", ADDRESS, NODE(address[5]), RELOAD | COMMON | LENIENT),
	KEY("nodelist.node", "ring6_addr", ADDRESS, NODE(address[6]), RELOAD | COMMON | LENIENT),
	KEY("nodelist.node", "ring7_addr", ADDRESS, NODE(address[7]), RELOAD | COMMON | LENIENT),
	COUNT("nodelist.node", "nodeid", NODE(node_id), CONFIG_UNSET, 0, UINT32_MAX,
	    RELOAD | COMMON, CONFIG_U32),
	KEY("nodelist.node", "name", TEXT, NODE(name), RELOAD | COMMON | CUT),
	COUNT("nodelist.node", "port", NODE(port), CONFIG_UNSET, 1, 65535,
	    RELOAD | COMMON | LENIENT),
	SILENT("nodelist.node", "quorum_votes", RELOAD | COMMON, CONFIG_U32),

	KEY("quorum", "provider", WORD, ROOT(quorum_provider), BLOCKS | COMMON),
	SILENT("quorum", "expected_votes", RELOAD | COMMON, CONFIG_U32),
	SILENT("quorum", "votes", RELOAD | COMMON, CONFIG_U32),
	SILENT("quorum", "two_node", RELOAD | COMMON, CONFIG_U8),
	NO_EFFECT("quorum", "leaving_timeout", NOT_VOTEQUORUM, 0, CONFIG_U32),
	NO_EFFECT("quorum", "disallowed", NOT_VOTEQUORUM),
	NO_EFFECT("quorum", "quorumdev_poll", NOT_VOTEQUORUM),
	SILENT("quorum", "quorate", RELOAD),
	SILENT("quorum", "wait_for_all", RESTART | COMMON | LOCKED, CONFIG_U8),
	SILENT("quorum", "last_man_standing", RESTART | COMMON | LOCKED, CONFIG_U8),
	SILENT("quorum", "last_man_standing_window", RELOAD | COMMON | LOCKED, CONFIG_U32),
	SILENT("quorum", "auto_tie_breaker", RESTART | COMMON | LOCKED, CONFIG_U8),
	SILENT("quorum", "auto_tie_breaker_node", BLOCKS | COMMON | LOCKED),
	SILENT("quorum", "allow_downscale", RESTART | COMMON | LOCKED, CONFIG_U8),
	NO_EFFECT("quorum", "expected_votes_tracking",
	    "changes of the expected votes are always stored on disk", LOCKED, CONFIG_U8),
	SILENT("quorum", "cancel_wait_for_all", RELOAD | COMMON),
	SILENT("quorum", "witness", RELOAD | COMMON | LOCKED),
	SILENT("quorum", "witness_id", RELOAD | COMMON | LOCKED),
	SILENT("quorum", "witness_preferred", RELOAD | COMMON | LOCKED, CONFIG_U32),
	SILENT("quorum", "witness_timeout", RELOAD | COMMON | LOCKED, CONFIG_U32),

	BOOL("logging", "fileline", ROOT(fileline), 0, RELOAD),
	BOOL("logging", "function_name", ROOT(function_name), 0, RELOAD),
	CHOICE("logging", "timestamp", ROOT(timestamp), CONFIG_TIMESTAMP_HIRES,
	    "off|no|0|false on|yes|1|true hires", RELOAD),
	BOOL("logging", "blackbox", ROOT(blackbox), 1, RESTART),
	BYTES("logging", "blackbox_size", ROOT(blackbox_bytes), 8388608, 1048576, 1073741824,
	    RESTART),
	COUNT("logging", "blackbox_history", ROOT(blackbox_lives), 3, 0, 100, RESTART),
	CHOICE("logging", "blackbox_priority", LOG(blackbox_priority), 8, PRIORITIES " trace",
	    RELOAD),
	NO_EFFECT("logging", "format", "the format follows timestamp, fileline, function_name"),
	NO_EFFECT("logging", "tags", "there are no trace tags"),
	BOOL("logging", "to_stderr", LOG(to_stderr), 1, RELOAD),
	BOOL("logging", "to_logfile", LOG(to_logfile), 0, RELOAD),
	BOOL("logging", "to_file", LOG(to_logfile), 0, RELOAD),
	BOOL("logging", "to_syslog", LOG(to_syslog), 1, RELOAD),
	KEY("logging", "logfile", TEXT, LOG(logfile), RELOAD),
	CHOICE("logging", "logfile_priority", LOG(logfile_priority), 6, PRIORITIES, RELOAD),
	CHOICE("logging", "syslog_facility", LOG(syslog_facility), 3, FACILITIES, RELOAD),
	CHOICE("logging", "syslog_priority", LOG(syslog_priority), 6, PRIORITIES, RELOAD),
	CHOICE("logging", "syslog_level", LOG(syslog_priority), 6, PRIORITIES, RELOAD),
	CHOICE("logging", "debug", LOG(debug), CONFIG_DEBUG_OFF,
	    "off|no|0|false on|yes|1|true trace", RELOAD),
	KEY("logging.logger_subsys", "subsys", WORD, LOG(subsys), RELOAD | CUT),
	BOOL("logging.logger_subsys", "to_stderr", LOG(to_stderr), CONFIG_UNSET, RELOAD),
	BOOL("logging.logger_subsys", "to_logfile", LOG(to_logfile), CONFIG_UNSET, RELOAD),
	BOOL("logging.logger_subsys", "to_file", LOG(to_logfile), CONFIG_UNSET, RELOAD),
	BOOL("logging.logger_subsys", "to_syslog", LOG(to_syslog), CONFIG_UNSET, RELOAD),
	CHOICE("logging.logger_subsys", "logfile_priority", LOG(logfile_priority), CONFIG_UNSET,
	    PRIORITIES, RELOAD),
	CHOICE("logging.logger_subsys", "syslog_priority", LOG(syslog_priority), CONFIG_UNSET,
	    PRIORITIES, RELOAD),
	CHOICE("logging.logger_subsys", "syslog_level", LOG(syslog_priority), CONFIG_UNSET,
	    PRIORITIES, RELOAD),
	CHOICE("logging.logger_subsys", "blackbox_priority", LOG(blackbox_priority), CONFIG_UNSET,
	    PRIORITIES " trace", RELOAD),
	CHOICE("logging.logger_subsys", "debug", LOG(debug), CONFIG_UNSET,
	    "off|no|0|false on|yes|1|true trace", RELOAD),
	NO_EFFECT("logging.logger_subsys", "logfile", "all subsystems share logging.logfile"),
	NO_EFFECT("logging.logger_subsys", "syslog_facility",
	    "all subsystems share logging.syslog_facility"),
	NO_EFFECT("logging.logger_subsys", "tags", "there are no trace tags"),

	BOOL("system", "sched_rr", ROOT(sched_rr), 1, RESTART),
	KEY("system", "priority", WORD, ROOT(priority), RESTART),
	KEY("system", "state_dir", TEXT, ROOT(state_dir), RESTART),
	KEY("system", "run_dir", TEXT, ROOT(run_dir), RESTART),
	BYTES("system", "client_backlog", ROOT(client_backlog_bytes), 536870912, 65536, 2147483648,
	    RESTART),
	MS("system", "client_grace", ROOT(client_grace_ms), 2000, 10, RESTART),
	COUNT("system", "client_limit", ROOT(client_limit), 32768, 1, 60000, RELOAD),
	BOOL("system", "list_latency", ROOT(list_latency), 0, RELOAD),
	NO_EFFECT("system", "qb_ipc_type", "clients are connected by shared memory"),
	NO_EFFECT("system", "move_to_root_cgroup", "systemd chooses the cgroup of the daemon"),
	NO_EFFECT("system", "allow_knet_handle_fallback", "the daemon does not use knet"),

	KEY("resources", "watchdog_device", TEXT, ROOT(watchdog_device), RESTART | LENIENT),
	COUNT("resources", "watchdog_timeout", ROOT(watchdog_timeout_s), 6, 1, 120,
	    RELOAD | LENIENT, CONFIG_U32),

	KEY("uidgid", "uid", USER, UNSTORED, RELOAD),
	KEY("uidgid", "gid", GROUP, UNSTORED, RELOAD),
	KEY("uidgid", "replicas", REPLICAS, UNSTORED, RELOAD),
	CHOICE("uidgid", "rights", ROOT(rights_choice), 0, "connect change", RELOAD),
};
const size_t config_key_count = sizeof config_keys / sizeof config_keys[0];

const struct config_foreign config_foreign[] = {
	{ "quorum.device", nullptr },	/* the quorum engine reads it */
	{ "aisexec", "systemd sets the user of the daemon" },
	{ "service", "the daemon loads all installed services, and starts no programs" },
	{ "compatibility", "there is no compatibility mode" },
	{ "amf", "that service no longer exists" },
	{ "event", "that service no longer exists" },
	{ "logging.logging_daemon", "it configures the log of another daemon" },
	{ "resources.system", "load and memory are not monitored" },
	{ "resources.process", "libsam supervises processes" },
	{ "nozzle", "there is no virtual network interface" },
	{ "pload", "the load generator is not included" },
	{ "cfg", "the service cfg has no settings" },
};
const size_t config_foreign_count = sizeof config_foreign / sizeof config_foreign[0];

const struct config_foreign_number config_foreign_numbers[] = {
	{ "quorum.device", "master_wins", CONFIG_U8 },
	{ "quorum.device", "timeout", CONFIG_U32 },
	{ "quorum.device", "sync_timeout", CONFIG_U32 },
	{ "quorum.device", "votes", CONFIG_U32 },
	{ "resources.system.memory_used", "poll_period", CONFIG_U64 },
	{ "resources.system.load_15min", "poll_period", CONFIG_U64 },
	{ "pload", "count", CONFIG_U32 },
	{ "pload", "size", CONFIG_U32 },
};
const size_t config_foreign_number_count = sizeof config_foreign_numbers
    / sizeof config_foreign_numbers[0];
