package process

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// guardScript waits until the reaper has written its exit code to the lifeline, or has died. It then kills its own
// children, which are the reaper's orphans, until none is left that it may kill. Waiting for sleep reaps them.
// The descriptors are reportDescriptor and the two ends of the lifeline.
const guardScript = `exec <&5 3>&- 4>&- 5<&- >/dev/null 2>&1
read -r code
PATH=$PATH:/usr/bin:/bin rounds=0 pause=0
while [ $((rounds += 1)) -le 1500 ]; do
	children= killed=
	read -r children </proc/$$/task/$$/children
	for child in $children; do kill -9 "$child" && killed=yes; done
	[ -n "$killed" ] || break
	sleep $pause
	pause=0.01
done
exit "${code:-1}"`

// becomeGuard starts a reaper, and replaces this process with a shell that kills the tree if that reaper dies.
// The guard is a shell so that killing every copy of this program spares it. It remains a subreaper across the exec.
func becomeGuard() error {
	const shell = "/bin/sh"
	_, err := exec.LookPath(shell)
	if err != nil {
		return err
	}
	err = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
	if err != nil {
		return err
	}
	// The reaper also inherits the extra files.
	reaper := exec.Cmd{Path: ownProgram, Args: reaperArgs, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	reaper.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	err = reaper.Start()
	if err != nil {
		return err
	}
	signal.Ignore(endingSignals...)
	return syscall.Exec(shell, []string{shell, "-c", guardScript, "guard"}, MakeEnv(nil))
}
