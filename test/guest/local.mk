# SPDX-License-Identifier: BSD-3-Clause
# What the tests with guests of QEMU share.
EXTRA_DIST += test/guest/guest.bash test/guest/init test/guest/kernel.bash
