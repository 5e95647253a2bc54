# SPDX-License-Identifier: BSD-3-Clause
# A page for each command of corosync-setup; related ones share one, under each of their names.
dist_man_MANS += man/corosync-setup-add.8 man/corosync-setup-checks.7 \
	man/corosync-setup-device.8 man/corosync-setup-init.8 \
	man/corosync-setup-key.8 man/corosync-setup-link.8 \
	man/corosync-setup-remove.8 man/corosync-setup-restart.8 \
	man/corosync-setup-set.8 man/corosync-setup-start.8 \
	man/corosync-setup-status.8 man/corosync-setup-stop.8 \
	man/corosync-setup-switch.8 man/corosync-setup-sync.8 \
	man/corosync-setup-upgrade.8 man/corosync-setup-witness.8
