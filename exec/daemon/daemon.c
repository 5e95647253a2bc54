/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Makes the parts of the daemon, and takes them down.
 */
#include <config.h>

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/base/assert.h"
#include "exec/address/address_watch.h"
#include "exec/daemon/blackbox.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/services/engines.h"
#include "exec/lastword/last_words.h"
#include "exec/address/local.h"
#include "exec/log/log.h"
#include "exec/os/loop_room.h"
#include "exec/daemon/notify.h"
#include "exec/log/recorder.h"
#include "exec/daemon/reload.h"
#include "exec/ring/shell.h"
#include "exec/state/silences_file.h"
#include "exec/address/start.h"
#include "exec/os/work.h"
#include "exec/store/store.h"
#include "exec/ipc/ipc.h"

/* --- beginning ------------------------------------------------------------------------------- */

static void
totem_config_fill(struct daemon *d, uint32_t node_id, uint32_t frame_bytes_max,
    struct totem_config *totem)
{
	const struct config *config = &d->config;

	totem->node_id = node_id;
	totem->incarnation = clock_read_ns(CLOCK_REALTIME);
	totem->cluster_hash = totem_cluster_hash(config->cluster_name);
	if (getrandom(&totem->seed, sizeof totem->seed, GRND_NONBLOCK) != sizeof totem->seed)
		totem->seed = totem->incarnation ^ (uint64_t) getpid();
	totem->ring_seq_floor = d->ring_seq_floor;
	totem->frame_bytes_max = frame_bytes_max;
	totem->window_frames_max = config_window_in_use(config);
	totem->learn_peers = config_admits_unlisted(config);
	totem->timing = config_timing_in_use(config, /* is_patient= */ false);
	totem->stores_holders = d->config.quorum_provider[0] != '\0';
	totem->holders = d->promises.has_found ? &d->promises.found.list : nullptr;
	totem->promises = &d->promises.table;
	totem->promises_since_ns = d->promises.since_ns;
}

/* Only quorum depends on promises. */
static void
promises_begin(struct daemon *d)
{
	int r;

	if (d->config.quorum_provider[0] == '\0')
		return;
	r = promises_open(&d->promises, d->instance.run_dir, d->instance.state_dir);
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The quorum leases that this node grants "
		    "cannot be stored in a file: %s.  After a restart, it may take longer to "
		    "become quorate.", strerror(-r));
	else if (d->promises.is_blank && !d->promises.has_found)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "There is no record of the leases that this "
		    "node has granted, which is normal at the first start.  Other nodes might "
		    "still count its vote.  To rule out a second quorum, the vote counts here "
		    "only once all nodes of the node list are present, or those leases would "
		    "have expired.");
}

static int
on_begin(void *host, uint32_t node_id)
{
	struct daemon *d = host;
	struct shell_config config = {
		.loop = d->loop,
		.log = daemon_on_log, .storage = daemon_on_storage, .stranger = reload_on_stranger,
		.words = d->words, .silences = d->silences, .name = daemon_node_name,
		.late_warning_ns = d->config.timing.token_ns * 8 / 10,
		.token_late_ns = d->config.timing.token_ns / 100
		    * d->config.token_warning_percent,
		.moved = daemon_on_moved, .host = d,
	};
	const struct plan_view view = start_view(d->start);
	struct shell_plan plan;
	uint32_t ids[CONFIG_NODES_MAX];
	char why[LOCAL_WHY_MAX];
	int r;

	cs_assert(d->shell == nullptr);
	daemon_links_plan(d, &view, &plan);
	for (size_t i = 0; i < plan.node_count; i++)
		ids[i] = plan.node[i].node_id;
	if (daemon_transport_begin(d, why, sizeof why) < 0) {
		daemon_refuse(d, PROCESS_EXIT_CONFIG, "%s", why);
		return 0;
	}
	daemon_links_fill(d, &config);
	config.promises = &d->promises;
	config.plan = &plan;
	/* The ring leaves room for the tag. */
	totem_config_fill(d, node_id, d->datagram_bytes_max
	    - (d->keys.own == nullptr ? 0 : CRYPTO_HEADER_BYTES), &config.totem);
	config.totem.sealed = d->keys.own != nullptr;
	/* Without netmtu, jumbo frames are only a possibility. */
	d->window_default = totem_window_default(d->config.netmtu == CONFIG_UNSET
	    && !d->config.verbs ? TOTEM_MTU_USUAL : config.totem.frame_bytes_max);
	config.totem.peers = ids;
	config.totem.peer_count = plan.node_count;
	r = shell_new(&config, &d->shell);
	if (r == -EADDRINUSE && d->ready_fd >= 0 && !d->port_told)
		fprintf(stderr, "corosync: another program uses the port; trying again\n");
	d->port_told = r == -EADDRINUSE;
	if (r < 0) {
		daemon_engines_wait(d);
		return r;
	}
	/* An outdated pmxcfs would accept writes beside a node that has not waited for its own. */
	if (d->config.on_proxmox)
		totem_strict_start_set(shell_totem(d->shell));
	notify_status("forming the first membership");
	d->config.node_id = node_id;
	silences_file_own(config.totem.cluster_hash ^ node_id);
	daemon_links_follow(d);
	recorder_identify(node_id, config.totem.incarnation);
	daemon_links_say(d);
	r = d->engines == nullptr ? daemon_keys_fill(d) : daemon_keys_complete(d);
	if (r == 0)
		r = reload_new(d, &d->reload);
	free(d->config_text);
	d->config_text = nullptr;
	if (r < 0) {
		daemon_refuse(d, PROCESS_EXIT_FATAL, "the configuration cannot be loaded into "
		    "cmap: %s", strerror(-r));
		return 0;
	}
	if (daemon_engines_begin(d) < 0)
		return 0;
	shell_engines_set(d->shell, d->engines);
	shell_start(d->shell);
	d->ring_has_run = true;
	return 0;
}

static bool
on_is_alone(void *host)
{
	const struct daemon *d = host;
	size_t count = 0;

	if (d->shell != nullptr)
		(void) totem_members(shell_totem(d->shell), &count);
	return count <= 1;
}

static bool
on_unreached(void *host, uint32_t link, uint32_t node_id)
{
	const struct daemon *d = host;
	const int links = shell_links_to(d->shell, node_id) & shell_links_from(d->shell, node_id);

	return (links >> link & 1) == 0;
}

/* A person who started us need not wait for a cable: we listen to signals and go on by ourselves.
 * The service manager waits, because it starts programs that need us next. */
static void
on_waiting(void *host, const char *why)
{
	struct daemon *d = host;

	if (d->ready_fd >= 0)
		fprintf(stderr, "corosync: waiting: %s; the daemon continues automatically\n", why);
	daemon_engines_wait(d);
	process_ready(&d->ready_fd);
	notify_status(why);
}

static const char *
failure_hint(int error)
{
	if (error == -EADDRINUSE)
		return " (another program uses the port)";
	if (error == -EOPNOTSUPP)
		return " (its interface is loopback, or has no multicast: IPv6 multicast does not "
		    "work there; allowed: transport udpu, or an IPv4 address)";
	return "";
}

static void
on_failed(void *host, int error, const char *why)
{
	struct daemon *d = host;

	daemon_refuse(d, error == -EINVAL ? PROCESS_EXIT_CONFIG : PROCESS_EXIT_RING, "%s%s", why,
	    failure_hint(error));
}

/* --- the whole life -------------------------------------------------------------------------- */

static int32_t
on_work(int32_t fd, int32_t revents, void *data)
{
	(void) fd, (void) revents, (void) data;
	(void) work_report(0);
	return 0;
}

static void
take_down(struct daemon *d)
{
	/* Pacemaker's cluster test suite waits for this line. */
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Unloading all Corosync service engines.");
	daemon_watchdog_end(d);
	d->start = start_free(d->start);
	d->address_watch = address_watch_free(d->address_watch);
	if (d->shell != nullptr)
		shell_engines_set(d->shell, nullptr);
	d->engines = engines_free(d->engines);
	if (d->ring_has_run)
		shell_linger(d->shell);
	d->reload = reload_free(d->reload);
	d->clients = ipc_shared_free(d->clients);
	daemon_patience_end(d);
	d->store = kv_free(d->store);
	d->shell = shell_free(d->shell);
	silences_file_end();
	promises_close(&d->promises);
	d->keys.own = crypto_free(d->keys.own);
	d->keys.other = crypto_free(d->keys.other);
	work_finish();
	d->words = last_words_free(d->words);
	(void) qb_loop_poll_del(d->loop, d->signal_fd);
	(void) close(d->signal_fd);
}

enum process_exit
daemon_run(struct daemon *d)
{
	static const struct start_handlers handlers = {
		.begin = on_begin, .found = daemon_on_found, .is_alone = on_is_alone,
		.unreached = on_unreached, .waiting = on_waiting, .failed = on_failed,
	};
	char why[KEY_FILE_WHY_MAX];
	int r;

	d->status = PROCESS_EXIT_FATAL;
	d->loop = qb_loop_create();
	d->store = kv_new(KV_CLIENT_BYTES_MAX);
	if (d->loop == nullptr || d->store == nullptr || daemon_signals_begin(d) < 0
	    || blackbox_begin(d) < 0 || daemon_patience_begin(d) < 0) {
		log_line(LOG_SUBSYS_MAIN, LOG_CRIT, "Cannot start: the main loop cannot be "
		    "created");
		return PROCESS_EXIT_FATAL;
	}
	loop_room_make(d->loop);
	notify_watchdog_begin(d->loop);
	notify_watchdog_allow(d->config.timing.silence_ns);
	process_privilege(&d->config, d->options->plain_priority);
	/* With the priority, and before there is much memory that both have. */
	r = last_words_new(&d->words);
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The process that reports a crash of this "
		    "daemon to the other nodes could not be started: %s.  They may notice a crash "
		    "later.", strerror(-r));
	promises_begin(d);
	r = daemon_state_begin(d);
	if (r == 0)
		r = qb_loop_poll_add(d->loop, QB_LOOP_HIGH, work_fd(), POLLIN, nullptr, on_work);
	if (r < 0) {
		daemon_refuse(d, PROCESS_EXIT_FATAL, "%s", strerror(-r));
	} else if (daemon_sealing_begin(d, why) < 0) {
		daemon_refuse(d, PROCESS_EXIT_CONFIG, "%s", why);
	} else {
		r = start_new(d->loop, &d->config, d->instance.state_dir, &handlers, d, &d->start);
		if (r < 0)
			daemon_refuse(d, PROCESS_EXIT_FATAL, "%s", strerror(-r));
		else
			qb_loop_run(d->loop);
	}
	take_down(d);
	qb_loop_destroy(d->loop);
	return d->status;
}
