package launch_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

func TestRunDeliversEventsInOrder(t *testing.T) {
	p := launched(t, "scripted", launch.Options{})
	for range 2 { // a plugin can execute another run after the first
		before := time.Now()
		s := &sink{}
		err := p.Run(t.Context(), request(t, "", 500), s)
		finished := s.finished
		if err != nil {
			t.Fatal(err)
		}
		if finished.Stopped || finished.Samples != 1200 || s.samples != 1200 || s.counted != 1200 {
			t.Errorf("%+v; %d samples in chunks, %d by phases", finished, s.samples, s.counted)
		}
		if s.String() != "started phase-0 chunks end-0 phase-1 chunks end-1" {
			t.Errorf("order: %s", s)
		}
		if s.zero.Before(before) || s.zero.After(time.Now()) {
			t.Errorf("zero %v", s.zero)
		}
	}
}

func TestStoppedRunKeepsSamples(t *testing.T) {
	p := launched(t, "scripted", launch.Options{})
	ctx, cancel := context.WithCancel(t.Context())
	s := &sink{chunk: func() error { cancel(); return nil }}
	err := p.Run(ctx, request(t, "", endless), s)
	finished := s.finished
	if !errors.Is(err, context.Canceled) {
		t.Errorf("error %v", err)
	}
	if !finished.Stopped || s.samples == 0 || finished.Samples != s.samples {
		t.Errorf("%+v; %d samples in chunks", finished, s.samples)
	}
	if again := new(sink); p.Run(t.Context(), request(t, "", 100), again) != nil || again.finished.Samples != 400 {
		t.Errorf("the run after: %+v, %v", finished, err)
	}
}

func TestRunStoppedWhileOpening(t *testing.T) {
	p := launched(t, "scripted", launch.Options{})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if err := p.Run(ctx, request(t, "slow-open", 1), &sink{}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error %v", err)
	}
	cancel()
	if err := p.Run(ctx, request(t, "", 1), &sink{}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a run that was given up before it began: %v", err)
	}
	if err := p.Run(t.Context(), request(t, "", 1), &sink{}); err != nil {
		t.Errorf("the run after: %v", err)
	}
}

func TestSinkErrorStopsRun(t *testing.T) {
	p := launched(t, "scripted", launch.Options{})
	full := errors.New("disk full")
	if err := p.Run(t.Context(), request(t, "", endless), &sink{chunk: func() error { return full }}); !errors.Is(err, full) || errors.Is(err, client.ErrPlugin) {
		t.Errorf("error %v", err)
	}
	eventually(t, "the plugin takes another run", func() bool {
		err := p.Run(t.Context(), request(t, "", 1), &sink{})
		return err == nil
	})
}

func TestFailingRuns(t *testing.T) {
	p := launched(t, "scripted", launch.Options{})
	if err := p.Run(t.Context(), request(t, "fail", 1), &sink{}); errors.Is(err, client.ErrPlugin) || err == nil || err.Error() != "plugin scripted: open the store: connection refused: start the store" {
		t.Errorf("error %v", err)
	}
	var refused *client.Refused
	wrong := request(t, "", 1)
	wrong.Threads = 0
	if err := p.Run(t.Context(), wrong, &sink{}); !errors.As(err, &refused) {
		t.Errorf("error %v", err)
	}
	s := &sink{}
	err := launched(t, "bare", launch.Options{}).Run(t.Context(), bareRequest(t, 3), s)
	if !errors.Is(err, client.ErrPlugin) || err.Error() != "plugin bare ended the run without reporting a result: report this to the plugin's author" || s.samples != 3*sample.MaxCount {
		t.Errorf("error %v after %d samples", err, s.samples)
	}
}

func TestPluginKilledMidRun(t *testing.T) {
	seen := &logs{}
	p := launched(t, "scripted", launch.Options{Log: seen.at(hclog.Info)})
	s := &sink{chunk: func() error { return ignore(syscall.Kill(p.PID(), syscall.SIGKILL), syscall.ESRCH) }}
	err := p.Run(t.Context(), request(t, "", endless), s)
	if !errors.Is(err, client.ErrPlugin) || err.Error() != "plugin scripted exited during the run (signal: killed)" {
		t.Errorf("error %v", err)
	}
	if s.samples == 0 {
		t.Error("nothing was delivered")
	}
	if _, err := p.Describe(t.Context()); !errors.Is(err, client.ErrPlugin) || err.Error() != "plugin scripted exited when it was asked to describe itself (signal: killed)" {
		t.Errorf("a call after: %v", err)
	}
	if !gone(p.PID()) {
		t.Error("the process has not been reaped")
	}
	if seen.String() != "" {
		t.Errorf("logged: %s", seen)
	}
}

func ignore(err, harmless error) error {
	if errors.Is(err, harmless) {
		return nil
	}
	return err
}

func TestCrashIsOneLineAndTraceIsSaved(t *testing.T) {
	seen := &logs{}
	p := launched(t, "scripted", launch.Options{Log: seen.at(hclog.Warn)})
	s := &sink{}
	err := p.Run(t.Context(), request(t, "panic", endless), s)
	if !errors.Is(err, client.ErrPlugin) {
		t.Fatalf("error %v", err)
	}
	path, ok := strings.CutPrefix(err.Error(), "plugin scripted exited during the run (exit status 2): panic: out of luck; the stack trace is in ")
	if !ok {
		t.Fatalf("error %v", err)
	}
	defer os.Remove(path)
	if trace, err := os.ReadFile(path); !strings.Contains(string(trace), "launch_test.session.Create") || strings.Contains(string(trace), "@level") {
		t.Errorf("trace %s, %v", trace, err)
	}
	if log := seen.String(); log != "" {
		t.Errorf("logged:\n%s", log)
	}
	if s.samples < 200 {
		t.Errorf("%d samples were delivered", s.samples)
	}

	p = launched(t, "scripted", launch.Options{})
	if _, _, err := p.Prepare(t.Context(), setup("exit")); !errors.Is(err, client.ErrPlugin) || err.Error() != "plugin scripted exited when it was asked to prepare the setup (exit status 7)" {
		t.Errorf("error %v", err)
	}
}

// BenchmarkStream measures streaming samples from a plugin process, including TLS and
// validation.
func BenchmarkStream(b *testing.B) {
	const chunks = 64
	p := launched(b, "bare", launch.Options{})
	for b.Loop() {
		s := &sink{}
		if err := p.Run(b.Context(), bareRequest(b, chunks), s); s.samples != chunks*sample.MaxCount {
			b.Fatalf("%d samples: %v", s.samples, err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/(chunks*sample.MaxCount), "ns/sample")
}
