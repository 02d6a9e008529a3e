package finding

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/values/metric"
)

func TestTitleFollowsTheClaimAndNotItsWords(t *testing.T) {
	for name, c := range map[string]struct {
		leader  string
		outcome Outcome
		opens   string
	}{
		"decided":               {"a", Differs, "a is 2.0×"},
		"undecided":             {"a", Inconclusive, "Throughput: too"},
		"name sounds undecided": {"yet to decide", Differs, "yet to decide is 2.0×"},
		"name is a common word": {"on", Differs, "on is 2.0×"},
	} {
		rival := Rival{Side: 1, Ratio: Ratio{Value: 2, Low: 1.5, High: 2.5, Outcome: c.outcome}}
		s := Summary{Metric: metric.Of("throughput"), Sides: []string{c.leader, "b"}, Claim: Ranked{Cases: []Case{{Rivals: []Rival{rival}}}}}
		if got := s.Title(s.Headline()); !strings.HasPrefix(got, c.opens) {
			t.Errorf("%s: the title is %q, want %q at its start", name, got, c.opens)
		}
	}
}
