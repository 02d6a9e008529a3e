# Helpers for the cases that break the laptop's connections.

HOSTS="--node-hosts $H3 --hosts ssh:load"
# A busy machine meets this target too.
LIGHT_SIZING="suite run sizing --store etcd $HOSTS --require p90<4s --repeat 1 --warmup 3s --duration 3s
	--param clients=6 --param max-threads=16 --param writes=20 --param reads=20 --param keys=10"

# await_moment warm-up|step|failover waits until the archive shows a run at that point.
await_moment() {
	local rows
	case $1 in
	warm-up) rows="phases where warmup and name like 'warm%' and started_ns is not null and ended_ns is null" ;;
	step) rows="phases where not warmup and started_ns is not null and ended_ns is null" ;;
	failover) rows="faults where coalesce(lifted_ns, 0) = 0" ;;
	esac
	# Polling with `benchctl sql` would cost more than the run.
	laptop timeout 500 python3 -c '
import sqlite3, sys, time
while True:
    try:
        if sqlite3.connect("file:benchctl.db?mode=ro", uri=True).execute(sys.argv[1]).fetchone():
            break
    except sqlite3.OperationalError:  # there is no archive yet
        pass
    time.sleep(0.2)
' "select 1 from $rows and run_id in (select id from runs where state = 'running')" || wrong "no run reached a $1"
}

# drop_connection NAME ends the SSH sessions of a machine.
drop_connection() {
	local exe
	for exe in $(on "$1" find /proc -maxdepth 2 -name exe -lname '*/benchctl-agent' 2>/dev/null); do
		on "$1" bash -c 'read -r _ _ _ parent _ <"$0/stat" && kill -KILL "$parent"' "${exe%/exe}"
	done
}

# await_exit PID waits for `bc ... &`.
await_exit() {
	wait "$1"
	rc=$?
}

# expect_repeated checks that a void run was repeated, and has left no trace in the result or on the hosts.
expect_repeated() {
	expect_exit 0
	expect_sql "select sum(warning_details like '%host-lost%') > 0, sum(state = 'failed'), sum(lost_nodes) from runs" 1,0,0
	expect_no_output 'to resume|lost a node|No candidate|[0-9] interrupted'
	expect_clean n1 n2 n3 load
}
