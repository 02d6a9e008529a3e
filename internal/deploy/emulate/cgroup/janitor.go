package cgroup

import (
	"crypto/rand"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/deploy/process"
)

// prefix starts the name of every cgroup that this package creates.
const prefix = "benchctl-limits-"

// janitorScript waits until its input is closed, which also happens if benchctl is killed. It then removes
// the nodes' cgroups, and returns the processes of a v2 leaf to their parent. Its arguments are the start
// of the cgroups' names, and the parents.
const janitorScript = `read -r line
PATH=$PATH:/usr/bin:/bin name=$1 tries=0
shift
clean() {
	for group in "$1/$name"-node-*; do
		[ -d "$group" ] || continue
		while read -r id; do [ "$id" -gt 0 ] && kill -9 "$id"; done <"$group/cgroup.procs"
		rmdir "$group" || return
	done
	[ -d "$1/$name" ] || return 0
	for controller in cpu memory; do echo "-$controller" >"$1/cgroup.subtree_control"; done
	while read -r id; do echo "$id" >"$1/cgroup.procs"; done <"$1/$name/cgroup.procs"
	rmdir "$1/$name"
}
while [ $((tries += 1)) -le 600 ]; do
	left=
	for parent; do clean "$parent" || left=yes; done
	[ -n "$left" ] || exit 0
	sleep 0.05
done
exit 1`

// janitor is a detached shell that undoes all changes to the parents, once this process has no Group left or has died.
type janitor struct {
	name  string // of the v2 leaf, and the start of the other cgroups' names
	cmd   *exec.Cmd
	stdin io.Closer
	locks []*os.File
	users int // open groups
	made  int // all groups so far
}

var (
	mu      sync.Mutex // guards current, and is held while cgroups are created or removed
	current *janitor   // nil while no Group is open
)

func startJanitor(s system) (*janitor, error) {
	j := &janitor{name: prefix + rand.Text()[:10]}
	j.cmd = exec.Command("/bin/sh", "-c", janitorScript, "janitor", j.name)
	j.cmd.Dir = "/"
	j.cmd.Env = process.MakeEnv(nil)
	j.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	for _, p := range s.parents {
		j.cmd.Args = append(j.cmd.Args, p.dir)
	}
	var err error
	j.stdin, err = j.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	err = j.cmd.Start()
	if err != nil {
		return nil, prereq.Shell(err)
	}
	for _, p := range s.parents {
		j.locks = append(j.locks, sweepAndLock(p.dir))
	}
	return j, nil
}

// sweepAndLock removes the empty cgroups of processes that were killed together with their janitors. Each
// process that has cgroups in a parent holds a shared lock on it, so an exclusive lock proves that all
// are abandoned. The result is nil if the parent cannot be opened.
func sweepAndLock(dir string) *os.File {
	lock, err := os.Open(dir)
	if err != nil {
		return nil
	}
	err = unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if err == nil {
		abandoned, _ := fs.Glob(os.DirFS(dir), prefix+"*") // the pattern is valid
		for _, name := range abandoned {
			_ = os.Remove(filepath.Join(dir, name)) // fails if it has processes
		}
	}
	_ = unix.Flock(int(lock.Fd()), unix.LOCK_SH) // without locks, nobody sweeps
	return lock
}

// finish makes the janitor clean up, and waits for it.
func (j *janitor) finish() error {
	j.stdin.Close()
	err := j.cmd.Wait()
	for _, lock := range j.locks {
		lock.Close()
	}
	if err != nil {
		return fmt.Errorf("remove the cgroups %s*: %w", j.name, err)
	}
	return nil
}
