#!/bin/bash
# The keys of a void run are removed from an existing cluster when the load host is back.
# needs: etcd-server
source "$(dirname "$0")/../lab/lab.sh"
source "$HERE/breaks.sh"
lab 3
URL=http://10.77.0.1:2379
CLUSTER="--store etcd --endpoints $URL --hosts ssh:load"
on n1 etcd --data-dir /srv/etcd --listen-client-urls $URL --advertise-client-urls $URL >"$LAB/etcd.log" 2>&1 &
await grep -q 'ready to serve client requests' "$LAB/etcd.log" || untried "etcd does not start"

bc run latency-at-rate $CLUSTER --threads 2 --param rate=20 --param keys=10 --warmup 100ms --duration 10s &
benchctl=$!
await_moment step
cut_off 60
await_exit $benchctl
expect_repeated
bc clean $CLUSTER
expect_output 'No run has keys'
echo RIGHT
