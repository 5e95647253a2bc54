#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Sends each line of the input to the Unix socket in the argument, and prints the answer.

The answer is "absent" if the server does not run or ends.
"""
import socket
import sys

for line in sys.stdin.buffer:
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect(sys.argv[1])
            connection.sendall(line)
            answer = connection.makefile().readline()
    except OSError:
        answer = ""
    print(answer.rstrip("\n") or "absent", flush=True)
