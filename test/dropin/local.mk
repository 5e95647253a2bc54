# SPDX-License-Identifier: BSD-3-Clause
cluster_tests += test/cluster/compatibility/dropin.test
EXTRA_DIST += test/dropin/README.md test/dropin/cases.py test/dropin/compare \
	test/dropin/differences test/dropin/keys.py test/dropin/machines.py test/dropin/verdicts.py
