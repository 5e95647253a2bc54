#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Prometheus reads the metrics of a daemon and loads the alerts, and each panel of the dashboard
# finds its metrics.  Everything runs on loopback.  Run in the build tree.
. "$(dirname "$0")/../../../support/daemon.sh"
test_needs prometheus promtool python3
monitoring=$top/conf/monitoring
web=$((20000 + ($$ + 6000) % 20000))
queries=$((20000 + ($$ + 7000) % 20000))

promtool check rules "$monitoring/corosync.rules.yml" > "$dir/rules" 2>&1 \
    || fail "the alerts" "$dir/rules"
promtool test rules "$monitoring/corosync.rules.test.yml" > "$dir/rules" 2>&1 \
    || fail "the tests of the alerts" "$dir/rules"

node_name=one
daemon_start 'quorum {
	provider: corosync_votequorum
	expected_votes: 1
}'
mkdir "$dir/web"
./corosync-top --metrics="$dir/web/metrics" --interval 0.5 &
processes="$processes $!"
python3 -m http.server --bind 127.0.0.1 --directory "$dir/web" "$web" > "$dir/server" 2>&1 &
processes="$processes $!"
cat > "$dir/prometheus.yml" << END
global: {scrape_interval: 500ms, evaluation_interval: 500ms}
rule_files: [$monitoring/corosync.rules.yml]
scrape_configs:
  - job_name: corosync
    static_configs: [{targets: ["127.0.0.1:$web"]}]
END
prometheus --config.file="$dir/prometheus.yml" --storage.tsdb.path="$dir/data" \
    --web.listen-address="127.0.0.1:$queries" > "$dir/prometheus" 2>&1 &
processes="$processes $!"

timeout 30 python3 - "$queries" "$monitoring/corosync-dashboard.json" << 'END' \
    || fail "Prometheus" "$dir/prometheus"
import json, sys, time, urllib.parse, urllib.request

open_local = urllib.request.build_opener(urllib.request.ProxyHandler({})).open

def ask(expression):
    url = f"http://127.0.0.1:{sys.argv[1]}/api/v1/query?"
    with open_local(url + urllib.parse.urlencode({"query": expression}), timeout=5) as answer:
        return json.load(answer)["data"]["result"]

def wait(expression):
    end = time.monotonic() + 10
    while True:
        try:
            if ask(expression):
                return
        except OSError:
            pass
        assert time.monotonic() < end, expression
        time.sleep(0.2)

wait("corosync_up == 1")
wait('corosync_node_member{name="one"} == 1')
wait("rate(corosync_messages_total[5s]) >= 0")
with open(sys.argv[2], encoding="utf-8") as file:
    panels = json.load(file)["panels"]
for panel in panels:
    for target in panel["targets"]:
        expression = target["expr"].replace("$instance", ".*").replace("$__rate_interval", "5s")
        if "group_members" in expression or "client_" in expression:
            ask(expression)     # there are no groups and clients here
        else:
            wait(expression)
assert len(panels) > 10
END
checks_end
