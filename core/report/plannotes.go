package report

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/internal/design"
)

// adaptations describes how the suites behind the results changed their defaults.
func (r Review) adaptations() (notes []string) {
	measured := r.measured()
	for _, e := range r.Experiments {
		if !measured[e.ID] {
			continue
		}
		plan, err := design.Decode(e.Plan)
		if err == nil && plan.Suite != nil && len(plan.Suite.Adapted) > 0 {
			notes = append(notes, fmt.Sprintf("Experiment %d adapted the suite %s: %s.", e.ID, plan.Suite.Ref, strings.Join(plan.Suite.Adapted, "; ")))
		}
	}
	return notes
}
