#!/bin/bash
# Hosts of another platform get the plugin's build for it, and the run records that build.
# The hosts only claim to be s390x machines, so that nothing has to be cross-compiled.
source "$(dirname "$0")/lab/lab.sh"
lab 1
PLUGINS=$OUT/.local/share/benchctl/plugins
BUILD=$PLUGINS/benchctl-plugin-etcd-linux-s390x
RUN="run read-write --param reads=50 --store etcd --nodes 1 --threads 1 --param keys=10 --warmup 100ms --duration 1s --node-hosts ssh:n1 --hosts ssh:load"
printf '#!/bin/sh\n[ "$1" = -m ] && echo s390x || echo Linux\n' >/run/uname
chmod +x /run/uname
for name in n1 load; do
	on $name mount --bind /run/uname "$(command -v uname)"
done

bc $RUN --dry-run && wrong "the dry run passes without an agent"
expect_output 'benchctl-agent-linux-s390x not found.*make cross PLATFORM=linux-s390x'

mkdir -p "$PLUGINS"
LC_ALL=C sed -E 's/linux-a(md|rm)64/linux-s390x/g' "$BIN/benchctl-agent" >"$PLUGINS/benchctl-agent-linux-s390x"
chmod +x "$PLUGINS"/*
bc $RUN --dry-run && wrong "the dry run passes without a plugin"
expect_output 'benchctl-plugin-etcd-linux-s390x not found.*make cross PLATFORM=linux-s390x'

cp "$BIN/benchctl-plugin-etcd" "$BUILD"
echo >>"$BUILD"
read -r sum _ < <(sha256sum "$BUILD")
bc $RUN
expect_exit 0
expect_sql "select plugin_sha256 from runs where state = 'complete'" "$sum"
expect_sql "select min(detail like '%s390x with sha256 $sum on n1%') from events where kind = 'node-started'" 1

bc run --resume 1 --repeat 2
expect_exit 0
echo >>"$BUILD"
bc run --resume 1 --repeat 3 --dry-run && wrong "another build may resume the experiment"
expect_output 'differs from the binary used'
echo RIGHT
