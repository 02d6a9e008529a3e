#!/bin/bash
# A slow uplink with a long queue is not a lost host. Uploads are compressed, and show their progress.
source "$(dirname "$0")/lab/lab.sh"
lab 0
on laptop tc qdisc add dev wan root tbf rate 12mbit burst 16kb latency 30s || untried "cannot limit the rate"

bc run read-write --param reads=50 --store etcd --nodes 1 --threads 1 --param keys=10 --warmup 100ms --duration 200ms --hosts ssh:load --node-hosts ssh:load
expect_exit 0
expect_output '^uploading plugin-etcd to load: [0-9]+% of .* left$'
expect_no_output 'void|no longer reachable'
programs=$(cat "$BIN"/benchctl-{agent,plugin-etcd} | wc -c)
sent=$(on laptop awk '$1 == "wan:" { print $10 }' /proc/net/dev)
[ "$sent" -lt $((programs / 2)) ] || wrong "programs of $programs bytes took $sent"
echo RIGHT
