# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The edit of the node list that add and remove share."""
from .. import Failure
from ..cluster import Cluster, changes_show, equal_check, pair_note
from ..options import Options
from ..run import Run, say
from ..settings import WITNESS, Node, Settings


def changed(cluster: Cluster, nodes: list[Node], present: bool, two_node: bool, run: Run
            ) -> dict[int, Settings]:
    """Returns the file of each host with or without these nodes."""
    files = cluster.numbered()
    for node in nodes:
        files = {number: file.changed(node, present, two_node and node is nodes[-1])
                 for number, file in files.items()}
    first = next(iter(files.values()))
    equal_check(list(files.values()))
    changes_show(run, first.host.text, first.text)
    return files


def two_nodes_check(file: Settings, options: Options) -> None:
    if options.two_node and len(file.nodes) != 2:
        raise Failure(f"--two-node does not suit a cluster of {len(file.nodes)} nodes.")
    if file.has_device:
        if options.two_node:
            raise Failure("--two-node does not suit a cluster with a quorum device.")
        if len(file.nodes) % 2 and file.keys.get("quorum.device.net.algorithm") != "lms":
            say("Note: With an odd number of nodes, a quorum device with the algorithm ffsplit "
                "tolerates no more failures than the nodes alone. 'device remove' and 'device add' "
                "change it to lms.")
    elif len(file.nodes) == 2 and WITNESS not in file.keys and not file.is_on("quorum.two_node"):
        pair_note(file)
