# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
# shellcheck shell=sh

# Sets $gevent_python to an interpreter that has gevent, or skips the case.
gevent_find()		# TEXT
{
	for gevent_python in "${PYTHON:-python3}" /usr/bin/python3; do
		"$gevent_python" -c 'import gevent' 2> /dev/null && return
	done
	skip "$1" "gevent is not installed."
	return 1
}
