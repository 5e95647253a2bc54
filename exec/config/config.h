/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon's configuration: what corosync.conf says, checked and typed.  Pure but for
 * config_load_text(), which reads the file and the directory uidgid.d beside it.  Nothing logs:
 * what the administrator should read is collected as reports, one line each.
 */
#ifndef CORE_CONFIG_H
#define CORE_CONFIG_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "exec/base/replica_names.h"
#include "exec/totem/totem.h"

#define CONFIG_UNSET		UINT64_MAX	/* a number that the file does not give */
#define CONFIG_TEXT_MAX		256u
#define CONFIG_SECRET_MAX	4096u
#define CONFIG_NODES_MAX	TOTEM_NODES_MAX
#define CONFIG_LINKS_MAX	TOTEM_LINKS_MAX
#define CONFIG_SUBSYS_MAX	32u
#define CONFIG_IDS_MAX		4096u
#define CONFIG_REPLICAS_MAX	1024u
#define CONFIG_SECTIONS_MAX	32u		/* totem.interface; several may be for one link */
#define CONFIG_KEYS_MAX		256u		/* rows of the table, at most */
#define CONFIG_REPORTS_MAX	256u
#define CONFIG_REPORT_BYTES_MAX	640u
#define CONFIG_PORT_DEFAULT	5405u		/* of link 0; each further link has the next */
#define CONFIG_MTU_MIN		576u
#define CONFIG_MTU_ETHERNET	1500u
#define CONFIG_HABIT_LINES_MAX	8u
#define CONFIG_NICE_FIRST	(-20)	/* who gets the processor first */
#define CONFIG_NICE_LAST	19
#define CONFIG_VOTEQUORUM	"corosync_votequorum"

/* config_finish() replaces IBA and KNET by one of the first two, and sets `verbs` or `is_knet`. */
enum config_transport {
	CONFIG_TRANSPORT_UDPU,
	CONFIG_TRANSPORT_UDP,
	CONFIG_TRANSPORT_IBA,
	CONFIG_TRANSPORT_KNET,
};
enum config_ip_version { CONFIG_IP_64, CONFIG_IP_46, CONFIG_IP_4, CONFIG_IP_6 };
enum config_debug { CONFIG_DEBUG_OFF, CONFIG_DEBUG_ON, CONFIG_DEBUG_TRACE };
enum config_timestamp { CONFIG_TIMESTAMP_OFF, CONFIG_TIMESTAMP_ON, CONFIG_TIMESTAMP_HIRES };

/* How frames are sealed. */
enum config_cipher {
	CONFIG_CIPHER_UNSET,
	CONFIG_CIPHER_NONE,
	CONFIG_CIPHER_AES128,
	CONFIG_CIPHER_AES192,
	CONFIG_CIPHER_AES256,
};

/* What the file says about it. */
struct config_sealing {
	uint8_t secauth, cipher, hash, library;	/* enum config_cipher; AES256: some other word */
	bool refused;				/* A value was not allowed, which was reported. */
	bool is_default;			/* The file says nothing about encryption. */
	char key[CONFIG_SECRET_MAX + 1];	/* in the file itself; "": in a file of its own */
};

/* What the programs of a user or group may do.  These are also the values of the keys uidgid.*. */
enum config_rights {
	CONFIG_MAY_CONNECT = 1,		/* use the services and read all keys */
	CONFIG_MAY_CHANGE = 2,		/* also change keys, stop nodes, use any replica */
};

struct config_ids {
	uint32_t id[CONFIG_IDS_MAX];
	uint8_t rights[CONFIG_IDS_MAX];		/* enum config_rights */
	size_t count;
};

/* The entries of a struct config_ids that one section uidgid{} has added. */
struct config_range {
	size_t first, end;
};

/* A replica that the users and groups of its section may run. */
struct config_replica {
	struct replica_name name;
	struct config_range users, groups;
};

struct config_replicas {
	struct config_replica entry[CONFIG_REPLICAS_MAX];
	size_t count;
};

/* What people write behind and around a value; other versions do not read it so. */
enum config_habit { CONFIG_HABIT_COMMENT, CONFIG_HABIT_QUOTES, CONFIG_HABIT_UNIT, CONFIG_HABITS };

struct config_habit_lines {
	unsigned int line[CONFIG_HABIT_LINES_MAX];	/* the first ones */
	unsigned int count;
};

struct config_node {
	char address[CONFIG_LINKS_MAX][CONFIG_TEXT_MAX];	/* "": it lacks that link */
	char name[CONFIG_TEXT_MAX];
	uint64_t node_id;		/* CONFIG_UNSET: made from the address of its name */
	uint64_t port;			/* on link 0; see config_node_port() */
	uint16_t fault[CONFIG_LINKS_MAX];	/* as in struct config_link, of this node */
	bool own_port;			/* the file gives it one */
	unsigned int line;
	unsigned int position;		/* in the node list or interface section, from 0 */
	unsigned int section_index;	/* the same, but counting sections that were dropped */
	unsigned int section_line;	/* where its nodelist or interface section begins */
	bool has_address_line;		/* which may be empty or unusable */
	bool has_other_keys;		/* than ring0_addr */
	bool is_placeholder;		/* its ring0_addr was one that no node can have */
	bool refused;			/* a value was: it is not missing as well */
	bool member;			/* of totem.interface: an old form of the node list */
};

/* An address of an interface section that was not allowed.  How serious that is depends on the
 * number of the link, the transport and the node list, which may all come later in the file. */
struct config_refusal {
	unsigned int line;			/* 0: the address was allowed */
	char text[CONFIG_TEXT_MAX + 64];
};

struct config_link {
	uint64_t number;
	char bind[CONFIG_TEXT_MAX];		/* bindnetaddr */
	char multicast[CONFIG_TEXT_MAX];
	uint64_t port;
	uint64_t broadcast;
	uint64_t ttl;
	uint64_t priority;
	unsigned int line;			/* 0: it has no section */
	bool has_settings;			/* the section has more than its number */
	uint16_t fault;		/* number of the warning that leaves it down, from 1; 0: none */
	struct config_refusal bind_refusal, multicast_refusal;
};

/* logging{} and each logger_subsys{}; there CONFIG_UNSET and "" mean: as logging{} says. */
struct config_log {
	char subsys[CONFIG_TEXT_MAX];
	uint64_t to_stderr, to_logfile, to_syslog;
	char logfile[CONFIG_TEXT_MAX];
	uint64_t logfile_priority, syslog_priority, syslog_facility, blackbox_priority;
	uint64_t debug;				/* enum config_debug */
	bool has_subsys_line, has_logfile_line;	/* which may have an empty value */
	unsigned int line;
};

struct config {
	/* totem */
	uint64_t token_node_count;	/* the nodes that token_coefficient counts */
	bool is_knet;			/* The file names that transport, or none. */
	bool verbs;			/* transport iba, beside `transport` */
	uint64_t version, transport, ip_version, node_id, clear_node_high_bit;
	uint64_t netmtu, knet_mtu;		/* see config_mtu() */
	uint64_t link_mode, rrp_mode;		/* see config_link_mode() */
	uint64_t ip_dscp, iba_service_level;
	uint64_t token_ms, token_coefficient_ms, token_warning_percent, retransmits_count;
	uint64_t silence_ms, window_count, bypass;
	/* For each field of `timing`, the value of its key as the file has it. */
	uint64_t timing_given[sizeof(struct totem_timing) / sizeof(uint32_t)];
	uint64_t socket_buffer_bytes, udp_offload, block_unlisted, config_version;
	bool node_id_hint;			/* counts only where addresses leave it open */
	char cluster_name[CONFIG_TEXT_MAX];
	char keyfile[CONFIG_TEXT_MAX];		/* "": the usual one */
	struct config_sealing sealing;
	/* system */
	uint64_t sched_rr;
	char priority[CONFIG_TEXT_MAX];
	char state_dir[CONFIG_TEXT_MAX], run_dir[CONFIG_TEXT_MAX];
	uint64_t client_backlog_bytes, client_grace_ms, client_limit;
	uint64_t list_latency;		/* corosync-cmapctl reads the key */
	/* resources */
	char watchdog_device[CONFIG_TEXT_MAX];
	uint64_t watchdog_timeout_s;
	/* logging */
	uint64_t timestamp, fileline, function_name;	/* timestamp: enum config_timestamp */
	uint64_t blackbox, blackbox_bytes, blackbox_lives;
	struct config_log log;
	struct config_log subsys[CONFIG_SUBSYS_MAX];
	size_t subsys_count;

	struct config_node nodes[CONFIG_NODES_MAX];	/* ascending node ids */
	size_t node_count;
	struct config_link sections[CONFIG_SECTIONS_MAX];	/* totem.interface, in file order */
	size_t section_count;
	struct config_ids users, groups;
	struct config_replicas replicas;
	uint64_t rights_choice;		/* of the section uidgid{} that was read last */
	unsigned int quorum_line;		/* where section quorum begins; 0: there is none */
	char quorum_provider[CONFIG_TEXT_MAX];	/* config_finish() sets that in effect; "": none */
	bool provider_is_default;		/* the file does not name that one */
	/* Line of each key of the table in the first text read, 0: not there.  Of sections that may
	 * come several times: in the last of them. */
	unsigned int key_line[CONFIG_KEYS_MAX];
	bool was_read;
	struct config_habit_lines habits[CONFIG_HABITS];	/* of the text that is being read */

	/* derived */
	uint64_t cipher;		/* enum config_cipher, never CONFIG_CIPHER_UNSET */
	unsigned int cipher_line;	/* that asks for it */
	uint8_t links;			/* bit N: link N is configured */
	struct config_link link[CONFIG_LINKS_MAX];	/* by number, with defaults */
	uint16_t inherited_port;	/* see config_node_fallback_port(); 0: there is none */
	bool coefficient_written;	/* the file has a line for it */
	uint64_t device_late_ns;	/* by which a quorum device may miss its sync_timeout */
	uint64_t survived_ms;		/* the longest pause or outage that excludes no node */
	struct totem_timing timing;
	bool on_proxmox;		/* the daemon finds that out */
};

enum config_report_kind { CONFIG_NOTE, CONFIG_WARNING, CONFIG_ERROR };

struct config_report {
	enum config_report_kind kind;
	bool is_invalid;		/* see config_tolerate() */
	char text[CONFIG_REPORT_BYTES_MAX];	/* "corosync.conf:12: totem.tokne: …" */
};

struct config_reports {
	struct config_report *report;	/* CONFIG_REPORTS_MAX of them */
	size_t count;
	size_t lost_count;		/* did not fit */
	size_t error_count;
};

int config_reports_init(struct config_reports *reports);
void config_reports_done(struct config_reports *reports);
/* line 0: none. */
void config_report(struct config_reports *reports, enum config_report_kind kind,
    const char *file, unsigned int line, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Warns of an invalid setting with which the daemon runs only because Corosync 3 does.  The report
 * is marked, so that corosync-setup can refuse to write such a setting. */
void config_tolerate(struct config_reports *reports, const char *file, unsigned int line,
    const char *format, ...) __attribute__((format(printf, 4, 5)));

/* All defaults. */
void config_init(struct config *config);
/* Every setting is as logging{} says. */
void config_log_unset(struct config_log *log);
/* Read one file's text into `config`.  Problems go to `reports`.  0, or -EBADMSG when the text's
 * structure is broken: then the rest was not read, and config_finish() would only mislead. */
int config_read_text(struct config *config, const char *file, const char *text, size_t len,
    struct config_reports *reports);
/* After all text: check values against each other and derive what follows from them. */
void config_finish(struct config *config, const char *file, struct config_reports *reports);
/* The file, uidgid.d beside it, and config_finish().  0; -EBADMSG: there were errors; or the -errno
 * of opening and reading it, reported too.  The caller frees the file's text; it is NULL if the
 * file could not be read. */
int config_load_text(struct config *config, const char *file, struct config_reports *reports,
    char **ret_text, size_t *ret_len);
/* Settings of the section quorum that contradict each other; `text` is the file's. */
void config_check_votes(struct config *config, const char *file, const char *text, size_t len,
    struct config_reports *reports);

/* One line that says how long a node may be silent, and how to change that. */
void config_timing_text(const struct config *config, char text[CONFIG_TEXT_MAX]);
/* The silence that is survived during patience: that of a file without silence_timeout, within the
 * limits for which users set that key, and at least the usual one. */
uint64_t config_long_silence_ms(const struct config *config);
struct totem_timing config_timing_in_use(const struct config *config, bool is_patient);
/* The frames that all members may send in one rotation.  With 0, the ring chooses. */
uint32_t config_window_in_use(const struct config *config);
/* Lengthens that time if the quorum device needs it.  config_check_votes() calls this. */
void config_timing_device(struct config *config, uint64_t timeout_ns, uint64_t sync_timeout_ns);
bool config_is_on_proxmox(void);
/* Warns on a node of Proxmox if that time is too long. */
void config_check_proxmox(const struct config *config, const char *file,
    struct config_reports *reports);

/* Parts of config_finish(). */
void config_finish_nodes(struct config *config, const char *file, struct config_reports *reports);
void config_finish_links(struct config *config, const char *file, struct config_reports *reports);
void config_finish_addresses(struct config *config, const char *file,
    struct config_reports *reports);
void config_finish_timing(struct config *config, const char *file, struct config_reports *reports);
void config_finish_sealing(struct config *config, const char *file,
    struct config_reports *reports);
void config_finish_quorum(struct config *config, const char *file, struct config_reports *reports);
void config_finish_logging(const struct config *config, const char *file,
    struct config_reports *reports);
/* Looks at the file system: can the log file be written, if one is wanted? */
void config_check_logfile(const struct config *config, const char *file,
    struct config_reports *reports);
/* Looks at the file system: the daemon ends without its run directory, and runs without its state
 * directory. */
void config_check_directories(const struct config *config, const char *file,
    struct config_reports *reports);
/* Looks at the file system: is the engine of the quorum provider installed? */
void config_check_provider(const struct config *config, const char *engine_dir, const char *file,
    struct config_reports *reports);

/* The nice value that `system.priority` means; a number outside the range means its nearest end.
 * False: it means none. */
bool config_nice_read(const char *text, int *ret_nice);
/* For `corosync -t`: a daemon warns when it sets the priority. */
void config_check_priority(const struct config *config, const char *file,
    struct config_reports *reports);
/* False: a node's id is made from the address of its name, which is not known yet. */
bool config_ids_complete(const struct config *config);
/* Position in `nodes` of that id, or -ENOENT. */
int config_node_index(const struct config *config, uint32_t node_id);
/* The node's address on the lowest link that it has. */
const char *config_node_address(const struct config_node *node);
/* "node 7", or "node 'alpha'" while its id is not known. */
const char *config_node_text(const struct config_node *node, char text[CONFIG_TEXT_MAX]);

/* Whether the file gives only loopback addresses.  Of names, only "localhost" counts, because the
 * daemon looks for another address if the hosts file gives a node's name such a one. */
bool config_is_on_loopback(const struct config *config);
bool config_has_link(const struct config *config, uint32_t link);
uint32_t config_first_link(const struct config *config);
uint16_t config_node_port(const struct config *config, const struct config_node *node,
    uint32_t link);
/* Link 0 without a section also uses the port of another link's section, because existing clusters
 * may have no other port open.  In all other cases this is config_node_port(). */
uint16_t config_node_fallback_port(const struct config *config, const struct config_node *node,
    uint32_t link);
enum totem_link_mode config_link_mode(const struct config *config);
/* The warning about a link or an address that `next` leaves down, unless `now` does so too; or
 * NULL.  `reports` are those of `next`, whose ids are complete. */
const char *config_link_fault_new(const struct config *now, const struct config *next,
    const struct config_reports *reports);
/* The traffic class of the packets of an address family. */
uint8_t config_dscp(const struct config *config, int family);
/* Whether nodes that the file does not list may join. */
bool config_admits_unlisted(const struct config *config);
/* The largest IP packet that may be sent now, and the largest that a reload can allow. */
uint32_t config_mtu(const struct config *config);
uint32_t config_mtu_most(const struct config *config);
#endif
