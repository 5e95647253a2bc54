# SPDX-License-Identifier: BSD-3-Clause
# promtool test rules conf/monitoring/corosync.rules.test.yml
rule_files: [corosync.rules.yml]
evaluation_interval: 15s
tests:
  - name: a quiet cluster raises no alert
    interval: 15s
    input_series:
      - {series: 'corosync_up{instance="a"}', values: "1x80"}
      - {series: 'corosync_quorate{instance="a"}', values: "1x80"}
      - {series: 'corosync_witness_protects{instance="a"}', values: "1x80"}
      - {series: 'corosync_witness_usable{instance="a"}', values: "1x80"}
      - {series: 'corosync_ring_attempts{instance="a"}', values: "0x80"}
      - {series: 'corosync_unplanned_rings_total{instance="a"}', values: "3x80"}
      - {series: 'corosync_unplanned_exclusions_total{instance="a"}', values: "3x80"}
      - {series: 'corosync_node_member{instance="a",node="1",name="one"}', values: "1x80"}
      - {series: 'corosync_cluster_info{instance="a",cluster="bank",node="1"}', values: "1x80"}
      - {series: 'corosync_frames_total{instance="a",direction="received"}', values: "0+1000x80"}
      - {series: 'corosync_frames_requested_total{instance="a"}', values: "0+1x80"}
      - {series: 'corosync_datagrams_lost_total{instance="a",cause="receive buffer"}', values: "5x80"}
      - {series: 'corosync_client_unread_bytes{instance="a",program="p",service="cpg"}', values: "4000x80"}
      - {series: 'corosync_window_limited_total{instance="a",by="nothing"}', values: "0+100x80"}
      - {series: 'corosync_window_limited_total{instance="a",by="slow clients"}', values: "0+1x80"}
      - {series: 'corosync_message_latency_seconds_bucket{instance="a",le="0.001024"}', values: "0+100x80"}
      - {series: 'corosync_message_latency_seconds_bucket{instance="a",le="+Inf"}', values: "0+100x80"}
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 20m
        exp_samples: []

  - name: clean stops, starts and a rolling reboot raise no alert, although the counters are reset
    interval: 15s
    input_series:
      - {series: 'corosync_cluster_info{instance="a",cluster="bank",node="1"}', values: "1x70 stale _x3 1x20"}
      - {series: 'corosync_rings_total{instance="a"}', values: "9x60 10+1x9 stale _x3 2+1x20"}
      - {series: 'corosync_unplanned_rings_total{instance="a"}', values: "5x70 stale _x3 0x20"}
      - {series: 'corosync_unplanned_exclusions_total{instance="a"}', values: "5x70 stale _x3 0x20"}
    promql_expr_test:
      - {expr: "count(count_over_time(ALERTS[1h]))", eval_time: 23m, exp_samples: []}

  - name: one fence raises one alert for 15 minutes, although the node is back at once
    interval: 15s
    input_series:
      - {series: 'corosync_cluster_info{instance="a",cluster="bank",node="1"}', values: "1x100"}
      - {series: 'corosync_cluster_info{instance="b",cluster="bank",node="2"}', values: "1x100"}
      - {series: 'corosync_unplanned_rings_total{instance="a"}', values: "0x20 1x80"}
      - {series: 'corosync_unplanned_exclusions_total{instance="a"}', values: "0x20 1x80"}
      - {series: 'corosync_unplanned_exclusions_total{instance="b"}', values: "2x20 3x80"}
    alert_rule_test:
      - {alertname: CorosyncNodeExcluded, eval_time: 5m, exp_alerts: []}
      - alertname: CorosyncNodeExcluded
        eval_time: 5m30s
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bank}
            exp_annotations:
              summary: "Cluster bank has lost a node without a clean stop in the last 15 minutes"
              description: "The node crashed, lost power or its network, or was fenced.  To see which node and why, run: corosync-fplay --cluster --explain --since -30m"
      - {alertname: CorosyncRingUnstable, eval_time: 5m30s, exp_alerts: []}
      - {alertname: CorosyncNodeExcluded, eval_time: 21m, exp_alerts: []}

  - name: a node that fails four times makes the ring unstable
    interval: 15s
    input_series:
      - {series: 'corosync_unplanned_rings_total{instance="a"}', values: "0x60 1x8 2x8 3x8 4x8"}
    alert_rule_test:
      - alertname: CorosyncRingUnstable
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: "Failures have changed the membership on a about 4 times in 15 minutes"
              description: "A node or a link is flapping.  corosync-fplay --cluster --explain names the cause of each change."

  - name: a daemon and a node are down, and there is no quorum
    interval: 15s
    input_series:
      - {series: 'corosync_up{instance="a"}', values: "1x4 0x20"}
      - {series: 'corosync_quorate{instance="b"}', values: "1x4 0x20"}
      - {series: 'corosync_cluster_info{instance="b",cluster="bank",node="2"}', values: "1x30"}
      - {series: 'corosync_cluster_info{instance="c",cluster="bank",node="3"}', values: "1x30"}
      - {series: 'corosync_node_member{instance="b",node="1",name="one"}', values: "1x4 0x20"}
      - {series: 'corosync_node_member{instance="c",node="1",name="one"}', values: "1x30"}
    alert_rule_test:
      - alertname: CorosyncDown
        eval_time: 1m30s
        exp_alerts: []
      - alertname: CorosyncDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: "No corosync daemon answers on a"
              description: "Start it, or read its last events with: corosync-fplay | tail -n 30"
      - alertname: CorosyncNoQuorum
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: "b has no quorum"
              description: "Programs that need quorum have stopped there.  corosync-quorumtool shows which nodes are missing."
      - alertname: CorosyncNodeAbsent
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bank, node: "1", name: one}
            exp_annotations:
              summary: "Node 1 (one) of bank is missing from the membership of at least one other node"
              description: "Its daemon or its network is down.  Run corosync-cfgtool -s on that node and on another one."

  - name: one node loses the witness, and the cluster gets one alert; a short fault raises none
    interval: 15s
    input_series:
      - {series: 'corosync_cluster_info{instance="a",cluster="bank",node="1"}', values: "1x40"}
      - {series: 'corosync_cluster_info{instance="b",cluster="bank",node="2"}', values: "1x40"}
      - {series: 'corosync_witness_protects{instance="a"}', values: "1 0x4 1x4 0x29"}
      - {series: 'corosync_witness_protects{instance="b"}', values: "1 0x4 1x4 0x29"}
      - {series: 'corosync_witness_usable{instance="a"}', values: "1x40"}
      - {series: 'corosync_witness_usable{instance="b"}', values: "1 0x4 1x4 0x29"}
    alert_rule_test:
      - {alertname: CorosyncUnprotected, eval_time: 1m15s, exp_alerts: []}
      - {alertname: CorosyncWitnessUnusable, eval_time: 1m15s, exp_alerts: []}
      - alertname: CorosyncUnprotected
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bank}
            exp_annotations:
              summary: "The witness of bank cannot break every tie"
              description: "If the cluster splits in half, or half of its nodes fail, it may lose quorum.  corosync-quorumtool shows which half would stay quorate, and why the other would not."
      - alertname: CorosyncWitnessUnusable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: "b cannot use the witness, the tie-breaker on shared storage"
              description: "corosync-quorumtool on that node names the fault."

  - name: the quorum device stops voting for one node; a short interruption raises no alert
    interval: 15s
    input_series:
      - {series: 'corosync_quorum_device_voting{instance="a"}', values: "1x40"}
      - {series: 'corosync_quorum_device_voting{instance="b"}', values: "1 0x4 1x4 0x29"}
    alert_rule_test:
      - {alertname: CorosyncQuorumDeviceNotVoting, eval_time: 1m15s, exp_alerts: []}
      - alertname: CorosyncQuorumDeviceNotVoting
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: "The quorum device does not vote for b"
              description: "Check that corosync-qdevice runs there and reaches corosync-qnetd: corosync-qdevice-tool -s"

  - name: a link is down and one loses packets, but an absent node raises no such alert
    interval: 15s
    input_series:
      - {series: 'corosync_node_member{instance="a",node="2",name="two"}', values: "1x40"}
      - {series: 'corosync_link_connected{instance="a",node="2",name="two",link="1"}', values: "0x40"}
      - {series: 'corosync_link_loss_ratio{instance="a",node="2",name="two",link="1"}', values: "0x40"}
      - {series: 'corosync_node_member{instance="a",node="3",name="three"}', values: "0x40"}
      - {series: 'corosync_link_connected{instance="a",node="3",name="three",link="1"}', values: "0x40"}
      - {series: 'corosync_link_loss_ratio{instance="a",node="3",name="three",link="1"}', values: "0x40"}
      - {series: 'corosync_node_member{instance="a",node="5",name="five"}', values: "1x40"}
      - {series: 'corosync_link_connected{instance="a",node="5",name="five",link="1"}', values: "1x40"}
      - {series: 'corosync_link_loss_ratio{instance="a",node="5",name="five",link="1"}', values: "0.1x40"}
    alert_rule_test:
      - alertname: CorosyncLinkDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, node: "2", name: two, link: "1"}
            exp_annotations:
              summary: "Link 1 between a and node 2 (two) is down"
              description: "The node is still a member.  corosync-cfgtool -s shows which direction fails."
      - alertname: CorosyncLinkLossy
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, node: "5", name: five, link: "1"}
            exp_annotations:
              summary: "Link 1 from a to node 5 (five) loses 10% of its packets"
              description: "Check the cables and the switch ports between these nodes."

  - name: a fault that lasts or comes and goes names its node, and a single pause does not
    interval: 15s
    input_series:
      - {series: 'corosync_cluster_info{instance="a",cluster="bank",node="1"}', values: "1x20"}
      - {series: 'corosync_node_sick{instance="a",node="2",name="two"}', values: "2 0 2 0 0 2 0 2 0 2 0 2 0"}
      - {series: 'corosync_node_sick{instance="a",node="3",name="three"}', values: "0x5 2 0x10"}
      - {series: 'corosync_node_sick{instance="a",node="4",name="four"}', values: "1x20"}
    alert_rule_test:
      - alertname: CorosyncNodeSick
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bank, node: "2", name: two}
            exp_annotations:
              summary: "Node 2 (two) of bank is degraded and delays messages"
              description: "Its replies are lost or late.  Check its load and the network."
          - exp_labels: {severity: warning, cluster: bank, node: "4", name: four}
            exp_annotations:
              summary: "Node 4 (four) of bank, or a path to it, is degraded and delays messages"
              description: "Its replies are lost or late.  Check its load and the network."

  - name: what makes a ring slow
    interval: 15s
    input_series:
      - {series: 'corosync_ring_attempts{instance="a"}', values: "0+1x80"}
      - {series: 'corosync_replicas_ready{group="down"}', values: "0x80"}
      - {series: 'corosync_replicas_ready{group="degraded"}', values: "2x80"}
      - {series: 'corosync_replicas_lost{group="lost"}', values: "1x80"}
      - {series: 'corosync_replicas_durable{group="lost"}', values: "1x80"}
      - {series: 'corosync_replicas_expected{group="down"}', values: "3x80"}
      - {series: 'corosync_replicas_expected{group="degraded"}', values: "3x80"}
      - {series: 'corosync_unplanned_rings_total{instance="a"}', values: "0+1x80"}
      - {series: 'corosync_frames_total{instance="a",direction="received"}', values: "0+1000x80"}
      - {series: 'corosync_frames_requested_total{instance="a"}', values: "0+50x80"}
      - {series: 'corosync_datagrams_lost_total{instance="a",cause="receive buffer"}', values: "0+5x80"}
      - {series: 'corosync_client_unread_bytes{instance="a",program="p",service="cpg"}', values: "9000000x80"}
      - {series: 'corosync_window_limited_total{instance="a",by="nothing"}', values: "0+100x80"}
      - {series: 'corosync_window_limited_total{instance="a",by="slow clients"}', values: "0+100x80"}
      - {series: 'corosync_message_latency_seconds_bucket{instance="a",le="0.524288"}', values: "0x80"}
      - {series: 'corosync_message_latency_seconds_bucket{instance="a",le="1.048576"}', values: "0+100x80"}
      - {series: 'corosync_message_latency_seconds_bucket{instance="a",le="+Inf"}', values: "0+100x80"}
      - {series: 'node_textfile_mtime_seconds{instance="a",file="/x/corosync.prom"}', values: "0x80"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="CorosyncBufferFull"}', value: 1}
          - {labels: '{alertname="CorosyncFramesLost"}', value: 1}
          - {labels: '{alertname="CorosyncLatency"}', value: 1}
          - {labels: '{alertname="CorosyncMetricsOld"}', value: 1}
          - {labels: '{alertname="CorosyncNoRing"}', value: 1}
          - {labels: '{alertname="CorosyncReplicasDegraded"}', value: 1}
          - {labels: '{alertname="CorosyncReplicasDown"}', value: 1}
          - {labels: '{alertname="CorosyncReplicasLost"}', value: 1}
          - {labels: '{alertname="CorosyncRingUnstable"}', value: 1}
          - {labels: '{alertname="CorosyncSlowClient"}', value: 1}
          - {labels: '{alertname="CorosyncSlowed"}', value: 1}
