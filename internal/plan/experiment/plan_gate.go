package experiment

import "errors"

func (s Spec) checkGate() error {
	switch {
	case s.Gate == nil:
		return nil
	case s.SkipUnsupported:
		return errors.New("`fail_on` cannot be combined with `skip_unsupported`: a gate must judge all its workloads")
	}
	return s.checkBudget()
}
