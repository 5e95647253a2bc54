# SPDX-License-Identifier: BSD-3-Clause
"""Tests against a running daemon.  test/daemon/test_python.sh starts it."""
