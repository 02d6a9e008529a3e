package host

import (
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/deploy/process"
)

// janitor is a helper process that runs a cleanup command if its parent exits without
// dismissing it, for example after SIGKILL. The janitor detects the parent's exit as EOF
// on stdin.
type janitor struct {
	stdin *os.File
	cmd   *exec.Cmd
	once  sync.Once
}

// janitorScript tracks process groups from "begun" and "ended" lines. It exits on an empty
// line. On EOF it kills the remaining groups and runs the cleanup command.
const janitorScript = `groups=
while read -r what group; do
	case $what in
	begun) groups="$groups $group ";;
	ended) groups="${groups%% "$group" *}${groups#* "$group" }";;
	*) exit;;
	esac
done
for group in $groups; do kill -9 "-$group"; done 2>/dev/null
exec "$@"`

// removal is a script that removes directories. It repeats the removal because dying nodes
// may still be writing files.
const removal = `for try in 1 2 3 4 5 6 7 8 9 10; do rm -rf -- "$@"; sleep 0.1; done`

// startJanitor starts a new janitor for a command. The argument `waits` is an existing janitor or
// nil. That janitor delays its own cleanup until the new janitor has exited.
func startJanitor(dir string, env, command []string, waits *janitor) (*janitor, error) {
	stdin, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	cmd := exec.Command("/bin/sh", append([]string{"-c", janitorScript, "janitor"}, command...)...)
	cmd.Dir = dir
	cmd.Env = env
	cmd.Stdin = stdin
	cmd.SysProcAttr = survivor()
	if waits != nil {
		cmd.ExtraFiles = []*os.File{waits.stdin}
	}
	if err := cmd.Start(); err != nil {
		input.Close()
		return nil, prereq.Shell(err)
	}
	return &janitor{stdin: input, cmd: cmd}, nil
}

func startDirJanitor(dirs []string) (*janitor, error) {
	j, err := startJanitor("/", process.MakeEnv(nil), append([]string{"/bin/sh", "-c", removal, "janitor"}, dirs...), nil)
	if err != nil {
		return nil, fmt.Errorf("start the /bin/sh watchdog that removes %s if benchctl is killed: %w", dirs[0], err)
	}
	return j, nil
}

// tell reports to the janitor that a process group has "begun" or "ended". It does nothing
// on a nil janitor.
func (j *janitor) tell(what string, group int) {
	if j != nil {
		_, _ = fmt.Fprintln(j.stdin, what, group) // the janitor may have been killed
	}
}

// dismiss makes the janitor exit without running its command.
func (j *janitor) dismiss() {
	j.once.Do(func() {
		_, _ = j.stdin.WriteString("\n") // the janitor may have been killed
		_ = j.stdin.Close()
		_ = j.cmd.Wait()
	})
}

// survivor returns attributes that put a process in its own session, so that neither
// Ctrl-C nor a terminal hangup reaches the process.
func survivor() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
