# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command switch.

    command      its steps, in both directions
    survey       the checks before and after them, and the journal
    defaults     the key and the quorum provider, for which the daemons have different defaults
    obstacles    the resources that would not survive a switch
    maintenance  Pacemaker's restart while resources run
    packages     the packages that travel to the hosts
"""
