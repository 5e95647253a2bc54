# SPDX-License-Identifier: BSD-3-Clause
# The checks of the source tree.
TESTS += scripts/tidy scripts/lint
EXTRA_DIST += scripts/compiler scripts/shell/on
EXTRA_DIST += scripts/tidy scripts/tidy.awk scripts/lint scripts/lint.accepted scripts/lint.h \
	scripts/lint.awk .clang-tidy scripts/lint.exempt .eslintrc.json .flake8 .shellcheckrc \
	scripts/sources scripts/unconfigured .gitignore
TESTS += test/unit/test_in_tree.sh
EXTRA_DIST += test/unit/test_in_tree.sh

.PHONY: tidy lint-options
# The options for scripts/lint and test/analyze.sh, one on each line, without the tree's directories.
lint-options:
	@printf '%s\n' $(filter -std=%,$(C_STANDARD)) $(filter-out -Werror,$(WARN_CFLAGS)) \
	    $(filter-out -I%,$(AM_CPPFLAGS)) -DCS_LIBDIR='"$(libdir)"' \
	    -DCPG_ENGINES_DIR='".libs"' $(patsubst -I%,-isystem%,$(QB_CFLAGS) $(NSS_CFLAGS) \
	    $(JSON_CFLAGS) $(CHECK_CFLAGS) $(VERBS_CFLAGS) $(PROTON_CFLAGS))
tidy:
	$(srcdir)/scripts/tidy $(srcdir)
