package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Results is the claim about any workload whose stores are not compared by setup. It quotes some results,
// ranks the sides case by case, or does both.
type Results struct {
	Opening     []Quote
	Cases       []Case
	Omitted     []Omission
	Unrecovered []string // the setups whose outage did not end, and which therefore have no rank
	NoFailover  bool     // the outages of all of them lasted for as long as their faults were held
	Unranked    string   // why sides have no cases, as a clause
}

// Omission is a primary result that could not be compared.
type Omission struct{ Name, Reason string }

// Main returns the finding with which the headline begins. There must be cases.
func (r Results) Main(s *Summary) Finding { return s.findings(r.Cases)[0] }

// undecided goes by the latency of client groups, or else by most cases unless that would hide opposite leads.
func (r Results) undecided(s *Summary) bool {
	switch {
	case len(r.Cases) == 0:
		return false
	case r.Cases[0].Group != "" || Opposed(r.Cases):
		return s.latencyFirst(r.Cases)[0].Outcome == Inconclusive
	}
	return Group(r.Cases)[0].Outcome == Inconclusive
}

// scoped names the cases if one finding covers them all.
func (r Results) scoped(w writer, size string) scoped {
	size = join(", ", size, w.Swept)
	s := scoped{where: size, cases: r.Cases, all: r.Cases}
	obvious := len(r.Cases) == 1 && (len(w.Keys) == 0 || w.Metric.Scope != metric.Operation)
	if !obvious && len(w.findings(r.Cases)) == 1 {
		s.where = join(", ", size, w.scope(r.Cases, r.Cases))
	}
	return s
}

func (r Results) headline(w writer) string {
	if len(r.Cases) == 0 {
		text := joinQuotes(r.Opening)
		if w.Series == "" {
			return w.qualifyHeadline(format.Capitalize(text))
		}
		return w.qualifyHeadline(w.Series + ": " + text)
	}
	return w.qualifyHeadline(join("; ", w.forHeadline().title(r.scoped(w, "")), r.stateUnrecovered()))
}

func (r Results) stateUnrecovered() string {
	names := listOrCount(r.Unrecovered, "setup")
	outcome := "did not recover within the run"
	if r.NoFailover {
		outcome = didNotFailOver
	}
	return format.If(len(r.Unrecovered) > 0, names+" "+outcome)
}

func (r Results) statements(w writer) []Statement {
	var texts []string
	for i, q := range r.Opening {
		texts = append(texts, format.Capitalize(q.clause(i == 0 && !IsShort(q.clause(false)))))
	}
	switch {
	case len(r.Cases) == 0:
		series := prefix("for ", NameVoters(w.Series, w.Voters))
		texts = append(texts, "Measured in "+join(" ", format.Count(w.Runs, "run"), series, format.If(series == "", w.Size.describe(w.Voters))))
	case len(r.Opening) == 0:
		texts = w.answer(r.scoped(w, w.Size.describe(w.Voters)), "")
	case w.rankingFirst && w.Metric.Scope == metric.Fault: // otherwise the opening says more than the ranking
		texts = append(w.details(r.scoped(w, "")), texts...)
	default:
		texts = append(texts, w.details(r.scoped(w, w.Size.describe(w.Voters)))...)
	}
	texts = append(texts, r.stateUnrecovered(), w.stateUncovered())
	texts = append(texts, w.Concerns.stateShortfalls()...)
	texts = append(texts, prefix("Nothing is ranked, because ", r.Unranked))
	if len(r.Omitted) > 0 {
		more := format.If(len(r.Omitted) > 1, " and "+format.Count(len(r.Omitted)-1, "more result"))
		texts = append(texts, fmt.Sprintf("The comparison omits %s%s: %s", r.Omitted[0].Name, more, r.Omitted[0].Reason))
	}
	return withTopic("", texts...)
}

// latencyFirst groups the cases that are ranked by latency, and then those of throughput.
func (s *Summary) latencyFirst(cases []Case) (all []Finding) {
	for _, additive := range []bool{false, true} {
		own := slices.DeleteFunc(slices.Clone(cases), func(c Case) bool { return s.metricOf(c).Additive != additive })
		all = append(all, leadersFirst(Group(own))...)
	}
	return all
}

// findings groups the cases in the order of their sentences.
func (s *Summary) findings(cases []Case) []Finding { return leadersFirst(s.latencyFirst(cases)) }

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
