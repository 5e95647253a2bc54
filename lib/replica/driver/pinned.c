/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Snapshots and digests of a pinned view.  The callback hands over a function, which runs in a
 * thread of its own while the commands continue.
 */
#include "lib/replica/driver/shell.h"

/* The program may have closed the handle, because replica_close() runs snapshot(). */
static __thread struct pin *offered;
static __thread const struct pin *reading;

static cs_error_t
pin_check(replica_handle_t handle, enum pin_kind kind)
{
	if (offered == nullptr || offered->kind != kind)
		return CS_ERR_BAD_OPERATION;
	if (offered->replica->handle != handle)
		return CS_ERR_BAD_HANDLE;
	return pin_is_set(offered) ? CS_ERR_EXIST : CS_OK;
}

cs_error_t
replica_snapshot_async(replica_handle_t handle, int (*write)(void *view, int fd), void *view)
{
	const cs_error_t error = write == nullptr ? CS_ERR_INVALID_PARAM
	    : pin_check(handle, PIN_SNAPSHOT);

	if (error == CS_OK) {
		offered->write = write;
		offered->view = view;
	}
	return error;
}

cs_error_t
replica_digest_async(replica_handle_t handle, int (*compute)(void *view, void *digest), void *view)
{
	const cs_error_t error = compute == nullptr ? CS_ERR_INVALID_PARAM
	    : pin_check(handle, PIN_DIGEST);

	if (error == CS_OK) {
		offered->compute = compute;
		offered->view = view;
	}
	return error;
}

struct pin *
pin_offer(struct replica *replica, enum pin_kind kind)
{
	struct pin *pin = &replica->pins[kind];

	pin->kind = kind;
	pin->replica = replica;
	pin->write = nullptr;
	pin->compute = nullptr;
	pin->outer = offered;
	return offered = pin;
}

void
pin_withdraw(struct pin **pin)
{
	offered = (*pin)->outer;
}

/* Called and left without the lock. */
static void
pin_read(struct pin *pin)
{
	struct replica *replica = pin->replica;
	uint64_t digest[REPLICA_DIGEST_MAX / sizeof(uint64_t)];
	int result;

	(void) pthread_mutex_lock(&replica->lock);
	const uint64_t begin_ns = shell_now_ns(replica);
	const int file = replica->making.file;

	(void) pthread_mutex_unlock(&replica->lock);
	result = pin->kind == PIN_SNAPSHOT ? pin->write(pin->view, file)
	    : pin->compute(pin->view, digest);
	(void) pthread_mutex_lock(&replica->lock);
	if (pin->kind == PIN_SNAPSHOT) {
		snapshot_end_here(replica, result == 0);
	} else {
		const uint64_t now_ns = shell_now_ns(replica);

		digest_report(replica, digest, result);
		core_on_digest_thread_end(&replica->core, now_ns - begin_ns, now_ns);
	}
	pin->runs = false;
	shell_settle(replica);
	(void) pthread_cond_broadcast(&replica->ended);
	(void) pthread_mutex_unlock(&replica->lock);
}

static void *
pin_run(void *argument)
{
	struct pin *pin = argument;
	struct replica *replica = pin->replica;

	reading = pin;
	pin_read(pin);
	shell_put(replica);
	return nullptr;
}

/* The function must run even without a thread, because it releases the view. */
void
pin_start(struct pin *pin)
{
	struct replica *replica = pin->replica;

	assert(!pin->runs);
	pin->runs = process_thread_start(pin_run, pin);
	if (pin->runs) {
		(void) __atomic_add_fetch(&replica->users, 1, __ATOMIC_RELAXED);
		return;
	}
	shell_unlock(replica);
	pin_read(pin);
	shell_lock(replica);
}

bool
pins_run_elsewhere(const struct replica *replica)
{
	for (const struct pin *pin = replica->pins; pin < replica->pins + PIN_KINDS; pin++)
		if (pin->runs && pin != reading)
			return true;
	return false;
}
