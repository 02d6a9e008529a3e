# The steps that .ci/run and .ci/release share. Both need root on a Debian machine that has Go and
# git, and micromamba for the programs that Debian does not package, unless they are on PATH.
export CI=true

# All stages share the caches of .ci/newcomer, so that each dependency is compiled once.
export GOCACHE=/var/cache/benchctl-newcomer/cache/build
export GOMODCACHE=/var/cache/benchctl-newcomer/cache/modules
export PATH="$PATH:$PWD/.tools/conda/bin:$PWD/.tools/kine"

# missing NAME:PACKAGE... prints each package whose program or absolute path does not exist.
missing() {
	local needed
	for needed; do
		case $needed in
		/*) compgen -G "${needed%%:*}" ;;
		*) command -v "${needed%%:*}" ;;
		esac >/dev/null || echo "${needed#*:}"
	done
}

install_debian() {
	local packages
	mapfile -t packages < <(missing "$@")
	[ ${#packages[@]} -gt 0 ] || return 0
	apt-get update -q
	DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "${packages[@]}"
}

install_conda() {
	local packages action=create
	mapfile -t packages < <(missing "$@")
	[ ${#packages[@]} -gt 0 ] || return 0
	if ! command -v micromamba >/dev/null; then
		echo "$0: install micromamba, or put the programs of these conda-forge packages on PATH: ${packages[*]}" >&2
		exit 1
	fi
	[ ! -d .tools/conda/conda-meta ] || action=install
	micromamba "$action" -q -y -p "$PWD/.tools/conda" -c conda-forge "${packages[@]}"
}

install_for_change() {
	install_debian make:make cc:gcc /usr/include/stdio.h:libc6-dev setpriv:util-linux \
		java:default-jre-headless /usr/share/java/zookeeper.jar:zookeeper etcd:etcd-server redis-server:redis-server \
		chromium:chromium python3:python3 /usr/sbin/sshd:openssh-server sqlite3:sqlite3
	install_conda consul:consul
	command -v kine >/dev/null || .ci/install-kine .tools/kine
}

# parts_of CHECK prints the names of a check's parts.
parts_of() {
	awk -v check="$1" '$1 == check { print $2 }' .ci/parts.txt
}

# stage NAME COMMAND... runs a command, and records its time.
stage() {
	local TIMEFORMAT="$1 %R %U %S"
	shift
	{ time "$@" 2>&3 3>&-; } 3>&2 2>>"$times"
}

print_times() {
	awk '
		function row(name, wall, cpu) { printf "%-12s %8.0f s %8.0f s\n", name, wall, cpu }
		NR == 1 { printf "\n%-12s %10s %10s\n", "stage", "elapsed", "CPU" }
		{ row($1, $2, $3 + $4); wall += $2; cpu += $3 + $4 }
		END { if (NR) row("total", wall, cpu) }' "$times"
	rm "$times"
}

times=$(mktemp)
trap print_times EXIT
