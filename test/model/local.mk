# SPDX-License-Identifier: BSD-3-Clause
TESTS += test/model/voters.sh
EXTRA_DIST += test/model/voters.sh test/model/voters.pml
