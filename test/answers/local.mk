# SPDX-License-Identifier: BSD-3-Clause
cluster_tests += test/answers/answers.test
EXTRA_DIST += test/answers/ask.py test/answers/calls.py test/answers/clients.py \
	test/answers/compare.py test/answers/dispatch.py test/answers/losses.py \
	test/answers/record.py test/answers/differences
