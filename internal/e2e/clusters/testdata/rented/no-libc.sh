#!/bin/bash
# The agent and the plugins need no particular C library on a host: this host has none at all.
# needs: busybox
source "$(dirname "$0")/lab/lab.sh"
ldd "$(command -v busybox)" >/dev/null 2>&1 && untried "needs busybox-static"
lab 0

ROOT=/run/bare
mkdir -p $ROOT/{bin,etc}
cp "$(command -v busybox)" $ROOT/bin
$ROOT/bin/busybox --install $ROOT/bin
printf '#!/bin/sh\nexec /bin/sh "$@"\n' >$ROOT/bin/bash # the login shell
chmod +x $ROOT/bin/bash
# Go leaves a lookup to the C library if this file names a service that it does not know.
echo 'hosts: other [UNAVAIL=return] files dns' >$ROOT/etc/nsswitch.conf
echo '10.77.0.9 store.test' >$ROOT/etc/hosts
printf '%s\n' 'Match LocalAddress 198.51.100.1' "ChrootDirectory $ROOT" >>/run/sshd_config
vm bare 1
for dir in /dev /proc /sys /home /tmp /var/tmp; do
	mkdir -p $ROOT$dir
	on bare mount --rbind $dir $ROOT$dir
done
RUN="run read-write --param reads=50 --store etcd --threads 1 --param keys=10 --warmup 100ms --duration 200ms --hosts ssh:bare"

bc $RUN --nodes 1 --node-hosts ssh:bare
expect_exit 0

cp "$BIN/benchctl-plugin-etcd" "$LAB/load/srv"
on load /srv/benchctl-plugin-etcd server --data-dir /srv/etcd --log-level error \
	--listen-client-urls http://10.77.0.9:2379 --advertise-client-urls http://store.test:2379 &
await on load busybox wget -q -O /dev/null -Y off http://10.77.0.9:2379/health 2>/dev/null || untried "etcd does not start"
bc $RUN --endpoints store.test:2379
expect_exit 0
expect_sql "select count(*) from runs where state = 'complete'" 2

install -D /usr/bin/true "$OUT/.local/share/benchctl/plugins/benchctl-agent" # linked dynamically
bc $RUN --nodes 1 --node-hosts ssh:bare --dry-run && wrong "the dry run passes"
expect_output 'benchctl-agent needs a library that the host lacks .*link it statically'
echo RIGHT
