package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// impact is one consequence of a fault.
type impact struct {
	heading, clause string
	cells           []string // the value and its confidence interval
	isTimeout       bool
}

// impactsOf returns the main consequences of a fault. `detailed` adds those that have no clause.
func (m measurements) impactsOf(s *comparison.Series, part comparison.Part, detailed bool) []impact {
	f := cmp.Or(s.Fault(part), &comparison.Fault{})
	outage := m.notes.marked(formatPeriod(f.Outage, f.Silent > 0, "not over"), m.Workload, part, s.Name)
	all := []impact{
		{"outage", finding.OutageClause, outage, f.OutageIsTimeout},
		{"usual", "", []string{estimateCells(comparison.Nanoseconds, f.Before)[0], ""}, false},
		{"recovery time", "throughput was back after", formatPeriod(f.Recovered, f.NotBack > 0 && f.LostOps.N > 0, "not recovered"), false},
		{"thread outage", "the slowest thread waited", formatPeriod(f.OfThread, f.Silent > 0, "not over"), f.OfThreadIsTimeout},
		{"time lost", "", estimateCells(comparison.Nanoseconds, f.LostTime), false},
	}
	if hasMaintenance(m.Workload) {
		all = append(all, impact{"done after", "it was done after", estimateCells(comparison.Nanoseconds, f.Done), false})
	}
	for _, period := range periodsShown(m.Workload) {
		unended := slices.ContainsFunc(f.All, func(one record.Fault) bool { return one.Unended && period.AppliesTo(one) })
		all = append(all, impact{period.Heading, "the " + period.Label + " was", formatPeriod(f.Period(period.Name), unended, "not over"), false})
	}
	return without(all, func(one impact) bool { return one.clause == "" && !detailed })
}

// addImpacts adds the columns of [measurements.impactsOf], and reports whether any value has an interval or a mark.
func (m measurements) addImpacts(t *measuredTable[measuredRow], detailed bool) (hasSuffix bool) {
	if len(t.rows) == 0 {
		return false
	}
	for i, column := range m.impactsOf(m.Series[0], m.Faults[0], detailed) {
		t.addValues(column.heading, func(r measuredRow) (string, string) {
			one := m.impactsOf(r.series, m.Faults[r.line], detailed)[i]
			hasSuffix = hasSuffix || one.cells[1] != ""
			return one.cells[0], strings.TrimSpace(one.cells[1] + phrase.If(one.isTimeout, timeoutMark))
		})
	}
	return hasSuffix
}

// faultImpact returns the main columns of [Faults]. A single fault of a single series is put into words.
func (m measurements) faultImpact() document.Block {
	if len(m.Faults) == 0 {
		return nil
	}
	first := m.Series[0].Fault(m.Faults[0])
	if len(m.Faults) == 1 && len(m.Series) == 1 && first != nil && first.Silent+first.NotBack == 0 {
		return m.describeImpact(first)
	}
	t := m.impactTable()
	layouts := document.Layouts{t.whole(), t.narrow(), t.onItsSide()}
	return document.Compact{layouts, document.Facts(m.FailureDetection()...)}
}

func (m measurements) impactTable() Table {
	t := tableOf(m.rowsOf(true, len(m.Faults)))
	m.addKeys(t, m.varied(), false)
	t.add(Column{Name: "fault"}, func(r measuredRow) string { return m.Faults[r.line].Name })
	m.addImpacts(t, false)
	return t.Table
}

func (m measurements) describeImpact(f *comparison.Fault) document.Block {
	s := m.Series[0]
	t := document.Table{Columns: []document.Column{{}, {Right: true}, {}}, Keys: 3}
	for i, one := range m.impactsOf(s, m.Faults[0], false) {
		remark := phrase.If(i == 0 && f.FailureDetection != "", " ("+storename.Of(m.Runs).Name(s.Store)+": "+f.FailureDetection+")")
		if one.isTimeout {
			remark = " (benchctl's timeout is " + format.ExactDuration(m.Runs[0].Setup.Timeout) + ")"
		}
		t.Rows = append(t.Rows, []string{"  " + one.clause, one.cells[0], strings.TrimSpace(one.cells[1] + remark)})
	}
	detail := phrase.JoinNames(m.Runs[0].Params[workload.ParamFaults], phrase.If(f.Faults > f.Runs, "medians of "+format.Count(f.Faults, "fault")))
	title := "After " + finding.DescribeFault(f.Fault) + phrase.If(detail != "", " ("+detail+")")
	return document.Compact{document.Paragraph(title + ":"), t}
}

func hasMaintenance(l *comparison.Workload) bool {
	return slices.ContainsFunc(l.Series, func(s *comparison.Series) bool {
		return slices.ContainsFunc(s.Faults, func(f comparison.Fault) bool { return f.Done.N > 0 })
	})
}
