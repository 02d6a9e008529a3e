package finding

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
)

func TestRecommendationIsTheSmallestClusterThatSurvives(t *testing.T) {
	const yes, no, open = judge.Passed, judge.TargetMissed, judge.TargetNotJudged
	for name, c := range map[string]struct {
		five, three, one judge.Status
		says, omits      string
	}{
		"all meet":            {yes, yes, yes, "etcd on 3 nodes", "undecided"},
		"three miss":          {yes, no, yes, "etcd on 5 nodes", "undecided"},
		"three are undecided": {yes, open, yes, "etcd on 5 nodes (a smaller", "3 nodes"},
		"only one node":       {no, no, yes, "No cluster is known", "etcd on"},
		"undecided":           {open, no, no, "No cluster is known", "missed"},
		"all miss":            {no, no, no, "No cluster is known", "etcd on"},
	} {
		s := Sizing{Status: judge.Passed, Candidates: []SizedCandidate{
			{Store: "etcd", Nodes: 5, Status: c.five, Survives: true},
			{Store: "etcd", Nodes: 3, Status: c.three, Survives: true},
			{Store: "etcd", Nodes: 1, Status: c.one},
		}}
		if text := s.Recommendation(); !strings.Contains(text, c.says) || strings.Contains(text, c.omits) {
			t.Errorf("%s: %s", name, text)
		}
		s.Status = judge.Incomplete
		if text := s.Recommendation(); text != "" {
			t.Errorf("%s, before the experiment has ended: %s", name, text)
		}
	}
}
