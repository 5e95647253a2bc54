/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The secret key or the cipher changes by a reload.  The daemon sends with one key, and accepts a
 * second one meanwhile.  "No encryption" counts as a key.  The cfg engine says when each step is
 * due (exec/engines/cfg/cfg_key.c).  Keys come only from files, and never over the network.
 */
#include <errno.h>
#include <string.h>

#include "exec/daemon/reload_internal.h"
#include "exec/log/log.h"
#include "exec/ring/shell.h"

#define STRANGE_PAUSE_NS	UINT64_C(1000000000)	/* between two readings of the file */

void
reload_key_tell(const struct daemon *d, struct reload_file *file, struct cs_config_file *told,
    struct text *print)
{
	told->key_is_new = file->key_is_new = !daemon_key_equal(d->keys.own, file->key);
	if (!told->key_is_new)
		return;
	told->keeps_cipher = file->config.cipher == d->config.cipher;
	told->key_is_heard = file->key != nullptr
	    ? crypto_recognises(file->key, d->strange, sizeof d->strange)
	    : d->strange_ns != 0 && !crypto_is_sealed(d->strange, sizeof d->strange);
	if (file->key == nullptr)
		text_add(print, "none");
	for (size_t i = 0; file->key != nullptr && i < CRYPTO_PRINT_BYTES; i++)
		text_add(print, "%02x", crypto_print(file->key)[i]);
}

int
reload_key_step(struct reload *reload, enum cs_key_step step)
{
	struct daemon *d = reload->daemon;
	struct reload_file *file = reload->next;
	struct crypto *before = d->keys.other;

	if (step == CS_KEY_ACCEPT && (file == nullptr || !file->key_is_new))
		return -EINVAL;
	for (uint32_t link = 0; step == CS_KEY_GREET && link < NET_LINKS_MAX; link++)
		if (links_net(shell_links(d->shell), link) != nullptr)
			net_keys_greet(links_net(shell_links(d->shell), link));
	if (step == CS_KEY_GREET || (step == CS_KEY_FORGET && !d->keys.has_other))
		return 0;
	d->keys.has_other = step == CS_KEY_ACCEPT;
	d->keys.other = d->keys.has_other ? file->key : nullptr;
	if (d->keys.has_other)
		file->key = nullptr;
	shell_keys_set(d->shell, &d->keys);
	(void) crypto_free(before);
	return 0;
}

int
reload_key_use(struct daemon *d, const struct reload_file *file)
{
	if (!file->key_is_new)
		return 0;
	if (!d->keys.has_other)
		return -EINVAL;
	d->keys = (struct net_keys) { .own = d->keys.other, .has_other = true,
	    .other = d->keys.own };
	d->config.cipher = file->config.cipher;
	d->strange_ns = 0;
	memset(d->strange, 0, sizeof d->strange);
	shell_keys_set(d->shell, &d->keys);
	if (d->keys.own == nullptr)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "This node sends unencrypted packets now.");
	else
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "This node encrypts its packets with the new "
		    "key now.");
	return 0;
}

void
reload_on_stranger(void *daemon, const uint8_t *data, size_t len)
{
	struct daemon *d = daemon;
	const uint64_t now_ns = shell_now_ns();

	memset(d->strange, 0, sizeof d->strange);
	memcpy(d->strange, data, len < sizeof d->strange ? len : sizeof d->strange);
	if (d->strange_ns != 0 && now_ns - d->strange_ns < STRANGE_PAUSE_NS)
		return;
	d->strange_ns = now_ns;
	(void) kv_set_u64(d->store, CS_KEY_STRANGER, now_ns);
}
