# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The steps of which the commands consist.

    plan      the list of a command's steps, which judges them
    leave     a daemon stops, with final_leave for a node that does not return
    join      a daemon starts
    restart   both in one job
    reboot    both, with a reboot between them
    load      the daemons reload
    rollback  whether a change of the voters may be rolled back
"""
