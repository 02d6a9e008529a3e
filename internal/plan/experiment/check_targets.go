package experiment

import (
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// checkTargets rejects a target that cannot be judged for every run. In a capacity search, a
// target needs to apply to only one axis.
func (s Spec) checkTargets(runs []PlannedRun) error {
	if s.Sizing != nil && len(s.Require) == 0 && !runs[0].Definition.HasTargets() {
		return usererr.With(usererr.GiveTarget, errors.New("sizing needs a target, such as p99<50ms"))
	}
	for _, text := range s.Require {
		parsed, err := parseTypedTarget(text)
		if err != nil {
			return err
		}
		var misfits []error
		for _, run := range runs {
			if _, err := parsed.Resolve(target.ClientsOf(run.Load, run.Threads)); err != nil {
				misfits = append(misfits, fmt.Errorf("%s: %w", run.Workload, err))
			}
		}
		if len(misfits) > 0 && (s.Capacity == nil || len(misfits) == len(runs)) {
			return misfits[0]
		}
	}
	return nil
}

func parseTypedTarget(text string) (target.Target, error) {
	parsed, err := target.Parse(text)
	if err != nil {
		return parsed, err
	}
	return parsed, target.CheckUnit(text)
}

func (r *reading) target(e yamlfile.Entry) string {
	text, at := r.Scalar(e)
	if _, err := parseTypedTarget(text); err != nil {
		r.Fail(at, "require: %v", err)
	}
	return text
}
