package executor

import (
	"context"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestAVerificationThatCouldNotBeMadeFailsTheRun(t *testing.T) {
	for name, c := range map[string]struct {
		checked int64
		detail  string
		state   record.State
	}{
		"nothing was checked": {0, "checked 0 of 444 values: the store's reads are too slow to check the rest in time", record.Failed},
		"a part is unread":    {400, "checked 400 of 444 values: /t/1 could not be read: unavailable", record.Failed},
		"a loss is unproven":  {444, "/t/1 is missing; reads may be stale, as not all sessions could be synced: timeout", record.Failed},
		"a large sample":      {400, "checked 400 of 444 values: the verification state reached its memory limit", record.Complete},
		"nothing to check":    {0, "no checkable operation ran on the sampled keys", record.Complete},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				if err := sink.Verdict(1, record.Verdict{Property: "read-back", Result: record.Undecided, Checked: c.checked, Detail: c.detail}); err != nil {
					return err
				}
				return steady(ctx, r, sink)
			}
			outcome, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1)))
			if err != nil {
				t.Fatal(err)
			}
			run := w.runs[0]
			if run.state != c.state || outcome.Violated > 0 || strings.Contains(run.failure, c.detail) != (c.state == record.Failed) {
				t.Errorf("%s: %q", run.state, run.failure)
			}
		})
	}
}
