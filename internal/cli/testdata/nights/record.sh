#!/bin/sh
# Usage: record.sh RELEASE BIN [EARLIER], where BIN is a directory with that release's benchctl and plugins.
# Writes RELEASE.db.gz, with eight nights of the release's jobs in jobs.txt. With an EARLIER release,
# it writes EARLIER+RELEASE.db.gz instead, which adds one night of the earlier jobs to their archive.
set -eu
release=$1
bin=$(cd "$2" && pwd)
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp "$here"/*.yaml .
PATH=$bin:$PATH
name=$release
nights='1 2 3 4 5 6 7 8'
if [ $# -gt 2 ]; then
	gzip -dc "$here/$3.db.gz" >nightly.db
	name=$3+$release
	nights=9
fi
for night in $nights; do
	sed -n "s/^${3:-$release} //p" "$here/jobs.txt" | while read -r job; do
		# shellcheck disable=SC2086
		benchctl $job --nodes 1 --threads 2 --repeat 1 --param warmup=20ms --param duration=100ms --label build=$night --archive nightly.db </dev/null
	done
done
if [ "$release" != 0.1.0 ]; then # which could not prune
	benchctl archive prune since:2000-01-01 --archive nightly.db
fi
gzip -9n <nightly.db >"$here/$name.db.gz"
