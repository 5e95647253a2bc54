# SPDX-License-Identifier: BSD-3-Clause
# libquorum, libvotequorum, and votes.
dist_man_MANS += man/corosync-quorumtool.8 man/quorum_context_get.3 \
	man/quorum_context_set.3 man/quorum_dispatch.3 man/quorum_fd_get.3 \
	man/quorum_finalize.3 man/quorum_getquorate.3 man/quorum_initialize.3 \
	man/quorum_model_initialize.3 man/quorum_overview.3 man/quorum_trackstart.3 \
	man/quorum_trackstop.3 man/votequorum.5 man/votequorum_context_get.3 \
	man/votequorum_context_set.3 man/votequorum_dispatch.3 man/votequorum_fd_get.3 \
	man/votequorum_finalize.3 man/votequorum_getinfo.3 man/votequorum_initialize.3 \
	man/votequorum_get_qdevice_extra_info.3 man/votequorum_model_initialize.3 \
	man/votequorum_set_qdevice_extra_info.3 \
	man/votequorum_overview.3 man/votequorum_qdevice_master_wins.3 \
	man/votequorum_qdevice_poll.3 man/votequorum_qdevice_register.3 \
	man/votequorum_qdevice_unregister.3 man/votequorum_qdevice_update.3 \
	man/votequorum_setexpected.3 man/votequorum_setvotes.3 \
	man/votequorum_trackstart.3 man/votequorum_trackstop.3
