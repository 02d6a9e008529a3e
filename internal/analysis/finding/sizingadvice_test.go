package finding

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/gate"
)

func TestRecommendationIsTheSmallestClusterThatSurvives(t *testing.T) {
	const yes, no, open = gate.Passed, gate.TargetMissed, gate.TargetNotJudged
	for name, c := range map[string]struct {
		five, three, one gate.Status
		says, omits      string
	}{
		"all meet":            {yes, yes, yes, "etcd on 3 nodes", "undecided"},
		"three miss":          {yes, no, yes, "etcd on 5 nodes", "undecided"},
		"three are undecided": {yes, open, yes, "etcd on 5 nodes (a smaller", "3 nodes"},
		"only one node":       {no, no, yes, "not known to survive", "etcd on"},
		"undecided":           {open, no, no, "undecided", "missed"},
		"all miss":            {no, no, no, "missed", "etcd on"},
	} {
		s := Sizing{Status: gate.Passed, Candidates: []SizedCandidate{
			{Store: "etcd", Nodes: 5, Status: c.five, Survives: true},
			{Store: "etcd", Nodes: 3, Status: c.three, Survives: true},
			{Store: "etcd", Nodes: 1, Status: c.one},
		}}
		if text := s.Recommendation(); !strings.Contains(text, c.says) || strings.Contains(text, c.omits) {
			t.Errorf("%s: %s", name, text)
		}
		s.Status = gate.Incomplete
		if text := s.Recommendation(); text != "" {
			t.Errorf("%s, before the experiment has ended: %s", name, text)
		}
	}
}

func TestRecommendationNamesOnlyClearDifferences(t *testing.T) {
	const none = "No clear difference"
	for name, c := range map[string]struct {
		change func(a, b *SizedCandidate)
		says   string
	}{
		"equal": {func(_, _ *SizedCandidate) {}, none},
		"stuck clients of the faster store": {
			func(a, _ *SizedCandidate) { a.Failures = withLibrary("a", 1, notBack()) }, "default clients when the leader goes silent (b 9.0 s, a not back after 16 s)",
		},
		"a store's lead that its clients miss": {func(a, _ *SizedCandidate) { a.Failures = withLibrary("a", 1, backIn(9, 0)) }, none},
		"lost members":                         {func(a, _ *SizedCandidate) { a.Failures = withLibrary("a", 9, backIn(9, 41)) }, "(b 0 of 50, a 41 of 50; session timeout 10 s)"},
		"lost members of shorter sessions": {func(a, _ *SizedCandidate) {
			a.Failures = withLibrary("a", 9, backIn(9, 41))
			a.Failures.Silence.SessionTimeout /= 2
		}, none},
		"another kind of client":                 {func(a, _ *SizedCandidate) { a.Failures = withLibrary("a", 1, nil) }, "differ in the store's outage"},
		"the faster store's clients are unknown": {func(a, _ *SizedCandidate) { a.Failures = withLibrary("a", 1, nil) }, "The default clients of a were not measured."},
		"stuck clients beside unknown ones": {func(a, b *SizedCandidate) {
			a.Failures = withLibrary("a", 1, notBack())
			b.Failures = withLibrary("b", 9, nil)
		}, "default clients of a are not back after 16 s. The default clients of b were not measured."},
		"a busy machine": {func(a, b *SizedCandidate) {
			a.Failures = withLibrary("a", 1, nil)
			b.Failures.Disturbed = true
		}, none},
		"an unmeasured step": {func(a, _ *SizedCandidate) { a.Headroom = 4 }, none},
		"a missed step": {func(a, b *SizedCandidate) {
			a.Headroom = 4
			b.MissedAt = 4
		}, "headroom (a at least 4×, b under 4×)"},
		"a little memory": {func(a, _ *SizedCandidate) { a.Usage[0].Value = 6 }, none},
		"much memory":     {func(a, _ *SizedCandidate) { a.Usage[0].Value = 4 }, "in memory"},
		"unknown memory":  {func(a, _ *SizedCandidate) { a.Usage[0].Value = 0 }, none},
	} {
		s := Sizing{Status: gate.Passed}
		for _, store := range []string{"a", "b"} {
			s.Candidates = append(s.Candidates, SizedCandidate{
				Store: store, Nodes: 3, Status: gate.Passed, Survives: true, Headroom: 2,
				Failures: withLibrary(store, 9, backIn(9, 0)), Usage: []Usage{{Name: "memory", Value: 10, Text: "some"}},
			})
		}
		c.change(&s.Candidates[0], &s.Candidates[1])
		if text := s.Recommendation(); !strings.Contains(text, c.says) {
			t.Errorf("%s: %s", name, text)
		}
	}
}
