#!/bin/bash
# The machines of the nodes and of the load decide the series, and stand on the charts and in the report.
source "$(dirname "$0")/lab/lab.sh"
lab 2

measure() {
	bc run latency-at-rate --store raftembed --option raftembed.placement=processes --nodes 3 --threads 2 --repeat 1 --param rate=40 --param keys=10 \
		--warmup 200ms --duration 2s --node-hosts ssh:n1=10.77.0.1,ssh:n2=10.77.0.2 --hosts ssh:load
	expect_exit 0
}

measure
hardware laptop 'Other Laptop CPU' 32
measure
expect_sql "select count(*) from phases where foreign_cpu_seconds is not null" 0
expect_sql "select count(distinct name) from phase_values where name like 'cpu-busy@ssh:%'" 3

bc plot latency -o latency.svg
expect_exit 0
bc report -o report
expect_exit 0
cat "$OUT/latency.svg" "$OUT/report/index.html" >"$LAB/out"
expect_output '2 hosts \(Rented CPU'
expect_output 'a round trip between nodes.*load from ssh:load \(Load CPU'
expect_no_output 'Laptop'

hardware n2 'Rented CPU' 16
measure
expect_sql "select group_concat(machine, ' ') from (select distinct run_id, machine from results order by 1)" "1001 1001 1002"
echo RIGHT
