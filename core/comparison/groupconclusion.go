package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
)

// MetricOf returns the metric by which a case is ranked.
func (s *Summary) MetricOf(r Ranking) Metric {
	if m, own := FindMetric(r.Metric); own {
		return m
	}
	return s.Metric
}

// addGroupRankings adds the cases whose primary metric differs from the summary's metric.
// It then sorts all cases by client group.
func (s *Summary) addGroupRankings(l *Workload) {
	if !l.Grouped() || s.Metric.fault || s.Metric.phase {
		return
	}
	for _, m := range l.primaries()[1:] {
		if t := s.Differences.table(m.Name); t != nil {
			for _, r := range s.Differences.rankings(t) {
				r.Metric, r.Case = m.Name, fmt.Sprintf("%s (%s)", r.Case, m.Name)
				s.Ranking = append(s.Ranking, r)
			}
		}
	}
	place := func(r Ranking) int {
		return slices.IndexFunc(l.Parts, func(p Part) bool { return p.key() == r.row.part() })
	}
	slices.SortStableFunc(s.Ranking, func(a, b Ranking) int {
		if order := selection.Order(s.Keys, a.Values, b.Values); order != 0 {
			return order
		}
		return place(a) - place(b)
	})
}

// concludeGroups rewrites the conclusion about a workload with client groups. Each finding
// gets a sentence that names its groups. Latency and throughput are stated separately.
func (s *Summary) concludeGroups(l *Workload) {
	if s.Ranking[0].Group == "" {
		return
	}
	s.Sentences, s.Brief, s.Headline = nil, "", ""
	if lead := s.lead(l); lead != "" {
		s.Sentences = []string{lead + "."}
	}
	byThroughput := func(r Ranking) bool { return s.MetricOf(r).Name == string(workload.FigureThroughput) }
	for _, throughput := range []bool{false, true} {
		some := *s
		some.Ranking = slices.DeleteFunc(slices.Clone(s.Ranking), func(r Ranking) bool { return byThroughput(r) != throughput })
		findings := some.findings()
		slices.SortStableFunc(findings, func(a, b finding) int { return a.precedence() - b.precedence() })
		for _, f := range findings {
			stated := *s
			stated.Metric = s.metricOfAll(f.cases)
			w := writer{Summary: &stated, words: stated.Metric.phrasing()}
			scope := capitalize(w.groupScope(f.cases))
			s.Sentences = append(s.Sentences, scope+", "+w.full(f)+".")
			if s.Brief == "" {
				s.Brief, s.headlined = scope+", "+w.brief(f)+".", f.cases
				w.bare = true
				s.Headline = scope + ", " + w.brief(f)
			}
		}
	}
	s.noteOmitted(l)
}

// noteOmitted adds a sentence about the primary results that could not be compared.
func (s *Summary) noteOmitted(l *Workload) {
	if gaps := s.primaryGaps(l); len(gaps) > 0 {
		more := nameIf(len(gaps) > 1, " and "+format.Count(len(gaps)-1, "more result"))
		s.Sentences = append(s.Sentences, fmt.Sprintf("The comparison omits %s%s: %s.", gaps[0].Name, more, gaps[0].Reason))
	}
}

// precedence puts the findings that name a leader first.
func (f finding) precedence() int {
	if f.outcome == Differs {
		return 0
	}
	return 1
}

// primaryGaps returns the results that could not be compared in their primary metric.
func (s *Summary) primaryGaps(l *Workload) (gaps []Gap) {
	for _, m := range l.primaries() {
		primary := l.primaryFor(m)
		for _, g := range s.Differences.Gaps {
			if g.Metric == m.Name && primary(Part{Phase: g.Phase, Group: g.Group, Op: g.Op}) {
				gaps = append(gaps, g)
			}
		}
	}
	return gaps
}

// metricOfAll returns the metric by which the given cases are ranked. If the cases use
// different percentiles, the metric's noun lists all these percentiles.
func (s *Summary) metricOfAll(cases []Ranking) Metric {
	var names []string
	for _, r := range cases {
		if name := metric.Of(s.MetricOf(r).Name).Short; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	m := s.MetricOf(cases[0])
	if len(names) > 1 {
		m.called = strings.Join(names, " or ") + " latency"
	}
	return m
}

// groupScope names the given cases by their client groups. It names the individual
// operations instead if a group has only one case, or if only some of the group's cases
// are given.
func (w writer) groupScope(cases []Ranking) string {
	count := func(among []Ranking, is func(Ranking) bool) (n int) {
		for _, r := range among {
			if is(r) {
				n++
			}
		}
		return n
	}
	several := slices.ContainsFunc(w.Ranking, func(r Ranking) bool { return r.Name != w.Ranking[0].Name })
	var names []string
	for _, c := range cases {
		group, row := func(r Ranking) bool { return r.Group == c.Group }, func(r Ranking) bool { return r.Name == c.Name }
		name := c.Name
		switch {
		case several && count(cases, group) == count(w.Ranking, group):
			name = c.Group
		case count(cases, row) < count(w.Ranking, row):
			name += fmt.Sprintf(" (%d of %d settings)", count(cases, row), count(w.Ranking, row))
			if count(cases, row) == 1 {
				name = fmt.Sprintf("%s (%s)", c.Name, selection.Name(w.Keys, c.Values))
			}
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	const most = 8
	if len(names) > most {
		names = append(names[:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return "for " + list(names)
}
