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
      - {series: 'corosync_rings_total{instance="a"}', values: "3x80"}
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
              description: "Programs that need quorum have stopped there.  corosync-quorumtool shows who is absent."
      - alertname: CorosyncNodeAbsent
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bank, node: "1", name: one}
            exp_annotations:
              summary: "Node 1 (one) of bank is not in the ring of all others"
              description: "Its daemon or its network is down.  corosync-cfgtool -s on both sides shows more."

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
              summary: "The witness of bank does not let each half go on"
              description: "corosync-quorumtool says which half could go on, and why not the other."
      - alertname: CorosyncWitnessUnusable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: "b cannot use the witness"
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
              description: "Look at the cables and the switch ports on this way."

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
              summary: "Node 2 (two) of bank holds up the ring"
              description: "Its answers are lost or late.  Look at its load and at the network."
          - exp_labels: {severity: warning, cluster: bank, node: "4", name: four}
            exp_annotations:
              summary: "Node 4 (four) of bank, or a path to it, holds up the ring"
              description: "Its answers are lost or late.  Look at its load and at the network."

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
      - {series: 'corosync_rings_total{instance="a"}', values: "0+1x80"}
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
