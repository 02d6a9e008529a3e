package experiment

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// CheckGuarantees rejects a run whose load needs an operation or size that the setup does
// not support.
func (r PlannedRun) CheckGuarantees(description protocol.Description, g driver.Guarantees) error {
	if err := r.RefuseTarget("shares connections among sessions"); err != nil && g.SharedConnections != 0 {
		return err
	}
	lacks := Lacking(r.Load, description, g)
	if len(lacks) == 0 {
		return nil
	}
	what := "the operation " + lacks[0].What
	if slices.Contains(load.Features, load.Feature(lacks[0].What)) {
		what = "`" + lacks[0].What + "`"
	}
	reason := fmt.Sprintf("workload %s needs %s, and %s %s", r.Workload, what, r.Where(), lacks[0].But)
	if len(r.Endpoints) > 0 && len(g.Lacks) > 0 && len(g.Notes) > 0 { // the notes name the missing setting or permission
		reason += " (" + strings.Join(whyLacking(g), "; ") + ")"
	}
	return &Refused{reason}
}

// whyLacking returns the notes that explain [driver.Guarantees.Lacks], or all notes if the driver marks none.
func whyLacking(g driver.Guarantees) []string {
	marked := moreslices.Filter(g.Notes, func(note string) bool { return strings.HasPrefix(note, "no ") })
	if len(marked) == 0 {
		return g.Notes
	}
	return marked
}
