package experiment

import (
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload"
)

// CheckWorkloads applies [workload.Definition.Check] to the parameters of every run. It also warns
// of targets for which a run will have too few samples.
func (p *Plan) CheckWorkloads() (warnings []string, err error) {
	var mistakes []*workload.Error
	checked := map[string]bool{}
	for _, run := range p.Runs {
		id := fmt.Sprintf("%s %q", run.Workload, run.Params)
		if checked[id] {
			continue
		}
		checked[id] = true
		more, err := run.Definition.Check(run.Params)
		if mistake, ok := errors.AsType[*workload.Error](err); ok {
			mistakes = append(mistakes, mistake)
		} else if err != nil {
			return nil, err
		}
		for _, warning := range slices.Concat(more, p.warnOfFewSamples(run)) {
			if !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	return warnings, yamlfile.Join(mistakes)
}
