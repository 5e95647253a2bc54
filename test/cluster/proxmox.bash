# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Makes lib.bash start daemons that take their machine for a Proxmox host.
# shellcheck shell=bash disable=SC2154,SC2317

# The daemon recognises Proxmox by /etc/pve.
daemon_exec()		# I
{
	# shellcheck disable=SC2016  # The inner shell expands these.
	in_node_exec "$1" unshare --mount sh -c \
	    'mount -t tmpfs none /etc && mkdir /etc/pve && exec "$@"' sh "$corosync" -f \
	    -i "$(instance "$1")" --run-dir "$work/n$1/run" -c "$work/n$1/corosync.conf"
}
