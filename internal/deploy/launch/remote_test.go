package launch_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// other returns a host served by an agent, and a function that cuts its connection.
func other(t *testing.T) (h host.Host, cut func()) {
	t.Helper()
	return otherWith(t, func() string { return "" })
}

// explained is a connection with a Reason method.
type explained struct {
	net.Conn
	reason func() string
}

func (e explained) Reason() string { return e.reason() }

func otherWith(t *testing.T, reason func() string) (h host.Host, cut func()) {
	t.Helper()
	near, far := net.Pipe()
	programs, ended := t.TempDir(), make(chan struct{})
	go func() {
		defer close(ended)
		if err := agent.Serve(context.Background(), far, host.About{Address: "127.0.0.2"}, programs); err != nil {
			t.Error(err)
		}
	}()
	h, err := agent.Connect(t.Context(), "n1", explained{near, reason})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		h.Close()
		<-ended
	})
	return h, func() { far.Close() }
}

func TestRemotePlugin(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	h, cut := other(t)
	t.Setenv("SECRET", "x") // must not reach the remote plugin
	p := launched(t, "scripted", launch.Options{Host: h, Env: map[string]string{"GIVEN": "y"}})
	if d, err := p.Describe(t.Context()); err != nil || d.Name != "scripted" {
		t.Errorf("%+v, %v", d, err)
	}
	if used, err := h.Usage(t.Context(), p.PIDs(), nil); err != nil || used.Processes[p.PID()].RSSBytes == 0 {
		t.Errorf("it uses %+v, %v", used, err)
	}
	environment, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", p.PID()))
	if text := string(environment); err != nil || strings.Contains(text, "SECRET") || !strings.Contains(text, "GIVEN=y") {
		t.Errorf("its environment is %q, %v", text, err)
	}
	s := &sink{}
	if err := p.Run(t.Context(), request(t, "", 5000), s); err != nil || s.samples != 10200 {
		t.Errorf("%d samples, %v", s.samples, err)
	}
	if err := p.Close(); err != nil || !gone(p.PID()) {
		t.Errorf("it lives: %v", err)
	}
	killed := launched(t, "scripted", launch.Options{Host: h})
	if err := syscall.Kill(killed.PID(), syscall.SIGKILL); err != nil {
		t.Error(err)
	}
	if _, err := killed.Describe(t.Context()); !errors.Is(err, client.ErrPlugin) || !strings.Contains(err.Error(), "(signal: killed)") {
		t.Errorf("after it was killed: %v", err)
	}
	lost := launched(t, "scripted", launch.Options{Host: h})
	cut()
	if _, err := lost.Describe(t.Context()); !errors.Is(err, client.ErrPlugin) || !strings.Contains(err.Error(), "host n1 is no longer reachable") {
		t.Errorf("after its host was lost: %v", err)
	}
	eventually(t, "it has ended", func() bool { return gone(lost.PID()) })
}

func TestPluginOnLostHostIsNotReportedAlive(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	launch.AwaitCrashes(t, time.Millisecond)
	var asked atomic.Int32
	h, cut := otherWith(t, func() string {
		asked.Add(1)
		time.Sleep(200 * time.Millisecond) // simulates a busy cluster
		return "the pod was deleted"
	})
	p := launched(t, "scripted", launch.Options{Host: h})
	s := &sink{chunk: func() error { cut(); return nil }}
	if err := p.Run(t.Context(), request(t, "", endless), s); err == nil || !strings.Contains(err.Error(), "is no longer reachable: the pod was deleted") {
		t.Error(err)
	}
	if err := p.Close(); err != nil || asked.Load() != 1 {
		t.Errorf("the reason was asked for %d times, %v", asked.Load(), err)
	}
}

// distant is a host whose uploads take longer than any deadline.
type distant struct{ host.Host }

func (d distant) PlaceProgram(ctx context.Context, p *host.Program, path string) error {
	if _, hurried := ctx.Deadline(); hurried {
		return context.DeadlineExceeded
	}
	return d.Host.PlaceProgram(ctx, p, path)
}

func TestUploadDoesNotCountTowardsStartTimeout(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	h, _ := other(t)
	launched(t, "scripted", launch.Options{Host: distant{h}})
}
