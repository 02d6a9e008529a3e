#!/bin/bash
# The controller's distance changes no result. The lab plants delays between the load machine and
# real etcd nodes, and benchctl measures them from 0 and from 80 ms away. Run this on an idle machine.
source "$(dirname "$0")/../lab/lab.sh"
lab 3
declare -A result

# The long delay is 1.3 times the short one.
delay load 20 short
delay load 26 long
delay load 0 gate
GATE=$RELAY

# route DEVICE NUMBER... sends the load's packets for some machines through a device.
route() {
	local i
	for i in "${@:2}"; do
		on load ip route replace "10.77.0.$i" dev "$1" src 10.77.0.9
	done
}

cat >"$OUT/ratio.yaml" <<END
name: ratio
stores: [etcd]
paired: true
repeat: 2
threads: [2]
setups:
  - {name: short, nodes: [1], node_hosts: ['ssh:n1=10.77.0.1']}
  - {name: long, nodes: [1], node_hosts: ['ssh:n2=10.77.0.2']}
workloads:
  - {workload: read-write@2, params: {reads: 100, keys: 10, duration: 3s, warmup: 500ms}}
END

mean_on() {
	echo "(select avg($2) from summaries join runs on id = run_id
		where state = 'complete' and not warmup and op = 'get' and setup like '%ssh:$1%')"
}

measure_ratio() {
	route short 1
	route long 2
	bc run ratio.yaml --hosts ssh:load
	expect_exit 0
	result[ratio $1]=$(sql "select $(mean_on n1 throughput) / $(mean_on n2 throughput) as ratio")
	result[throughput $1]=$(sql "select $(mean_on n2 throughput) as ops")
	result[latency $1]=$(sql "select $(mean_on n2 p50_ns) / 1e6 as ms")
}

# The samples, which the load machine times, show when the pause really began.
measure_pause() {
	route priv 3
	bc run read-write --store etcd --nodes 1 --node-hosts ssh:n3=10.77.0.3 --hosts ssh:load --threads 1 \
		--param reads=0 --param keys=10 --warmup 500ms --duration 4s --fault pause:all@1s+2s
	expect_exit 0
	local stalled="(select start_ns from samples s where s.run_id = f.run_id order by latency_ns desc limit 1)"
	local faults="faults f join runs r on r.id = f.run_id and r.state = 'complete' join phases p on p.run_id = f.run_id and p.name = f.phase"
	result[pause $1]=$(sql "select outage_ns / 1e6 from $faults")
	result[real-start $1]=$(sql "select ($stalled - p.started_ns) / 1e6 from $faults")
	result[archived-start $1]=$(sql "select (injected_ns - p.started_ns) / 1e6 from $faults")
}

# An election takes a random time, so the load's packets are held back for longer than that.
measure_failover() {
	route gate 1 2 3
	python3 "$HERE/outage.py" 5 $GATE &
	local planter=$!
	bc $BRIEF --store etcd --nodes 3 --node-hosts $H3 --hosts ssh:load --require 'p50<10s' --duration 1s --repeat 2
	kill $planter
	kill -CONT $GATE
	result[failover $1]=$(sql "select avg(value) / 1e6 from phase_values v join runs r on r.id = run_id where state = 'complete' and v.name = 'store-outage'")
}

measure() {
	local began=$SECONDS part
	for part in ratio pause failover; do
		rm -f "$OUT"/benchctl.db*
		measure_$part "$1"
	done
	echo "wall time at $1 ms: $((SECONDS - began)) s"
}

# check NAME PLANTED TOLERANCE [OVERHEAD] compares the two results with each other, and with the
# planted value. They may differ from that value by the store's own OVERHEAD in addition.
check() {
	awk -v name="$1" -v planted="$2" -v most="$3" -v overhead="${4:-0}" -v near="${result[$1 0]}" -v far="${result[$1 80]}" '
		function gap(a, b) { return a > b ? a - b : b - a }
		BEGIN {
			printf "%-15s planted %8.3f, at 0 ms %8.3f, at 80 ms %8.3f\n", name, planted, near, far
			exit gap(near + 0, far + 0) > most || gap(near + 0, planted) > most + overhead || gap(far + 0, planted) > most + overhead
		}' || differing+=" $1"
}

# The upload of the programs is not part of the wall times.
bc run read-write --param reads=50 --store etcd --nodes 3 --node-hosts $H3 --hosts ssh:load --param keys=10 --warmup 100ms --duration 100ms
expect_exit 0
measure 0
far 80
measure 80

check ratio 1.3 0.065
check latency 26 1.3 1
check throughput 76.9 3.8 3
check pause 2000 30
check real-start 1000 30
check archived-start 1000 30
check failover 5000 100 50 # the probe still has to connect and write
[ -z "$differing" ] || SHOW=0 wrong "these results differ:$differing"
echo RIGHT
