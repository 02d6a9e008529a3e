package generators

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// simulatedHost is a load generator with a clock offset, a one-way network delay, and a delay in
// waking its threads.
type simulatedHost struct {
	Generator
	ahead, delay, late time.Duration
	began              time.Time
}

func (h *simulatedHost) now() time.Duration { return protocol.ClockNow() + h.ahead }

func (h *simulatedHost) Clock(context.Context) (protocol.ClockProbe, error) {
	sent := protocol.ClockNow()
	time.Sleep(h.delay)
	remote := h.now()
	time.Sleep(h.delay)
	return protocol.ClockProbe{Sent: sent, Asked: remote, Answered: remote, Received: protocol.ClockNow()}, nil
}

func (h *simulatedHost) Begin(_ context.Context, b protocol.Beginning) (protocol.Over, error) {
	time.Sleep(h.delay)
	time.Sleep(b.Zero + b.At - h.now())
	time.Sleep(h.late)
	h.began = time.Now()
	began := h.now() - b.Zero
	return protocol.Over{Began: began, Ended: began + time.Minute}, nil
}

func TestGeneratorsBeginTogetherOrGetAWarning(t *testing.T) {
	for name, remote := range map[string]*simulatedHost{
		"clock ahead":  {ahead: 90 * time.Minute, delay: time.Millisecond},
		"clock behind": {ahead: -time.Second, delay: time.Millisecond},
		"far away":     {ahead: time.Hour, delay: 100 * time.Millisecond},
		"late":         {delay: time.Millisecond, late: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				local := &simulatedHost{delay: time.Microsecond}
				c := &coordinator{
					Load:    &Load{Members: []Member{{"local", local}, {"remote", remote}}},
					stages:  make([]load.Stage, 1),
					streams: &streams{},
					clocks:  make([]protocol.ClockComparison, 2),
					unsure:  make([]time.Duration, 2),
				}
				if err := c.probe(t.Context(), probes); err != nil {
					t.Fatal(err)
				}
				if err := c.execute(t.Context(), 0); err != nil {
					t.Fatal(err)
				}
				if skew := remote.began.Sub(local.began); (skew - remote.late).Abs() > 100*time.Microsecond {
					t.Errorf("the remote generator began %v after the local one, want %v", skew, remote.late)
				}
				warnings := c.streams.warnings
				if warned := len(warnings) > 0 && warnings[0].Code == warning.GeneratorsStartSkew.Code; warned != (remote.late > 0) {
					t.Errorf("warnings: %v", warnings)
				}
			})
		})
	}
}
