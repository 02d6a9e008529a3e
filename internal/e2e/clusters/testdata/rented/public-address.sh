#!/bin/bash
# Nodes listen on the private network that all hosts share. They use a public address only if the user gives it.
source "$(dirname "$0")/lab/lab.sh"
lab 3
for name in n1 n2 n3 load; do # a lower network, which leads nowhere
	on $name ip link add containers type veth peer name container
	on $name ip address add 10.0.0.1/24 dev containers
	on $name ip link set containers up
	on $name ip link set container up
done
RUN="run read-write --param reads=50 --store etcd --nodes 3 --threads 2 --param keys=10 --warmup 100ms --duration 500ms --hosts ssh:load"

bc $RUN --node-hosts ssh:n1,ssh:n2,ssh:n3
expect_exit 0
expect_no_output 'public address'
expect_sql "select count(distinct node) from events where kind = 'node-started' and detail like '%(10.77.0._)%'" 3

bc $RUN --node-hosts ssh:n1=198.51.100.1,ssh:n2,ssh:n3 --dry-run
expect_exit 0
expect_output '^network: .*n1 at 198.51.100.1, n2 at 10.77.0.2'
expect_output 'the hosts have passed their check'

on n3 ip link set priv down
for command in "$RUN --node-hosts ssh:n1,ssh:n2,ssh:n3"{," --dry-run"} "run --resume 1 --repeat 2"{," --dry-run"}; do
	bc $command
	expect_exit 2
	expect_output 'public address.*ssh:n1=198.51.100.1'
done
expect_sql "select count(*) from runs" 1

bc $RUN --node-hosts ssh:n1=198.51.100.1,ssh:n2=198.51.100.2,ssh:n3=198.51.100.3
expect_exit 0
expect_no_output 'public address'
expect_sql "select count(distinct node) from events where kind = 'node-started' and detail like '%(198.51.100._)%'" 3
expect_clean n1 n2 n3 load
echo RIGHT
