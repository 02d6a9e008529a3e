package sizing

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// keepsUp tolerates as many operations that never started as a target tolerates failed ones.
var keepsUp = mustParseTarget(fmt.Sprintf("achieved>=%g%%", 100*(1-judge.ToleratedFailures)))

// judgeBacklog withdraws the pass of a step whose operations piled up. Its targets cover only the
// operations that started, and need not limit latency at all.
func judgeBacklog(r *targetcheck.CheckedRun, run *CapacityRun) {
	for _, w := range r.WarningDetails {
		clients := moreslices.Filter(r.Clients, func(c target.Clients) bool { return c.Phase == w.Phase })
		if w.Code != warning.RateNotReached.Code || len(clients) == 0 {
			continue
		}
		unstarted := w.Numbers["fraction"]
		d := judge.Judge(r.Evidence(keepsUp, targetcheck.Value{Phase: w.Phase, Value: 1 - unstarted, Clients: clients}))
		if d.Status == judge.Passed {
			continue
		}
		run.Result = StepResult(targetcheck.ResultByStatus[d.Status])
		run.Cause = cmp.Or(d.Reason, "it did not keep up, and "+format.Share(unstarted)+" of the operations never started")
		if d.Rule == judge.Confounded {
			run.remedy = d.Remedy
			run.Advice = d.Remedy
		}
		return
	}
}
