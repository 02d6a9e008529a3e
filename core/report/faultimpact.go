package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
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

func (m measurements) impactsOf(s *comparison.Series, part comparison.Part) []impact {
	f := s.Fault(part)
	if f == nil {
		f = &comparison.Fault{}
	}
	outage := m.notes.marked(formatPeriod(f.Outage, f.Silent > 0, "not over"), m.Workload, part, s.Name)
	all := []impact{
		{"outage", finding.OutageClause, outage, f.OutageIsTimeout},
		{"recovery time", "throughput was back after", recoveryCells(f), false},
		{"thread outage", "the slowest thread waited", formatPeriod(f.OfThread, f.Silent > 0, "not over"), f.OfThreadIsTimeout},
	}
	if hasMaintenance(m.Workload) {
		all = append(all, impact{"done after", "it was done after", estimateCells(comparison.Nanoseconds, f.Done), false})
	}
	for _, period := range periodsShown(m.Workload) {
		all = append(all, impact{period.Heading, "the " + period.Label + " was", periodCells(period, f), false})
	}
	return all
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
	for i, column := range m.impactsOf(m.Series[0], m.Faults[0]) {
		t.addValues(column.heading, func(r measuredRow) (string, string) {
			one := m.impactsOf(r.series, m.Faults[r.line])[i]
			return one.cells[0], strings.TrimSpace(markTimeout(one.cells, one.isTimeout)[1])
		})
	}
	return t.Table
}

func (m measurements) describeImpact(f *comparison.Fault) document.Block {
	s := m.Series[0]
	t := document.Table{Columns: []document.Column{{}, {Right: true}, {}}, Keys: 3}
	for i, one := range m.impactsOf(s, m.Faults[0]) {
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
