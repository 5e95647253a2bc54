# SPDX-License-Identifier: BSD-3-Clause
# Alerts for Prometheus, on the metrics that corosync-top --metrics writes.  docs/monitoring.md
# explains each.
groups:
  - name: corosync
    rules:
      - alert: CorosyncDown
        expr: corosync_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No corosync daemon answers on {{ $labels.instance }}"
          description: "Start it, or read its last events with: corosync-fplay | tail -n 30"

      - alert: CorosyncMetricsOld
        expr: time() - node_textfile_mtime_seconds{file=~".*corosync.prom"} > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The metrics of corosync on {{ $labels.instance }} are {{ $value | humanizeDuration }} old"
          description: "The daemon hangs, or corosync-metrics.service is not running."

      - alert: CorosyncNoQuorum
        expr: corosync_quorate == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: "Programs that need quorum have stopped there.  corosync-quorumtool shows which nodes are missing."

      - alert: CorosyncUnprotected
        expr: >-
          min by (cluster) (corosync_witness_protects
          * on (instance) group_left (cluster) corosync_cluster_info) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The witness of {{ $labels.cluster }} cannot break every tie"
          description: "If the cluster splits in half, or half of its nodes fail, it may lose quorum.  corosync-quorumtool shows which half would stay quorate, and why the other would not."

      - alert: CorosyncWitnessUnusable
        expr: corosync_witness_usable == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the witness, the tie-breaker on shared storage"
          description: "corosync-quorumtool on that node names the fault."

      - alert: CorosyncQuorumDeviceNotVoting
        expr: corosync_quorum_device_voting == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The quorum device does not vote for {{ $labels.instance }}"
          description: "Check that corosync-qdevice runs there and reaches corosync-qnetd: corosync-qdevice-tool -s"

      - alert: CorosyncNodeAbsent
        expr: >-
          min by (cluster, node, name) (corosync_node_member
          * on (instance) group_left (cluster) corosync_cluster_info) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.name }}) of {{ $labels.cluster }} is missing from the membership of at least one other node"
          description: "Its daemon or its network is down.  Run corosync-cfgtool -s on that node and on another one."

      - alert: CorosyncNodeSick
        expr: >-
          max by (cluster, node, name) (quantile_over_time(0.75, corosync_node_sick[3m])
          * on (instance) group_left (cluster) corosync_cluster_info) >= 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.name }}) of {{ $labels.cluster }}{{ if lt $value 2.0 }}, or a path to it,{{ end }} is degraded and delays messages"
          description: "Its replies are lost or late.  Check its load and the network."

      - alert: CorosyncLinkDown
        expr: >-
          corosync_link_connected == 0
          unless ignoring (link) corosync_node_member == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} between {{ $labels.instance }} and node {{ $labels.node }} ({{ $labels.name }}) is down"
          description: "The node is still a member.  corosync-cfgtool -s shows which direction fails."

      - alert: CorosyncLinkLossy
        expr: avg_over_time(corosync_link_loss_ratio[5m]) > 0.01
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} from {{ $labels.instance }} to node {{ $labels.node }} ({{ $labels.name }}) loses {{ $value | humanizePercentage }} of its packets"
          description: "Check the cables and the switch ports between these nodes."

      - alert: CorosyncNoRing
        expr: corosync_ring_attempts > 3
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot form a ring"
          description: "Its packets probably do not get through.  Check the firewall and the network."

      - alert: CorosyncNodeExcluded
        expr: >-
          max by (cluster) (increase(corosync_unplanned_exclusions_total[15m])
          * on (instance) group_left (cluster) corosync_cluster_info) > 0
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has lost a node without a clean stop in the last 15 minutes"
          description: "The node crashed, lost power or its network, or was fenced.  To see which node and why, run: corosync-fplay --cluster --explain --since -30m"

      - alert: CorosyncRingUnstable
        expr: increase(corosync_unplanned_rings_total[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Failures have changed the membership on {{ $labels.instance }} about {{ $value | printf \"%.0f\" }} times in 15 minutes"
          description: "A node or a link is flapping.  corosync-fplay --cluster --explain names the cause of each change."

      - alert: CorosyncFramesLost
        expr: >-
          rate(corosync_frames_requested_total[5m])
          / ignoring (direction) rate(corosync_frames_total{direction="received"}[5m]) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the data packets for {{ $labels.instance }} are lost"
          description: "Check the network, unless the alert CorosyncBufferFull also fires for this node."

      - alert: CorosyncBufferFull
        expr: rate(corosync_datagrams_lost_total{cause="receive buffer"}[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops packets because its receive buffer is full"
          description: "The daemon gets too little CPU time, or totem.socket_buffer is too small."

      - alert: CorosyncSlowClient
        expr: corosync_client_unread_bytes > 8e6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.program }} on {{ $labels.instance }} does not read its events"
          description: "{{ $value | humanize1024 }}B of events are queued for it.  If the queue keeps growing, all nodes have to send more slowly."

      - alert: CorosyncSlowed
        expr: >-
          sum without (by) (rate(corosync_window_limited_total{by=~"slow node|slow clients"}[5m]))
          / sum without (by) (rate(corosync_window_limited_total[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A slow node or client limits what {{ $labels.instance }} can send"
          description: "corosync-top on each node shows which client does not read its events, and which node is falling behind."

      - alert: CorosyncLatency
        expr: histogram_quantile(0.99, rate(corosync_message_latency_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The slowest 1 % of the messages from {{ $labels.instance }} take {{ $value | humanizeDuration }} or more to be delivered"
          description: "corosync-top shows what limits the throughput."

      - alert: CorosyncReplicasDown
        expr: corosync_replicas_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no ready replica of {{ $labels.group }}"
          description: "corosync-replicatool shows the reason and the remedy."

      - alert: CorosyncReplicasLost
        expr: corosync_replicas_lost == 1 and corosync_replicas_durable == 1 unless corosync_replicas_lost offset 1d == 1
        labels: {severity: critical}
        annotations:
          summary: "The replicas of {{ $labels.group }} started with an empty state, although they have data directories"
          description: "Mount their volumes and start them again, or restore a backup."

      - alert: CorosyncReplicasDegraded
        expr: 0 < corosync_replicas_ready < corosync_replicas_expected
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} replicas of {{ $labels.group }} are ready"
          description: "corosync-replicatool shows on which nodes a replica is not ready."
