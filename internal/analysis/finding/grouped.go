package finding

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/values/metric"
)

// Grouped is the claim about a workload with client groups. Each finding gets a sentence that names
// its groups. Latency and throughput are stated separately.
type Grouped struct {
	Opening Opening // may be nil
	Cases   []Case
	Omitted []Omission
}

// Findings returns the findings about latency, and then those about throughput. In each, the
// findings that name a leader come first.
func (g Grouped) Findings(s *Summary) (all []Finding) {
	for _, additive := range []bool{false, true} {
		cases := slices.DeleteFunc(slices.Clone(g.Cases), func(c Case) bool { return s.metricOf(c).Additive != additive })
		all = append(all, leadersFirst(cases)...)
	}
	return all
}

func (g Grouped) undecided(s *Summary) bool { return g.Findings(s)[0].Outcome == Inconclusive }

func (g Grouped) headline(w writer) string {
	f := g.Findings(w.Summary)[0]
	return w.qualifyHeadline(f.open(w.groupScope(f.Cases, g.Cases), w.forHeadline().forCases(f.Cases).stateBriefly(f)))
}

func (g Grouped) statements(w writer) []Statement {
	var all []string
	for _, f := range g.Findings(w.Summary) {
		all = append(all, f.open(w.groupScope(f.Cases, g.Cases), w.withoutIntervals().forCases(f.Cases).stateFully(f)))
	}
	all = slices.Insert(all, 1, w.stateUncovered())
	if g.Opening != nil {
		all = slices.Insert(all, 0, Capitalize(g.Opening.clause()))
	}
	return withoutTopics(append(all, stateOmitted(g.Omitted)...)...)
}

// metricOf returns the metric by which a case is ranked.
func (s *Summary) metricOf(c Case) metric.Metric {
	if c.Metric != "" {
		return metric.Of(c.Metric)
	}
	return s.Metric
}

// forCases returns a writer with the phrases of the cases' metric. If the cases use different
// percentiles, its noun lists them all.
func (w writer) forCases(cases []Case) writer {
	var names []string
	for _, c := range cases {
		if name := w.metricOf(c).Short; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	m := w.metricOf(cases[0])
	if len(names) > 1 {
		m.Phrases.Noun = strings.Join(names, " or ") + " latency"
	}
	w.words = m.Phrasing()
	return w
}
