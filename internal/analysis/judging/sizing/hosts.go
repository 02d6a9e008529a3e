package sizing

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file has the results of a sizing experiment that depend on its remote hosts.

// Remote reports whether some run used a remote host.
func (s *Sizing) Remote() bool { return s.Machines != "" }

// LoadTooFar reports whether the distance between the load and the nodes kept a candidate from being judged.
func (s *Sizing) LoadTooFar() bool { return s.DistanceCause() != "" }

// DistanceCause returns the cause if the distance between the load and the nodes kept a candidate from being judged, and otherwise "".
func (s *Sizing) DistanceCause() string {
	for _, c := range s.Candidates {
		for _, r := range c.Stated().Deciding() {
			if c.Result == StepNotJudged && r.tooFar() {
				return r.Cause
			}
		}
	}
	return ""
}

func (r CapacityRun) tooFar() bool {
	return r.Result == StepNotJudged && r.remedy == judge.RemedyForDistance
}

// ChangedHosts reports whether the candidate's runs used different hardware, as they do if a host was
// resized before a resume. Such runs must not be judged together.
func (c *Candidate) ChangedHosts() bool {
	hardware := map[string]bool{}
	for _, r := range c.Runs {
		if r.Bed != nil {
			hardware[r.Bed.Describe(testbed.Shape.Hardware)] = true
		}
	}
	return len(hardware) > 1
}

// hostDetails returns the facts about a candidate's hosts that qualify its result.
func (c *Candidate) hostDetails() []string {
	details := []string{format.If(c.ChangedHosts(), judge.ChangedHosts().Reason), c.sharedHosts()}
	if c.MachineLimited && c.Runs[0].Bed != nil {
		step := slices.IndexFunc(c.Steps, CapacityStep.MachineLimited)
		details = append(details, describeSizingStep(c.Steps[step]))
	}
	return slices.DeleteFunc(details, func(detail string) bool { return detail == "" })
}
