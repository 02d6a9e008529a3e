package ssh

// marker begins each reply of a script. Output of the login shell may precede it, even on
// the same line.
const marker = "benchctl-host "

// prologue begins every script. It defines the shell function `say`, which prints a reply,
// and the directory that caches programs. The marker is split in two, so that it does not
// appear in the output of a shell that echoes its command.
//
// The login shell, which may be csh or fish, gets a script in single quotes. A script must
// therefore contain no single quote, backslash, line break or exclamation mark.
const prologue = `say() { echo "benchctl""-host $*"; }; fail() { say error "$*"; exit 1; }; ` +
	`need() { for tool; do command -v "$tool" >/dev/null || fail "$tool is not on its PATH: install coreutils or busybox"; done; }; ` +
	`[ -n "$XDG_CACHE_HOME$HOME" ] || fail "neither HOME nor XDG_CACHE_HOME is set there"; ` +
	`cache="${XDG_CACHE_HOME:-$HOME/.cache}/benchctl"; `

// begin is a script that reports the host's platform and reads which agent to run. The
// script then receives the agent's binary, unless it is cached, and executes the binary.
const begin = `need uname sha256sum head cat wc mkdir chmod mv rm; say platform "$(uname -s)" "$(uname -m)"; ` +
	`read -r name sum upload || exit; agent="$cache/$sum/$name"; part="$agent.$upload"; ` +
	`is() { [ "$(sha256sum <"$1")" = "$sum  -" ]; }; ` +
	`if [ -x "$agent" ] && is "$agent"; then :; else ` +
	`why=$(mkdir -p "$cache/$sum" 2>&1) || fail "its cache directory $cache is not writable:" $why; ` +
	receive +
	`fi; ` +
	`[ -x "$agent" ] || fail "its cache directory $cache is mounted noexec: set XDG_CACHE_HOME there to another directory"; ` +
	`say serve; exec "$agent" -programs "$cache" "$@"`
