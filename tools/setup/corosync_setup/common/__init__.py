# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The code that both the agent and the command need.  It imports no other package.

    protocol   the lines between the two
    questions  the table of the survey's questions
    checks     the table of the checks that can refuse a command
    constants  names that both use, with sides for switch, and witness
    programs   running a program
    waiting    the one loop in which all steps wait
    delays     warnings about timeouts while a command waits
    probe      name lookups, and the addresses of this machine
    edit       changes in the text of corosync.conf

    cib, crm_mon, fence_delays, fencing, quorum, remarks: the formats of answers
"""
