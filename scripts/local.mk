# SPDX-License-Identifier: BSD-3-Clause
# The checks of the source tree.
TESTS += scripts/tidy scripts/lint
EXTRA_DIST += scripts/compiler
EXTRA_DIST += scripts/tidy scripts/tidy.awk scripts/lint scripts/lint.accepted scripts/lint.h \
	scripts/lint.accepted-newer scripts/lint.exempt .eslintrc.json .flake8 .shellcheckrc \
	scripts/sources scripts/unconfigured .gitignore
TESTS += test/unit/test_in_tree.sh
EXTRA_DIST += test/unit/test_in_tree.sh

.PHONY: tidy
tidy:
	$(srcdir)/scripts/tidy $(srcdir)
