#!/bin/bash
# A node host that reconnects keeps its private address, and its servers are found again.
# needs: zookeeper
source "$(dirname "$0")/../lab/lab.sh"
lab 1
no_java laptop
install_java n1

process_of() { on n1 find /proc -maxdepth 2 -name exe -lname "*/$1" 2>/dev/null | cut -d / -f 3; }
node_started() { [ "$(sql "select count(*) from events where kind = 'node-started'" 2>/dev/null)" = 1 ]; }

bc run read-write --param reads=50 --store zookeeper --nodes 1 --threads 2 --param keys=10 --warmup 100ms --duration 10s \
	--node-hosts ssh:n1 --hosts ssh:load &
running=$!
await node_started || wrong "no node started"
on n1 bash -c "kill $(process_of benchctl-agent)"
wait $running
rc=$?
expect_exit 0
expect_sql "select count(*) > 1, min(detail like '%(10.77.0.1)%') from events where kind = 'node-started'" 1,1
expect_clean n1 load
echo RIGHT
