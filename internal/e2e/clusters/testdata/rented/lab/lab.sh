# A lab of simulated rented machines. Each case sources this file, which restarts the case
# with its own network, processes and mounts. That network has no route out, and every
# process ends with the case.
#
# Run a case by hand as root:
#
#	PATH=$PWD/bin:$PATH internal/e2e/clusters/testdata/rented/one-load-host.sh
#
# It exits with 0 if benchctl was right, 1 if it was wrong, and 77 if the lab did not start.
# With KEEP=DIRECTORY, the laptop's files and benchctl's last output are copied there.
#
# Machine number I has the public address 198.51.100.I and the private address 10.77.0.I.
# The laptop reaches only port 22 of the public addresses. Each machine has an ordinary user,
# a tiny noexec /tmp, a data disk at /srv, and its own CPU name and memory size. Its CPU
# counters are frozen, so that the other machines do not count as background load.

untried() {
	echo "NOT TRIED: $*"
	exit 77
}

if [ -z "$BENCHCTL_LAB" ]; then
	unshare --net true 2>/dev/null || untried "needs root"
	[ -x /usr/sbin/sshd ] || untried "needs sshd"
	command -v benchctl >/dev/null || untried "needs benchctl on PATH"
	LAB=$(mktemp -d) || untried "needs a temporary directory"
	trap 'rm -rf "$LAB"' EXIT
	BENCHCTL_LAB=$LAB setpriv --pdeathsig KILL unshare --net --pid --fork --kill-child --mount-proc bash "$0" "$@"
	rc=$?
	if [ -n "$KEEP" ]; then
		mkdir -p "$KEEP"
		cp -r "$LAB/out" "$LAB"/laptop/home/eng/* "$KEEP"
	fi
	exit $rc
fi
[ $$ = 1 ] || untried "BENCHCTL_LAB is set outside the lab's namespaces"

LAB=$BENCHCTL_LAB
HERE=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
BIN=$(dirname "$(realpath "$(command -v benchctl)")") # /opt on the laptop
OUT=$LAB/laptop/home/eng                              # benchctl's working directory
USER_ID=4242
PATH=$PATH:/usr/sbin

H3=ssh:n1=10.77.0.1,ssh:n2=10.77.0.2,ssh:n3=10.77.0.3
H5=$H3,ssh:n4=10.77.0.4,ssh:n5=10.77.0.5
BRIEF="suite run sizing latency-at-rate --threads 20 --param rate=40 --param keys=10 --warmup 500ms"

# lab N builds the laptop, the machines n1 to nN, and the machine "load".
lab() {
	local i
	chmod 755 "$LAB"
	: >"$LAB/out"
	create_accounts
	create_networks
	box laptop 'Laptop CPU' 64
	wire laptop wan 192.0.2.1
	on laptop ip route add default via 192.0.2.254
	install -o $USER_ID -m 600 "$LAB/key" "$OUT/.ssh/id_ed25519"
	echo "* $(</run/hostkey.pub)" >"$OUT/.ssh/known_hosts"
	for i in $(seq "$1"); do
		vm "n$i" "$i"
	done
	vm load 9 'Load CPU' 4
}

create_accounts() {
	mount -t tmpfs -o mode=755 run /run || untried "cannot mount /run"
	mkdir /run/sshd
	ssh-keygen -q -t ed25519 -N '' -f "$LAB/key"
	ssh-keygen -q -t ed25519 -N '' -f /run/hostkey
	printf '%s\n' 'HostKey /run/hostkey' 'PidFile none' 'UsePAM no' 'PasswordAuthentication no' >/run/sshd_config
	cp /etc/passwd /run/passwd
	echo "eng:*:$USER_ID:$USER_ID::/home/eng:/bin/bash" >>/run/passwd
	mount --bind /run/passwd /etc/passwd
}

# The case's own namespace is the router between the three networks.
create_networks() {
	ip link set lo up
	echo 1 >/proc/sys/net/ipv4/ip_forward
	echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter
	echo 0 >/proc/sys/net/ipv4/conf/default/rp_filter
	echo 'nameserver 127.0.0.1' >/run/resolv
	mount --bind /run/resolv /etc/resolv.conf
	create_bridge pub 198.51.100.254
	create_bridge priv 10.77.0.254
	create_bridge wan 192.0.2.254
	ip rule add priority 10 to 198.51.100.0/24 ipproto tcp dport 22 lookup main || untried "cannot route by port"
	ip rule add priority 11 to 192.0.2.0/24 lookup main
	no_vpn
}

create_bridge() {
	ip link add name "$1" type bridge || untried "cannot create a bridge"
	ip address add "$2/24" dev "$1"
	ip link set dev "$1" up
}

# vm NAME NUMBER [CPU [GIB]] builds a rented machine, with sshd and without Java.
vm() {
	box "$1" "${3:-Rented CPU}" "${4:-8}"
	wire "$1" pub "198.51.100.$2"
	wire "$1" priv "10.77.0.$2"
	on "$1" ip route add default via 198.51.100.254
	no_java "$1"
	on "$1" /usr/sbin/sshd -f /run/sshd_config
	printf 'Host %s\n HostName 198.51.100.%s\n' "$1" "$2" >>"$OUT/.ssh/config"
}

# box NAME CPU GIB builds a machine without a network.
box() {
	local dir=$LAB/$1
	mkdir -p "$dir"/{home/eng/.ssh,vartmp,srv}
	chmod 1777 "$dir/vartmp"
	hardware "$@"
	cat /proc/stat >"$dir/stat"
	cp "$LAB/key.pub" "$dir/home/eng/.ssh/authorized_keys"
	chown -R $USER_ID:$USER_ID "$dir/home/eng" "$dir/srv"
	unshare --net --uts --pid --fork --kill-child --mount-proc bash "$HERE/boot.sh" "$1" "$dir" "$BIN" &
	echo $! >"$dir/pid"
	await test -e "$dir/up" || untried "$1 does not start"
}

# hardware NAME CPU GIB sets the CPU name and the memory size, also of a running machine.
hardware() {
	sed "s/^model name.*/model name\t: $2/" /proc/cpuinfo >"$LAB/$1/cpuinfo"
	sed -E "s/^(Mem[A-Za-z]*:).*/\1 $(($3 << 20)) kB/" /proc/meminfo >"$LAB/$1/meminfo"
}

# wire NAME NETWORK ADDRESS connects a machine to a network.
wire() {
	ip link add "$1$2" type veth peer name "$2" netns "$(<"$LAB/$1/pid")"
	ip link set "$1$2" master "$2" up
	on "$1" ip address add "$3/24" dev "$2"
	on "$1" ip link set "$2" up
}

# no_java NAME... hides Java and ZooKeeper's jars, and install_java NAME... shows them again.
no_java() { each_java_directory "mount -t tmpfs none" "$@"; }
install_java() { each_java_directory umount "$@"; }

each_java_directory() {
	local name dir
	for name in "${@:2}"; do
		for dir in /usr/lib/jvm /usr/share/java; do
			[ ! -d $dir ] || on "$name" $1 $dir
		done
	done
}

# vpn lets the laptop reach every address and port, until no_vpn.
vpn() { ip rule del priority 20; }
no_vpn() { ip rule add priority 20 from 192.0.2.1 blackhole; }

# offline silently drops all packets from and to the laptop, until online.
offline() { ip link set laptopwan nomaster && ip rule add priority 5 from 192.0.2.1 blackhole; }
online() { ip link set laptopwan master wan && ip rule del priority 5; }

# cut_off SECONDS takes the laptop offline for that long.
cut_off() {
	offline
	sleep "$1"
	online
}

# delay NAME MS DEVICE gives a machine a device whose packets reach the router MS milliseconds
# later. It stores the ID of the process that holds them back in RELAY.
delay() {
	rm -f "$LAB/delaying"
	python3 "$HERE/delay.py" "$2" "/proc/$(<"$LAB/$1/pid")/ns/net" "$3" >"$LAB/delaying" &
	RELAY=$!
	await test -s "$LAB/delaying" || untried "cannot delay packets"
	ip link set "$3" txqueuelen 10000 up
	on "$1" ip link set "$3" txqueuelen 10000 up
	on "$1" sh -c 'echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter' >/dev/null
}

# far MS adds MS milliseconds to the laptop's round trips, until near.
far() {
	delay laptop "$1" slow
	FAR=$RELAY
	on laptop ip route replace default dev slow src 192.0.2.1
}

near() {
	on laptop ip route replace default via 192.0.2.254
	kill $FAR
	wait $FAR 2>/dev/null
	return 0
}

# on NAME COMMAND... runs a command on a machine, as root.
on() {
	local ns=/proc/$(<"$LAB/$1/pid")/ns
	nsenter --mount="$ns/mnt" --net="$ns/net" --uts="$ns/uts" --pid="$ns/pid_for_children" "${@:2}"
}

# laptop [NAME=VALUE...] COMMAND... runs a command on the laptop, as its user.
laptop() {
	on laptop setpriv --reuid $USER_ID --regid $USER_ID --clear-groups \
		env -i -C /home/eng HOME=/home/eng LANG=C.UTF-8 COLUMNS="${WIDTH:-10000}" PATH=/opt:/usr/bin:/bin "$@"
}

# bc ARGUMENT... runs benchctl for at most LIMIT seconds. It writes the output to $LAB/out,
# and both returns the exit code and stores it in rc.
bc() {
	laptop timeout -k 30 -s INT "${LIMIT:-600}" benchctl "$@" >"$LAB/out" 2>&1
	rc=$?
	return $rc
}

# sql QUERY prints the rows of a query of the laptop's archive, as CSV without a header.
sql() { laptop benchctl sql --format csv "$1" | tail -n +2; }

# await COMMAND... repeats a command until it succeeds, for at most WAIT seconds.
await() {
	local deadline=$((SECONDS + ${WAIT:-120}))
	until "$@"; do
		[ $SECONDS -lt $deadline ] || return 1
		sleep 0.1
	done
}

# wrong REASON fails the case, and shows the last SHOW lines of benchctl's output.
wrong() {
	tail -n "${SHOW:-40}" "$LAB/out" | cut -c 1-400
	echo "WRONG: $*"
	exit 1
}

# expect_exit CODE... accepts any of the given exit codes.
expect_exit() { [[ " $* " == *" $rc "* ]] || wrong "exit code $rc, want $*"; }
expect_output() { grep -Eq -- "$1" "$LAB/out" || wrong "the output lacks: $1"; }
expect_no_output() { ! grep -E -- "$1" "$LAB/out" || wrong "the output has: $1"; }

# expect_sql QUERY ROWS
expect_sql() {
	local got
	got=$(sql "$1")
	[ "$got" = "$2" ] || wrong "$1: got '$got', want '$2'"
}

# leftovers NAME lists the user's processes on a machine, and the files outside the home directory.
leftovers() {
	on "$1" find /proc -maxdepth 2 -name exe -uid $USER_ID -printf '%l\n' 2>/dev/null
	on "$1" find /tmp /var/tmp /srv -type f -uid $USER_ID 2>/dev/null
}

is_clean() { [ -z "$(leftovers "$1")" ]; }

# expect_clean NAME... waits until the machines have no leftovers.
expect_clean() {
	local name
	for name; do
		await is_clean "$name" || wrong "left on $name: $(leftovers "$name")"
	done
}
