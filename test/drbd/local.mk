# SPDX-License-Identifier: BSD-3-Clause
# corosync-setup with DRBD in two guests of QEMU.  Only test/long runs this.
EXTRA_DIST += test/drbd/drbd.test test/drbd/guests.bash test/drbd/node test/drbd/rows.py
