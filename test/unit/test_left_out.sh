#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Reports the tests that the make files leave out because configure has not found a library.
. "$(dirname "$0")/../support/check.sh"
built config.status

case $(sed -n 's/^S\["HAVE_VERBS_TRUE"\]=//p' config.status) in
'""') echo "ok - the tests of InfiniBand are built" ;;
'"#"') skip "the tests of InfiniBand" "The build has no libibverbs." ;;
*) echo "not ok - configure does not know HAVE_VERBS"; exit 1 ;;
esac
