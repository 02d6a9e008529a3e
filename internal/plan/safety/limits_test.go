package safety_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestTheNameThatSeesLeastSetsTheBudget(t *testing.T) {
	plan := plantest.Plan(t, func(s *experiment.Spec) {
		s.Setups[0].Nodes = []int{1}
		s.Setups[0].Endpoints = map[string][]string{"a": {"localhost:1"}}
	})
	restricted := safety.Admission{Run: plan.Runs[0]}
	administrator := safety.Admission{Run: plan.Runs[0], Cluster: protocol.Inspection{Space: &driver.Space{Limit: 1 << 30}}}
	if got := safety.ReviewOf([]safety.Admission{administrator, restricted}).Storage; got != safety.ReviewOf([]safety.Admission{restricted}).Storage {
		t.Error(got)
	}
}
