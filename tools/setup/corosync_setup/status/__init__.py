# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command status.

    command          its options and its screen
    census           the visits of all nodes, within a fixed time
    verdict          the conclusions
    pacemaker        those about Pacemaker
    unchecked        the answers that are missing, and why
    unloaded         the dangers of files that the daemons have not loaded
    remarks          the notes that do not change the result
    proxmox          the advice that does not work there
    failover         the conclusions of --failover
    failover_screen  their screen
    silences         the longest outages of all nodes
"""
