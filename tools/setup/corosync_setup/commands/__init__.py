# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The commands that change a cluster.  A module with commands_add() is listed in main.COMMANDS.

    members    init, add and key, with node_list for the edit that remove shares
    newcomer   the start of Pacemaker at the end of add
    remove     that command up to its reload
    removal    the steps that follow the reload
    resumption the end of an interrupted remove before the next command, with removal_record
    dissolve   remove --dissolve
    configure  set and link, with consequences for their notes
    service    stop and start
    reboot     restart --reboot
    rolling    the order of the nodes in restart and upgrade

    device, restart, sync, upgrade, witness: the commands of these names
"""
