package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// isBeforeAndAfter reports whether the runs are of two variants of one store, and the throughput and the p99 can
// stand for all primary metrics and targets.
func isBeforeAndAfter(w *concluded.Workload) bool {
	if len(variantsOf(w, w.Keys).all) != 2 || selection.Varies(w.Runs, "store") {
		return false
	}
	isOtherMetric := func(of workload.MetricName) bool {
		return !isThroughput(of) && !of.OfLatency() && groupOf(of) != metric.Arrivals
	}
	primary := workload.MetricName(w.Primary().Name)
	if !isThroughput(primary) && primary != workload.FigureP99 {
		return false
	}
	return !slices.ContainsFunc(w.Answers.Figures, isOtherMetric) && len(w.Faults) == 0 && !w.Grouped() && targetcheck.Findings(w.Workload) == nil
}

// beforeAndAfterForm has the throughput and the p99 of two variants of one store, with the signed change of each
// result. It has no mark if the variants cannot be compared.
func beforeAndAfterForm(w *concluded.Workload, o Options) (form, error) {
	v := variantsOf(w, w.Keys)
	if len(setupRowsOf(w).stores) != 2 {
		return form{}, nil
	}
	d, err := w.Sides(v.keys, "", o.Margin)
	if err != nil || len(d.Compared()) == 0 {
		return form{}, err
	}
	store := w.Names.Name(w.Runs[0].Store)
	f := form{
		brief:       withMainSetup(w, moreslices.Filter(w.Keys, v.determine)...),
		metrics:     []workload.MetricName{workload.FigureThroughput, workload.FigureP99},
		parts:       everyPart(w.Answering()),
		byOperation: true,
		mark:        func(b *builder) { b.changes(d, store) },
		ranks:       primaryOf(w),
		judged:      w.SummaryOf(d),
		questions:   []string{"What changed for " + store + " with " + d.Label(1) + "?", "What changed for " + store + "?"},
	}
	f.rows = func(shown *concluded.Workload) setupRows {
		rows := setupRowsOf(w)
		if v.index(d.Sides[0].Members()[0]) > 0 { // the baseline has the first bar
			slices.Reverse(rows.stores)
			slices.Reverse(rows.series)
		}
		rows, _ = rows.divide(func(s *comparison.Series) bool { return slices.Contains(shown.Series, s) })
		return rows
	}
	return f, nil
}

// changes draws bars with the change from the baseline in place of a lead, and says what differs between the sides.
func (b *builder) changes(d *difference.Differences, store string) {
	cells := d.Compared()
	for _, v := range b.results {
		bars := chart.Bars{Leads: make([]string, len(b.table.names))}
		for row := range b.table.names {
			b.addRow(&bars, row, v)
			baseline := b.table.series[0][row]
			i := slices.IndexFunc(cells, func(c difference.Compared) bool {
				isOfPanel := c.Table.Name == string(v.figure) && c.Row.Part() == v.part.Key()
				return baseline != nil && isOfPanel && slices.Contains(d.SeriesOf(c.Row, 0), baseline.Name)
			})
			if i >= 0 {
				bars.Leads[row] = b.stateChange(cells[i])
			}
		}
		if len(bars.Leads) == 1 {
			bars.LeadsTitle = bars.Leads[0]
			bars.Leads = nil
		}
		b.f.Panels = append(b.f.Panels, b.panel(v, bars))
	}
	b.differs = describeChanges(d, store)
}

func (b *builder) stateChange(c difference.Compared) string {
	if c.NoLead != "" {
		return finding.Flaw(c.NoLead).NoLead()
	}
	if !b.mayClaim() {
		return ""
	}
	b.note(format.If(c.Difference.Known(), "the changes have "+format.Confidence(c.Confidence)+" intervals"))
	b.note(format.If(changeDiffersFromBars(c), unlikeBars))
	effect, interval := finding.SignedChange(c.Difference, c.Absolute)
	return strings.TrimSpace(effect + " " + interval)
}

// describeChanges lists what differs, except for the labels that name the bars.
func describeChanges(d *difference.Differences, store string) string {
	var clauses []string
	for _, row := range setupdiff.Of(d) {
		if row.Kind != setupdiff.Label || !slices.Contains(d.By, row.Key) {
			clauses = append(clauses, row.Describe(store))
		}
	}
	if clauses == nil && slices.ContainsFunc(d.Workload.Runs, func(r *comparison.ComparedRun) bool { return r.Setup.External || r.Origin != nil }) {
		return "other settings may differ too, because benchctl did not start " + store
	}
	if clauses == nil {
		return "only a label differs between these runs of " + store
	}
	return "between the sides, " + finding.List(clauses)
}
