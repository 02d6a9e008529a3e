#!/bin/bash
# Both suites run unabridged, from a laptop that is 80 ms away and reaches only port 22.
# needs: zookeeper
source "$(dirname "$0")/../lab/lab.sh"
lab 3
install_java n1 n2 n3
far 80
LIMIT=3000
TESTBED="--store etcd,zookeeper --nodes 3 --node-hosts ssh:n1,ssh:n2,ssh:n3 --hosts ssh:load"

# Whether a candidate meets the target depends on this machine.
bc suite run sizing $TESTBED --require 'p99<50ms' "$@"
cat "$LAB/out"
expect_sql "select count(distinct store) from phase_values v join runs r on r.id = run_id where v.name = 'store-outage'" 2

# The thread counts are the default ones. Naming them keeps the suite from going on with more.
bc suite run compare-stores $TESTBED --threads 1,4,16,64 "$@"
cat "$LAB/out"
expect_exit 0
expect_sql "select count(*) from runs where state = 'failed'" 0
expect_clean n1 n2 n3 load
echo RIGHT
