# SPDX-License-Identifier: BSD-3-Clause
"""Tests against a running daemon.  test/daemon/python/test_python.sh starts it."""
