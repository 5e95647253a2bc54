#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs in place of the unit tests where they cannot be built, so that the summary names them.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/support/check.sh"
skip_all "The unit tests in C need the library check."
