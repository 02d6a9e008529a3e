#!/bin/bash
# Nodes use the hosts' own network although SSH arrives through a tunnel, and fifteen hosts
# get through a jump host with the default MaxStartups.
source "$(dirname "$0")/lab/lab.sh"
lab 3
ip route add 10.8.0.0/24 dev pub
ip rule add priority 12 to 10.8.0.0/24 lookup main
for name in n1 n2 n3 load; do # a tun device whose name does not give it away
	number=${name#n}
	delay $name 0 corp$name
	on $name ip address add "10.8.0.${number/load/9}/24" dev corp$name
done
sed -i 's/198.51.100/10.8.0/' "$OUT/.ssh/config"
RUN="run read-write --param reads=50 --store etcd --nodes 3 --dry-run --hosts ssh:load"

bc $RUN --node-hosts ssh:n1,ssh:n2,ssh:n3
expect_exit 0
expect_output '^network: 10.77.0.0/24 on priv \(n1 at 10.77.0.1, n2 at 10.77.0.2, n3 at 10.77.0.3\)$'
expect_no_output tunnel

hosts=
for i in $(seq 15); do
	printf 'Host h%s\n HostName 10.77.0.%s\n ProxyJump load\n' "$i" $((i % 3 + 1)) >>"$OUT/.ssh/config"
	hosts+=,ssh:h$i
done
bc $RUN --node-hosts "${hosts#,}"
expect_exit 0
expect_output '^network: .*h15 at 10.77.0.1'

on n3 ip link set priv down
bc $RUN --node-hosts ssh:n1,ssh:n2,ssh:n3
expect_exit 0
expect_output '^network: 10.8.0.0/24 on the tunnel corpn1'
expect_output 'the nodes will talk through a tunnel'
expect_clean n1 n2 n3 load
echo RIGHT
