package node

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestNodesDieWithTheirController(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	controller := exec.Command(self)
	controller.Env = append(os.Environ(), "NODE_TEST_CONTROLLER="+dir)
	out, err := controller.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := controller.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(out).ReadString('\n')
	pid, err := strconv.Atoi(strings.TrimSpace(line))
	if err != nil || ended(pid) {
		t.Errorf("the controller said %q", line)
	}
	if err := controller.Process.Kill(); err != nil {
		t.Error(err)
	}
	_ = controller.Wait() // it was killed
	if pid > 0 {
		eventually(t, "the node has ended", func() bool { return ended(pid) })
		eventually(t, "what it left has been ended", func() bool {
			said, _ := os.ReadFile(dir + ".finally")
			return string(said) == "ended\n"
		})
		eventually(t, "its directory is gone", func() bool { left, err := os.ReadDir(dir); return err == nil && len(left) == 0 })
	}
}

// Linux sends the parent-death signal when the thread that started a child exits, even if
// the parent process keeps running. That thread must therefore outlive the caller of
// StartNode.
func TestNodeOutlivesStartingThread(t *testing.T) {
	c, _, _ := one(t)
	thread := make(chan string)
	var onThread func()
	onThread = func() {
		runtime.LockOSThread() // the thread exits with this goroutine
		if syscall.Gettid() == os.Getpid() {
			onAnother := make(chan struct{}) // the main thread never exits, so use another
			go func() { defer close(onAnother); onThread() }()
			<-onAnother
			return
		}
		if err := c.Start(context.Background()); err != nil {
			t.Error(err)
		}
		thread <- fmt.Sprintf("/proc/self/task/%d", syscall.Gettid())
	}
	go onThread()
	task := <-thread
	eventually(t, "the thread has ended", func() bool { _, err := os.Stat(task); return err != nil })
	if err := c.StopNode(t.Context(), "a"); err != nil {
		t.Error(err)
	}
}

// A service such as a container runtime may start processes for a node. Those processes
// are not the node's children, so they are sampled through the node's cgroup.
func TestCgroupIsSampled(t *testing.T) {
	testenv.NeedRoot(t)
	group := ""
	for _, root := range []string{"/sys/fs/cgroup/cpuacct", "/sys/fs/cgroup/unified", "/sys/fs/cgroup"} {
		if _, err := os.Stat(root + "/cgroup.procs"); err == nil {
			group, _ = os.MkdirTemp(root, "benchctl-test-*") // requires root
			break
		}
	}
	if group == "" {
		testenv.Skip(t, testenv.Root, "cannot create a cgroup")
	}
	t.Cleanup(func() { eventually(t, "the group can be removed", func() bool { return os.Remove(group) == nil }) })
	service := fmt.Sprintf("(setsid /bin/sh -c 'echo $$ >%s/cgroup.procs; %s' &); exec sleep 60", group, busy)
	c, _, err := deploy(t, 1, func(driver.Setup, []driver.Place) []driver.Node {
		return []driver.Node{{
			Name: "a", Command: []string{"/bin/sh", "-c", service}, Cgroup: filepath.Base(group),
			Finally: []string{"/bin/sh", "-c", "kill -9 $(cat " + group + "/cgroup.procs)"},
		}}
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	ctx, enough := context.WithCancel(t.Context())
	defer enough()
	sampled := make(chan float64)
	go func() {
		used := 0.0
		Sample(ctx, time.Now(), c, host.This, []int{os.Getpid()}, func(s record.NodeSecond) {
			if s.Node == "a" {
				used += s.CPUSeconds
			}
		})
		sampled <- used
	}()
	eventually(t, "the service has worked", func() bool { return strings.Contains(logOf(filepath.Dir(c.nodes[0].place.Dir)), "busy") })
	enough()
	if used := <-sampled; used < 0.05 {
		t.Errorf("%.2f s were sampled", used)
	}
}
