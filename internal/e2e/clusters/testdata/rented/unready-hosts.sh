#!/bin/bash
# One check lists every problem of every host, in a dry run and before a real one.
source "$(dirname "$0")/lab/lab.sh"
lab 3
printf 'Host gone\n HostName 198.51.100.1\n Port 23\n' >>"$OUT/.ssh/config"
ip rule add priority 12 to 198.51.100.1 ipproto tcp dport 23 lookup main

on n1 install -d -o $USER_ID /srv/data
on n2 mkdir /srv/data
on n2 ip rule add ipproto tcp sport 20000-32767 blackhole
on load ip route add unreachable 10.77.0.3
for dry in --dry-run ""; do
	bc suite run sizing --store etcd,zookeeper --nodes 3 --require 'p99<50ms' \
		--node-hosts $H3,ssh:gone --hosts ssh:load --data-dir /srv/data $dry
	expect_exit 2
	expect_output 'host gone cannot be reached by ssh'
	expect_output 'hosts n1, n2, n3: ZooKeeper needs Java.*apt-get install'
	expect_output "hosts n1, n2, n3: ZooKeeper's libraries are missing"
	expect_output 'host n2: data directory /srv/data: permission denied'
	expect_output 'host n3: .*/srv/data.*create it'
	expect_output 'n1, n3 cannot reach n2 at 10.77.0.2 .*20000-32767 there from 10.77.0.1, 10.77.0.3 only'
	expect_output 'load cannot reach .*n3 at 10.77.0.3'
	expect_no_output 'more time|0\.0\.0\.0|host n1: '
done
[ ! -e "$OUT/benchctl.db" ] || wrong "an archive was created"
[ -z "$VERBOSE" ] || cat "$LAB/out"

bc run --store etcd --nodes 1 --node-hosts ssh:n1 --dry-run
expect_exit 1
expect_output 'this machine cannot reach n1 at 10.77.0.1'
expect_output '^hint: .*--hosts ssh:NAME'
expect_output 'public address.*ssh:n1=198.51.100.1'
expect_clean n1 n2 n3 load
echo RIGHT
