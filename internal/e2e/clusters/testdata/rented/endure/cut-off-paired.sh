#!/bin/bash
# A stall and a lost load host each void a whole round of compare-stores.
source "$(dirname "$0")/../lab/lab.sh"
source "$HERE/breaks.sh"
lab 3

bc suite run compare-stores --store etcd,raftembed $HOSTS --nodes 3 --threads 1 --repeat 2 --warmup 500ms --duration 2s &
benchctl=$!
await_moment step
cut_off 5
await grep -q 'round is void' "$LAB/out" || wrong "the stall voided no round"
await_moment step
drop_connection load
await_exit $benchctl
expect_output 'round is void.*host load is no longer reachable'
expect_repeated
expect_sql "select count(distinct n) from (select count(*) n from runs where state = 'interrupted' group by store)" 1
echo RIGHT
