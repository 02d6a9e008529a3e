#!/bin/bash
# An SSH connection that drops during a step of sizing costs a run, not the verdict.
source "$(dirname "$0")/lab/lab.sh"
source "$HERE/breaks.sh"
lab 3

bc $LIGHT_SIZING --nodes 1 &
benchctl=$!
await_moment step
drop_connection n1
await_exit $benchctl
expect_output 'is void and will be repeated.*host n1 is no longer reachable'
expect_repeated
bc report --json
expect_output '^  "verdict"'
echo RIGHT
