package comparison

import (
	"strings"

	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Overall returns the headline of each workload.
//
// Deprecated: Use [Workload.Conclusion] or [Comparison.Scorecard]. Workloads have no overall winner.
func (c *Comparison) Overall() string {
	var sentences []string
	for _, l := range c.Workloads {
		s := l.Conclusion()
		sentences = append(sentences, l.Ref()+phrase.If(len(s.Invalid) > 0, " (invalid result)")+phrase.If(s.unlike, " (not like for like)")+": "+s.Brief)
	}
	return strings.Join(sentences, " ")
}
