/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 * counter [AMOUNT]: add to the counter and print its value; counter -f: print each new value
 *	cc -o counter counter.c $(pkg-config --cflags --libs libcorosync_client)
 */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <corosync/client.h>
#include "counter.h"

static void
print(corosync_client_handle_t handle, uint32_t event, const void *value, size_t len, void *context)
{
	printf("%" PRIu64 "\n", *(const uint64_t *) value);
	fflush(stdout);
}

int
main(int argc, char **argv)
{
	uint64_t amount = argc > 1 ? strtoumax(argv[1], NULL, 10) : 0, value = 0;
	corosync_client_handle_t handle;
	size_t len = 0;
	cs_error_t error = corosync_client_connect(&handle, "counter", print, NULL);

	if (error == CS_OK && argc > 1 && argv[1][0] == '-')
		error = corosync_client_dispatch(handle, CS_DISPATCH_BLOCKING);
	while (error == CS_OK && len == 0)
		error = corosync_client_call(handle, COUNTER_ADD, &amount, sizeof amount, &value,
		    sizeof value, &len);
	if (error != CS_OK)
		errx(1, "%s%s", cs_strerror(error), error == CS_ERR_ACCESS ? ": use sudo" : "");
	print(handle, COUNTER_VALUE, &value, sizeof value, NULL);
	return 0;
}
