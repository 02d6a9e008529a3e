package host

import (
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"

	"github.com/benchctl/benchctl/core/internal/variables"
	"github.com/benchctl/benchctl/internal/prereq"
)

// janitor is a process that executes a command when this one has ended without
// dismissing it, as after SIGKILL: its standard input then ends.
type janitor struct {
	stdin *os.File
	cmd   *exec.Cmd
	once  sync.Once
}

// janitorScript reads of process groups that begin and end, until an empty line dismisses
// the janitor. If the input ends without one, those that are left are killed first.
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

// removal removes folders. What is still written there by nodes that are just dying
// is removed by a later try.
const removal = `for try in 1 2 3 4 5 6 7 8 9 10; do rm -rf -- "$@"; sleep 0.1; done`

// hire starts a janitor for a command. Another, if there is one, waits until it has ended.
func hire(dir string, env, command []string, waits *janitor) (*janitor, error) {
	stdin, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	cmd := exec.Command("/bin/sh", append([]string{"-c", janitorScript, "janitor"}, command...)...)
	cmd.Dir, cmd.Env, cmd.Stdin = dir, env, stdin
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

func hireForFolders(folders []string) (*janitor, error) {
	j, err := hire("/", variables.Make(nil), append([]string{"/bin/sh", "-c", removal, "janitor"}, folders...), nil)
	if err != nil {
		return nil, fmt.Errorf("start /bin/sh, which removes %s should benchctl be killed: %w", folders[0], err)
	}
	return j, nil
}

// tell lets the janitor know of a process group: that it has begun, or ended. Nobody tells
// where there is none.
func (j *janitor) tell(what string, group int) {
	if j != nil {
		_, _ = fmt.Fprintln(j.stdin, what, group) // it may have been killed
	}
}

// dismiss ends the janitor, who then does nothing.
func (j *janitor) dismiss() {
	j.once.Do(func() {
		_, _ = j.stdin.WriteString("\n") // it may have been killed
		_ = j.stdin.Close()
		_ = j.cmd.Wait()
	})
}

// survivor gives a process a session of its own, so that neither Ctrl-C nor the
// end of the terminal reaches it.
func survivor() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
