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
          description: "The daemon hangs, or corosync-metrics.service does not run."

      - alert: CorosyncNoQuorum
        expr: corosync_quorate == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: "Programs that need quorum have stopped there.  corosync-quorumtool shows who is absent."

      - alert: CorosyncUnprotected
        expr: >-
          min by (cluster) (corosync_witness_protects
          * on (instance) group_left (cluster) corosync_cluster_info) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The witness of {{ $labels.cluster }} does not let each half go on"
          description: "corosync-quorumtool says which half could go on, and why not the other."

      - alert: CorosyncWitnessUnusable
        expr: corosync_witness_usable == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the witness"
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
          summary: "Node {{ $labels.node }} ({{ $labels.name }}) of {{ $labels.cluster }} is not in the ring of all others"
          description: "Its daemon or its network is down.  corosync-cfgtool -s on both sides shows more."

      - alert: CorosyncNodeSick
        expr: >-
          max by (cluster, node, name) (quantile_over_time(0.75, corosync_node_sick[3m])
          * on (instance) group_left (cluster) corosync_cluster_info) >= 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} ({{ $labels.name }}) of {{ $labels.cluster }}{{ if lt $value 2.0 }}, or a path to it,{{ end }} holds up the ring"
          description: "Its answers are lost or late.  Look at its load and at the network."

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
          description: "Look at the cables and the switch ports on this way."

      - alert: CorosyncNoRing
        expr: corosync_ring_attempts > 3
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot form a ring"
          description: "Frames probably do not get through: look at the firewall and the network."

      - alert: CorosyncRingUnstable
        expr: increase(corosync_rings_total[15m]) > 6
        labels: {severity: warning}
        annotations:
          summary: "The ring of {{ $labels.instance }} has changed {{ $value | humanize }} times in 15 minutes"
          description: "A node or a link comes and goes.  The log names the cause of each change."

      - alert: CorosyncFramesLost
        expr: >-
          rate(corosync_frames_requested_total[5m])
          / ignoring (direction) rate(corosync_frames_total{direction="received"}[5m]) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the frames for {{ $labels.instance }} get lost"
          description: "If there is no CorosyncBufferFull for this node, the network loses them."

      - alert: CorosyncBufferFull
        expr: rate(corosync_datagrams_lost_total{cause="receive buffer"}[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops frames because its receive buffer is full"
          description: "The daemon gets too little processor time, or totem.socket_buffer is small."

      - alert: CorosyncSlowClient
        expr: corosync_client_unread_bytes > 8e6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.program }} on {{ $labels.instance }} does not read its events"
          description: "{{ $value | humanize1024 }}B wait for it.  If they become too many, it slows down the whole ring."

      - alert: CorosyncSlowed
        expr: >-
          sum without (by) (rate(corosync_window_limited_total{by=~"slow node|slow clients"}[5m]))
          / sum without (by) (rate(corosync_window_limited_total[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A slow node or client limits what {{ $labels.instance }} can send"
          description: "corosync-top on each node shows which client does not read, and which node lacks frames."

      - alert: CorosyncLatency
        expr: histogram_quantile(0.99, rate(corosync_message_latency_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Messages of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "corosync-top shows what limits the ring."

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
          summary: "The replicas of {{ $labels.group }} began empty, although they have directories"
          description: "Mount their volumes and start them again, or restore a backup."

      - alert: CorosyncReplicasDegraded
        expr: 0 < corosync_replicas_ready < corosync_replicas_expected
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} replicas of {{ $labels.group }} are ready"
          description: "corosync-replicatool names the nodes."
