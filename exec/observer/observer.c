/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Passes each event to the parts of the observer, in the order of their log lines.
 */
#include <errno.h>
#include <stdlib.h>

#include "exec/observer/internal.h"

int
observer_new(const struct observer_config *config, struct observer **ret_observer)
{
	struct observer *o = calloc(1, sizeof *o);

	if (o == nullptr)
		return -ENOMEM;
	o->config = *config;
	o->silences.table = config->silences;
	o->silences.timing = &config->ring->timing;
	o->silences.own_id = config->ring->node_id;
	*ret_observer = o;
	return 0;
}

void
observer_totem_set(struct observer *o, const struct totem *totem)
{
	o->totem = totem;
}

struct observer *
observer_free(struct observer *o)
{
	if (o != nullptr)
		silence_watch_end(&o->silences, shell_now_ns());
	free(o);
	return nullptr;
}

void
observer_reloaded(struct observer *o, uint64_t late_warning_ns)
{
	o->config.late_warning_ns = late_warning_ns;
	history_reloaded(o);
}

bool
observer_configuration(struct observer *o, const struct totem_configuration *config)
{
	bool is_logged;

	record_configuration(config);
	if (config->kind == TOTEM_REGULAR)
		history_configuration(o, config);
	silence_watch_configuration(&o->silences, config, shell_now_ns());
	lists_configuration(o, config);
	alerts_configuration(o, config);
	is_logged = notices_configuration(o, config);
	rules_log(o);
	return is_logged;
}

void
observer_notice(struct observer *o, const struct totem_output *output,
    const struct observer_source *from)
{
	if (output->notice == TOTEM_NOTICE_PAUSED)
		lists_paused(o);
	record_notice(o, output);
	if (!paths_notice(o, output))
		notices_say(o, output, from);
	alerts_notice(o, output);
}

void
observer_heard(struct observer *o, uint32_t sender, uint64_t now_ns)
{
	history_heard(&o->history, sender, now_ns);
}

void
observer_datagram(struct observer *o, const struct observer_source *from, uint32_t sender,
    enum totem_drop drop, const uint8_t *data, size_t len)
{
	/* This runs for each datagram, and there has hardly ever been another version. */
	if (o->notices.stranger_next != 0)
		notices_heard(o, from, drop);
	if (drop == TOTEM_DROP_MAGIC || drop == TOTEM_DROP_SHORT)
		sealing_unreadable(o, from->address, data, len);
	if (drop == TOTEM_DROP_UNKNOWN_NODE)
		lists_unlisted(o, from, sender);
}

void
observer_turn(struct observer *o, uint64_t now_ns, uint64_t due_ns, bool active)
{
	if (now_ns >= o->health_ns) {
		health_turn(o, now_ns);
		alerts_turn(o, now_ns);
	}
	record_turn(o, now_ns, due_ns, active);
}
