package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/warning"
)

// This file puts lost leases and stale reads into summaries. Both can be rare, so sentences use
// every run, where a median would hide those that had any.

// hasAnomalies reports whether a run lost leases or had stale reads. A summary states those even if
// nobody asked for the metrics.
func hasAnomalies(r record.Run) bool {
	return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool {
		return w.Code == warning.LeasesLost.Code || w.Code == warning.ReadsStale.Code
	})
}

// AboutAnomalies reports whether a workload injects faults only to provoke lost leases or stale reads.
func (l *Workload) AboutAnomalies() bool {
	return (l.Answers.Has(metric.LostLeases) || l.aboutFreshness()) && !slices.ContainsFunc(l.Answers.Figures, workload.Figure.OfFaults)
}

// anomalyCase is one phase of one series, on one side.
type anomalyCase struct {
	name   string // empty if the workload has a single series and side
	phase  string
	rows   []*Row
	values []float64 // of the runs that have one
}

// knownValues returns the values of a per-phase metric in the runs that have one.
func knownValues(name string, rows []*Row) (values []float64) {
	m, _ := FindMetric(name)
	m.each(rows, func(_ int, value float64) { values = append(values, value) })
	return values
}

func (c anomalyCase) worst() float64 { return slices.Max(append([]float64{0}, c.values...)) }

func byWorst(a, b anomalyCase) int { return cmp.Compare(a.worst(), b.worst()) }

// anomalyCases returns the cases of a metric, the worst first.
func (s *Summary) anomalyCases(l *Workload, name string) (cases []anomalyCase) {
	if !slices.ContainsFunc(l.Runs, func(r *Run) bool { return r.phaseValues != nil }) {
		return nil
	}
	d, shortName := s.Differences, l.shortNames()
	bySide := d != nil && d.index != nil && s.splitsSeries()
	for _, series := range l.Series {
		for _, phase := range l.Phases {
			first := len(cases)
			for _, r := range series.inPhase(phase) {
				who := shortName(series)
				if bySide {
					if at, sided := d.index.places[r.Run]; sided {
						who = joinNames(d.Label(int(at.side)), who)
					}
				}
				i := slices.IndexFunc(cases[first:], func(c anomalyCase) bool { return c.name == who })
				if i < 0 {
					i, cases = len(cases)-first, append(cases, anomalyCase{name: who, phase: phase})
				}
				cases[first+i].rows = append(cases[first+i].rows, r)
			}
		}
	}
	for i, c := range cases {
		cases[i].values = knownValues(name, c.rows)
	}
	slices.SortStableFunc(cases, func(a, b anomalyCase) int { return byWorst(b, a) })
	return cases
}

// fraction formats the worst value of a case that has values.
func (c anomalyCase) fraction() string {
	return nameIf(slices.Min(c.values) < c.worst(), "up to ") + metric.Fraction.Format(c.worst())
}

func (c anomalyCase) where(l *Workload) string {
	return nameIf(c.name != "", " on "+c.name) + nameIf(len(l.Phases) > 1, " in phase "+c.phase)
}

// oldest returns a clause with the age of the oldest stale read of some rows.
func oldest(rows []*Row) string {
	if ages := knownValues(metric.StalenessMax, rows); len(ages) > 0 {
		return ", by up to " + metric.Nanoseconds.Format(slices.Max(ages))
	}
	return ""
}

// anomalyClause describes the worst case of lost leases or stale reads, or returns "" if there were
// none.
func (s *Summary) anomalyClause(l *Workload, name string) string {
	cases := slices.DeleteFunc(s.anomalyCases(l, name), func(c anomalyCase) bool { return c.worst() == 0 })
	if len(cases) == 0 {
		return ""
	}
	c := cases[0]
	text := c.fraction() + " of the live leases were lost" + c.where(l)
	if name == metric.StaleReads {
		text = c.fraction() + " of the reads were stale" + c.where(l) + oldest(c.rows)
	}
	if len(cases) == 2 {
		return text + " (and " + cases[1].fraction() + cases[1].where(l) + ")"
	}
	return text + nameIf(len(cases) > 2, " (and some in "+format.Count(len(cases)-1, "other case")+")")
}

// anomalyConcerns returns the clauses about anomalies that the summary does not state yet.
func (s *Summary) anomalyConcerns(l *Workload) (clauses []string) {
	for _, name := range []string{metric.LostLeases, metric.StaleReads} {
		if s.anomaly != name {
			clauses = append(clauses, s.anomalyClause(l, name))
		}
	}
	return clauses
}

// concludeAnomalies rewrites the conclusion of a workload whose primary metric is lost leases or
// stale reads. A ratio would mean little, because the better value is usually zero.
func (s *Summary) concludeAnomalies(l *Workload) {
	name := s.Metric.Name
	none, is := map[string]string{metric.LostLeases: "No live lease was lost", metric.StaleReads: "No read was stale"}[name]
	if !is {
		s.noteFreshReads(l)
		return
	}
	cases, unknown := s.anomalyCases(l, name), []string(nil)
	for _, c := range cases {
		elsewhere := func(other anomalyCase) bool { return other.phase == c.phase && len(other.values) > 0 }
		if len(c.values) < len(runsOf(c.rows)) && (s.Metric.expectedIn(c.rows) || slices.ContainsFunc(cases, elsewhere)) {
			unknown = append(unknown, strings.TrimSpace(nameIf(len(c.values) > 0, "in some runs")+c.where(l)))
		}
	}
	text := capitalized(cmp.Or(s.anomalyClause(l, name), none))
	switch {
	case !slices.ContainsFunc(cases, func(c anomalyCase) bool { return len(c.values) > 0 }):
		text = capitalized(s.Metric.noun()) + " could not be measured"
	case len(unknown) > 2:
		text += "; the result is unknown in " + format.Count(len(unknown), "case")
	case len(unknown) > 0:
		text += "; the result is unknown " + list(unknown)
	}
	if len(l.Series) == 1 {
		text = l.Series[0].Name + ": " + strings.ToLower(text[:1]) + text[1:]
	}
	s.anomaly, s.Headline, s.Brief, s.RepeatsNeeded = name, text, text+".", 0
	s.Sentences = []string{fmt.Sprintf("%s (%s).", text, format.Count(l.Compared, "run"))}
}

// noteFreshReads adds a sentence if a workload looked for stale reads and has none to report.
func (s *Summary) noteFreshReads(l *Workload) {
	if !l.aboutFreshness() || s.anomalyClause(l, metric.StaleReads) != "" {
		return
	}
	if len(metricOf(metric.StaleReads).Values(l.Rows)) > 0 {
		s.Sentences = append(s.Sentences, "No read was stale.")
	} else {
		s.Sentences = append(s.Sentences, "Stale reads were not measured in every run and phase.")
	}
}
