#!/bin/bash
# A miss that the distance of the load explains is not the store's.
# needs: quiet
source "$(dirname "$0")/lab/lab.sh"
lab 1
vpn
far 80

bc $BRIEF --store etcd --nodes 1 --duration 2s --require 'p50<70ms' --node-hosts ssh:n1=10.77.0.1
expect_output 'a round trip to the nearest node took [0-9.]+ ms'
expect_output '--hosts ssh:LOAD'
expect_no_output 'etcd misses|No candidate meets'
echo RIGHT
