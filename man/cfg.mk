# SPDX-License-Identifier: BSD-3-Clause
# Pages for <corosync/cfg.h> and <corosync/client.h>; small ones share one, under each of their names.
dist_man_MANS += \
	man/corosync_cfg_dispatch.3 man/corosync_cfg_fd_get.3 man/corosync_cfg_finalize.3 \
	man/corosync_cfg_get_node_addrs.3 man/corosync_cfg_ignore.3 man/corosync_cfg_initialize.3 \
	man/corosync_cfg_kill_node.3 man/corosync_cfg_links_get.3 \
	man/corosync_cfg_local_get.3 man/corosync_cfg_node_status_get.3 \
	man/corosync_cfg_nodes_get.3 man/corosync_cfg_overview.3 man/corosync_cfg_reload_config.3 \
	man/corosync_cfg_patience.3 man/corosync_cfg_reload_config_force.3 \
	man/corosync_cfg_reopen_log_files.3 man/corosync_cfg_replyto_shutdown.3 \
	man/corosync_cfg_ring_status_get.3 man/corosync_cfg_service_load.3 \
	man/corosync_cfg_service_unload.3 man/corosync_cfg_trackstart.3 man/corosync_cfg_trackstop.3 \
	man/corosync_cfg_try_shutdown.3 man/corosync_client.3 man/corosync_client_call.3 \
	man/corosync_client_close.3 man/corosync_client_connect.3 man/corosync_client_dispatch.3 \
	man/corosync_client_fd_get.3 man/corosync_client_send.3
