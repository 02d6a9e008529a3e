#!/bin/bash
# Sizing reaches the undisturbed verdict although the laptop is cut off, for 5 s or 60 s, in a warm-up,
# a step or a failover. After a longer break it gives no verdict, and a resume reaches the same one.
# Each break has a lab of its own. To try one: cut-off.sh 60 failover
if [ $# = 0 ]; then
	results=$(mktemp -d) || exit 77
	trap 'rm -rf "$results"' EXIT
	labs=()
	for cut in "long step" {60,5}" "{failover,step,warm-up} "0 never"; do
		"$0" $cut >"$results/$cut" 2>&1 &
		labs+=($!)
		sleep 20 # the labs are busiest while they start
	done
	status=0
	for pid in "${labs[@]}"; do
		wait "$pid" || status=$?
	done
	(cd "$results" && grep '' -- *)
	[ $status = 0 ] || exit $status
	if [ "$(grep -h '^verdict' "$results"/* | sort -u | wc -l)" != 1 ]; then
		echo "WRONG: the verdicts differ"
		exit 1
	fi
	echo RIGHT
	exit 0
fi

source "$(dirname "$0")/../lab/lab.sh"
source "$HERE/breaks.sh"
lab 3

bc $LIGHT_SIZING --nodes 3 &
benchctl=$!
case $1 in
0)
	await_exit $benchctl
	expect_exit 0
	;;
long)
	await_moment "$2"
	offline
	await_exit $benchctl
	expect_exit 1
	expect_output 'lost host did not return'
	expect_output 'to resume: benchctl run --resume 1'
	expect_no_output 'No candidate meets|misses'
	expect_clean n1 n2 n3 load
	online
	bc run --resume 1
	expect_repeated
	;;
*)
	await_moment "$2"
	cut_off "$1"
	await_exit $benchctl
	expect_output 'is void and will be repeated'
	expect_repeated
	;;
esac
sql "select state, (select name from phases where run_id = id and started_ns is not null order by phase desc), error from runs"
laptop benchctl report --json | python3 -c '
import json, sys
verdict = json.load(sys.stdin)["verdict"]
candidate, = verdict["sizing"]["candidates"]
print("verdict:", verdict["status"], "headroom", candidate["headroom"], "outages of", sorted({o["failure"] for o in candidate["outages"]}))
' || wrong "the report has no verdict"
