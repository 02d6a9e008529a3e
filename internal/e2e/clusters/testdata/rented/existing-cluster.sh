#!/bin/bash
# A cluster that only the load machine reaches is inspected, measured and cleaned from there.
# needs: etcd-server
source "$(dirname "$0")/lab/lab.sh"
lab 1
URL=http://10.77.0.1:2379
CLUSTER="--store etcd --endpoints $URL --hosts ssh:load"
RUN="run read-write $CLUSTER --threads 2 --param keys=10 --warmup 100ms"

bc $RUN --dry-run && wrong "a cluster that is down passes the dry run"
expect_output 'ssh:load'

on n1 etcd --data-dir /srv/etcd --listen-client-urls $URL --advertise-client-urls $URL >"$LAB/etcd.log" 2>&1 &
await grep -q 'ready to serve client requests' "$LAB/etcd.log" || untried "etcd does not start"
bc $RUN --dry-run
expect_exit 0
expect_no_output 'does not answer|cannot look'

# The plugin would reject these credentials, which lack a colon, if they reached it.
laptop BENCHCTL_ETCD_CREDENTIALS=swordfish benchctl $RUN --duration 500ms >"$LAB/out" 2>&1 || wrong "the run failed"
expect_sql "select guarantees like '%reports 1 member%' from runs where state = 'complete'" 1
expect_sql "select count(*) > 0 from server_phases" 1

bc clean $CLUSTER
expect_exit 0
expect_output 'No run has keys'
bc clean $CLUSTER,ssh:n1
expect_exit 2
expect_clean load
echo RIGHT
