package comparison

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// keepsUp tolerates as many operations that never started as a target tolerates failed ones.
var keepsUp = mustParseTarget(fmt.Sprintf("achieved>=%g%%", 100*(1-gate.ToleratedFailures)))

// judgeBacklog withdraws the pass of a step whose operations piled up. Its targets cover only the
// operations that started, and need not limit latency at all.
func (r *targetRun) judgeBacklog(run *CapacityRun) {
	for _, w := range r.WarningDetails {
		clients := slices.DeleteFunc(slices.Clone(r.clients), func(c target.Clients) bool { return c.Phase != w.Phase })
		if w.Code != warning.RateNotReached.Code || len(clients) == 0 {
			continue
		}
		unstarted := w.Numbers["fraction"]
		d := gate.Judge(r.evidence(keepsUp, targetValue{phase: w.Phase, value: 1 - unstarted, clients: clients}))
		if d.Status == gate.Passed {
			continue
		}
		run.Result = StepResult(targetResults[d.Status])
		run.Cause = cmp.Or(d.Reason, "it did not keep up, and "+format.Share(unstarted)+" of the operations never started")
		if d.Rule == gate.Confounded {
			run.remedy = d.Remedy
			run.advice = d.Remedy
		}
		return
	}
}
