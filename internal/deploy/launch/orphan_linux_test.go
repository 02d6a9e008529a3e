package launch_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestPluginDiesWithController(t *testing.T) {
	for _, state := range []string{"running", "stopped"} {
		t.Run(state, func(t *testing.T) {
			controller := exec.Command(binary(t, "controller"), binary(t, protocol.BinaryPrefix+"scripted"))
			temporary := t.TempDir()
			controller.Env = append(os.Environ(), "TMPDIR="+temporary)
			out, err := controller.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := controller.Start(); err != nil {
				t.Fatal(err)
			}
			line, err := bufio.NewReader(out).ReadString('\n')
			if err != nil {
				t.Error(err)
			}
			pid := atoi(t, strings.TrimSpace(line))
			if state == "stopped" { // a stopped plugin cannot notice its parent's exit, so the kernel must kill it
				testenv.Suspend(t, pid)
			}
			if err := controller.Process.Kill(); err != nil {
				t.Error(err)
			}
			_ = controller.Wait() // it was killed
			eventually(t, "the plugin has ended", func() bool { return ended(pid) })
			if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
				t.Errorf("left in the temporary directory: %v, %v", left, err)
			}
		})
	}
}

// ended reports whether a process has exited, even if it is still a zombie. Whether
// orphans are reaped depends on the machine's init process.
func ended(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return true
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return strings.HasPrefix(rest, "Z")
}

// The main thread never exits, so keep it away from the goroutine of the next test.
func init() { runtime.LockOSThread() }

// Linux sends the parent-death signal when the thread that started the child exits, even
// if the parent process lives on. That thread must therefore outlive the caller of Launch.
func TestPluginOutlivesLaunchingThread(t *testing.T) {
	launched := make(chan *launch.Plugin)
	thread := make(chan int, 1)
	path := binary(t, protocol.BinaryPrefix+"scripted")
	go func() {
		runtime.LockOSThread() // the thread exits with this goroutine
		thread <- syscall.Gettid()
		p, err := launch.Launch(context.Background(), "scripted", path, launch.Options{})
		if err != nil {
			t.Error(err)
		}
		launched <- p
	}()
	p := <-launched
	if p == nil {
		return
	}
	defer p.Close()
	task := fmt.Sprintf("/proc/self/task/%d", <-thread)
	eventually(t, "the thread has ended", func() bool { _, err := os.Stat(task); return err != nil })
	if _, err := p.Describe(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestPluginHasOwnProcessGroup(t *testing.T) {
	p := launched(t, "scripted", launch.Options{})
	if group, err := syscall.Getpgid(p.PID()); err != nil || group != p.PID() {
		t.Errorf("group %d of process %d: %v", group, p.PID(), err)
	}
}
