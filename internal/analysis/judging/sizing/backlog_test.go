package sizing

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/targettest"
)

// With enough threads on average, a distant load can still end a phase with operations that never started.
func TestABacklogThatTheDistanceExplains(t *testing.T) {
	const service = 207 * time.Millisecond
	for distance, want := range map[time.Duration]StepResult{
		200 * time.Millisecond: StepNotJudged,
		10 * time.Millisecond:  StepFail,
	} {
		r := targettest.RunAtRate(5000, 0.2, service, 2*service)
		r.Account.Summaries[0].ServiceP50NS = int64(service)
		targettest.Place(r, "local a b c", distance, nil)
		r.WarningDetails = []record.Warning{warning.RateNotReached.New(warning.Phase("p"), warning.Fraction(0.06))}
		run := CapacityRun{Result: StepPass}
		judgeBacklog(r, &run)
		if run.Result != want {
			t.Errorf("at %v: got %s (%s), want %s", distance, run.Result, run.Cause, want)
		}
	}
}
