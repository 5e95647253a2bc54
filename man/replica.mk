# SPDX-License-Identifier: BSD-3-Clause
dist_man_MANS += man/replica_barrier.3 man/replica_dispatch.3 man/replica_fd_get.3 \
	man/replica_finalize.3 man/replica_initialize.3 man/replica_overview.3 man/replica_restart.3 \
	man/replica_status_get.3 man/replica_submit.3 man/replica_close.3 \
	man/replica_leading_term.3 man/replica_resign.3 man/replica_digest_async.3 \
	man/replica_snapshot_async.3
