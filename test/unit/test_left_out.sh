#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Reports the tests that the make files leave out because configure has not found a library.
. "$(dirname "$0")/../support/check.sh"
built config.status

part()			# CONDITIONAL TESTS LIBRARY
{
	case $(sed -n "s/^S\[\"$1_TRUE\"\]=//p" config.status) in
	'""') echo "ok - $2 are built" ;;
	'"#"') skip "$2" "The build has no $3." ;;
	*) echo "not ok - configure does not know $1"; exit 1 ;;
	esac
}
part HAVE_NSS "the tests of encryption" NSS
part HAVE_VERBS "the tests of InfiniBand" libibverbs
