package executor

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// oneFailure adds a failed operation to each phase.
type oneFailure struct {
	protocol.Sink
	text string
}

func (f oneFailure) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	return errors.Join(f.Failure(phase, record.Failure{Op: "set", Status: "unavailable", Count: 1, Error: f.text}), f.Sink.PhaseEnded(phase, at, samples, unstarted))
}

func TestRunFailsIfTheGeneratorLacksDescriptors(t *testing.T) {
	for text, fails := range map[string]bool{
		"dial tcp: socket: too many open files": true,
		"open wal/1.tmp: too many open files":   false, // the server's own error
	} {
		w := newWorld(t)
		w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
			return steady(ctx, r, oneFailure{sink, text})
		}
		if _, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1))); err != nil {
			t.Fatal(err)
		}
		run := w.runs[0]
		if (run.state == record.Failed) != fails || strings.Contains(run.failure, "ulimit") != fails {
			t.Errorf("%s: %s, %q", text, run.state, run.failure)
		}
	}
}
