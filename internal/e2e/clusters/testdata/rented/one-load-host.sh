#!/bin/bash
# Both suites of the manual run their default workloads from one load machine.
source "$(dirname "$0")/lab/lab.sh"
lab 3
HOSTS="--nodes 3 --node-hosts $H3 --hosts ssh:load"

bc suite run compare-stores $HOSTS --threads 1,16 --repeat 2 --duration 500ms --warmup 100ms --param keys=20 --server-metrics
expect_exit 0
expect_sql "select count(*), count(distinct store), min(setup ->> 'paired') from runs where state = 'complete'" 8,2,1
expect_sql "select distinct host from hosts where process = 'client'" ssh:load
expect_sql "select count(distinct run_id) from node_seconds join runs on id = run_id where state = 'complete' and node = 'client'" 8
expect_sql "select count(distinct run_id) from server_phases join runs on id = run_id where state = 'complete' and store = 'etcd'" 4
rm "$OUT"/benchctl.db*

# No store meets this target, so the climb stops at once.
bc suite run sizing $HOSTS --store etcd --require 'p50<1us' --repeat 2 --duration 1s --warmup 100ms \
	--param clients=10 --param keys=100 --param reads=small --param writes=small
expect_exit 6
expect_sql "select distinct workload, state from runs where state != 'interrupted'" cache-directory,complete
expect_sql "select count(*) from summaries where phase like '%4x'" 0
expect_sql "select count(*) > 0 from phase_values where name like 'store-outage%'" 1
expect_clean n1 n2 n3 load
echo RIGHT
