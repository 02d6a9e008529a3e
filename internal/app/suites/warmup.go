package suites

import (
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload"
)

// AddWarmUp gives a workload without a warm-up that of the suite's own workload, unless the user has chosen
// one. An existing cluster gets no load that the user has not asked for.
func (s Suite) AddWarmUp(spec *experiment.Spec) error {
	const param = "warmup"
	w := &spec.Workloads[0]
	if !s.TakesWorkload || !w.Definition.Takes(param) || declares(w.Definition, param) || w.Params[param] != nil {
		return nil
	}
	if len(spec.Setups[0].Endpoints) > 0 {
		spec.NoteAdaptation("no warm-up, because the workload has none and a running cluster gets one only with " + nextcommand.AutoWarmUp)
		return nil
	}
	own, err := s.Spec(spec.Suite.Form)
	if err != nil {
		return err
	}
	w.Params[param] = own.Workloads[0].Params[param]
	if w.Params[param] == nil {
		w.Params[param] = []string{workload.Auto}
	}
	spec.NoteAdaptation("a warm-up for each kind of operation, because the workload has none")
	return nil
}
