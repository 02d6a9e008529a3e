package cgroup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// In cgroup v2, a cgroup can pass its controllers on to its children only while it has no process of
// its own. This process must therefore move into a leaf, which it does only in a cgroup that it has to itself.

func (s system) checkDelegation(p parent, controller string) error {
	if !hasControllers(p.dir, controller) {
		return fmt.Errorf("benchctl's cgroup %s lacks the %s controller", p.dir, controller)
	}
	err := filepath.WalkDir(p.dir, func(dir string, entry fs.DirEntry, _ error) error {
		if entry == nil || !entry.IsDir() {
			return nil
		}
		_, err := s.ownProcesses(dir)
		return err
	})
	if err != nil {
		return err
	}
	if managedBySystemd(p.dir) {
		return fmt.Errorf("systemd has not delegated benchctl's cgroup %s", p.dir)
	}
	return nil
}

func hasControllers(dir string, controllers ...string) bool {
	available := strings.Fields(read(dir, "cgroup.controllers"))
	return !slices.ContainsFunc(controllers, func(c string) bool { return !slices.Contains(available, c) })
}

// ownProcesses returns the processes in a cgroup. It fails unless each is this process or a descendant.
func (s system) ownProcesses(dir string) ([]string, error) {
	processes := strings.Fields(read(dir, "cgroup.procs"))
	for _, text := range processes {
		id, _ := strconv.Atoi(text) // 0 stands for a process of another PID namespace
		if !s.descends(id) && !errors.Is(syscall.Kill(id, 0), syscall.ESRCH) {
			return nil, fmt.Errorf("benchctl needs a cgroup to itself, but %s also holds process %d (%s)", dir, id, read(s.proc, text+"/comm"))
		}
	}
	return processes, nil
}

func (s system) descends(id int) bool {
	for id > 0 && id != os.Getpid() {
		parent, _ := counter(read(s.proc, strconv.Itoa(id)+"/status"), "PPid:")
		id = int(parent)
	}
	return id > 0
}

// unitAnswers caches managedBySystemd, which is asked for each run of a plan.
var unitAnswers sync.Map

// managedBySystemd reports whether a cgroup belongs to a unit without Delegate=yes. Its owner can
// write to it, but systemd may take the controllers away at any time, and with them the nodes' limits.
func managedBySystemd(dir string) bool {
	unit := filepath.Base(dir)
	if !strings.HasSuffix(unit, ".scope") && !strings.HasSuffix(unit, ".service") {
		return false
	}
	answer, known := unitAnswers.Load(dir)
	if known {
		return answer.(bool)
	}
	manager := "--system"
	if strings.Contains(dir, "/user@") {
		manager = "--user"
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	output, _ := exec.CommandContext(ctx, "systemctl", manager, "show", "--property=Delegate", "--", unit).Output() // a container has no systemd
	managed := strings.TrimSpace(string(output)) == "Delegate=no"
	unitAnswers.Store(dir, managed)
	return managed
}

// delegatingCommand returns the start of a command line that runs a program in a delegated cgroup.
func (p parent) delegatingCommand(user int, controllers []string) string {
	const scope = "--scope -p Delegate=yes"
	if user == 0 {
		return "systemd-run " + scope
	}
	// A user's manager runs only during a login session, and has the cpu controller only since systemd 252.
	manager := filepath.Join(p.mount, fmt.Sprintf("user.slice/user-%d.slice/user@%d.service", user, user))
	if os.Getenv("XDG_RUNTIME_DIR") != "" && hasControllers(manager, controllers...) {
		return "systemd-run --user " + scope
	}
	return "sudo systemd-run " + scope
}

// enable makes a controller available to the children of a v2 cgroup, after moving its processes into a leaf.
func (s system) enable(p parent, controller, leaf string) error {
	err := os.Mkdir(leaf, 0o755)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	for range 100 { // a process may fork before it is moved
		processes, err := s.ownProcesses(p.dir)
		if err != nil {
			return err
		}
		if len(processes) == 0 {
			break
		}
		for _, id := range processes {
			err := write(leaf, "cgroup.procs", id)
			if err != nil && !errors.Is(err, syscall.ESRCH) {
				return err
			}
		}
	}
	return write(p.dir, "cgroup.subtree_control", "+"+controller)
}
