#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests a few faults of each loop.  test/fault/faults tests all of them in two minutes, and
# `test/fault/faults --verbose --subject serve --class alloc --at 7` tests one.
exec timeout 1800 test/fault/faults --sample
