package exchange

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/input"
)

// completeParts gives the results of a run the phases of their mix or their workload. It must be called after the UID is derived.
func (c *collector) completeParts(r *importedRun) {
	if c.isMix(r) {
		for i, s := range r.Summaries {
			if !s.Warmup && !isTotalCell(s.Op) { // a total that was read as an operation must not count twice
				r.Summaries[i].Phase = mixPhase
			}
		}
		r.Phases = phasesOf(r.Summaries)
	}
	if r.Load.Version == 0 { // the workload is unknown
		return
	}
	problems := imported.CompletePhases(r.Load, r.Params, r.Summaries)
	r.Phases = phasesOf(r.Summaries)
	for i, s := range r.Summaries {
		if problems[i] != nil {
			c.warnUnmatched(r.Workload, s.Op, problems[i])
		}
	}
}

func phasesOf(summaries []record.Summary) (phases []record.Phase) {
	listed := map[string]bool{}
	for _, s := range summaries {
		if !listed[s.Phase] {
			listed[s.Phase] = true
			phases = append(phases, record.Phase{Name: s.Phase, Warmup: s.Warmup})
		}
	}
	return phases
}

func (c *collector) warnUnmatched(workload, op string, why error) {
	text := fmt.Sprintf("%s: %s will not be compared with measured runs of %s, because %v; give each row its phase and op",
		c.file, input.Quote(op), workload, why)
	if !c.once[text] {
		c.once[text] = true
		c.warn("results without a phase", "%s", text)
	}
}
