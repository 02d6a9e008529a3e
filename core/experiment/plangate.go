package experiment

import (
	"errors"
	"time"
)

// Gate holds the thresholds by which an experiment's second setup is compared with its first.
type Gate struct {
	Baseline  string              `json:"baseline"`  // setup name
	Candidate string              `json:"candidate"` // setup name
	FailOn    map[string][]string `json:"fail_on"`   // thresholds by workload (name@version)
	// Accept names the differences between the setups, such as durability, despite which the
	// thresholds are judged.
	Accept []string `json:"accept,omitempty"`
	// Budget, unless it is 0, makes the gate adaptive: it repeats a workload only until its results
	// are decided, and only within this time. The planned repeats are then a maximum.
	Budget time.Duration `json:"budget_ns,omitempty"`
	// FailOnInconclusive makes a result that stays inconclusive fail the gate.
	FailOnInconclusive bool `json:"fail_on_inconclusive,omitempty"`
}

func (s Spec) checkGate() error {
	switch {
	case s.Gate == nil:
		return nil
	case s.SkipUnsupported:
		return errors.New("`fail_on` cannot be combined with `skip_unsupported`: a gate must judge all its workloads")
	}
	return s.checkBudget()
}
