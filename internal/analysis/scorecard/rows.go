package scorecard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// scoreKind is the question that a workload answers. Rows are shown in this order.
type scoreKind int

const (
	scoreThroughput scoreKind = iota
	scoreSearch
	scoreLatency // at a fixed rate
	scoreWatch
	scoreRecipe // locks, elections and barriers
	scoreOther
	scoreFault
)

// scoreParts is the maximum number of rows for one metric of a workload.
const scoreParts = 3

// scoreRecipes names the rates of the operations that coordinate clients.
var scoreRecipes = map[string]string{
	sample.OpLock.String(): "Lock rate", sample.OpElection.String(): "Election rate", sample.OpBarrierEnter.String(): "Barrier rate",
}

func (l *scoredLoad) kind() scoreKind {
	primary, parts := l.Primary(), l.Answering()
	group := metric.Of(primary.Name).Group
	switch {
	case primary.Fault, group == metric.Leases:
		return scoreFault
	case l.AboutFreshness():
		return scoreOther
	case group == metric.Search:
		return scoreSearch
	case group == metric.Throughput && slices.ContainsFunc(parts, func(p comparison.Part) bool { return scoreRecipes[p.Op] != "" }):
		return scoreRecipe
	case group == metric.Throughput:
		return scoreThroughput
	case group == metric.Latency && !slices.ContainsFunc(parts, func(p comparison.Part) bool { return !comparison.IsWatchDelivery(p.Op) }):
		return scoreWatch
	case group == metric.Latency && l.Answers.Has(workload.FigureOffered):
		return scoreLatency
	}
	return scoreOther
}

// addResults adds the rows of all workloads. Tail latency and resource usage come from a
// workload with a fixed rate if there is one, because only then is the load equal.
func (b *scoring) addResults() {
	byKind := map[scoreKind][]*scoredLoad{}
	for _, l := range b.loads {
		kind := l.kind()
		byKind[kind] = append(byKind[kind], l)
	}
	typical := slices.Concat(byKind[scoreLatency], byKind[scoreThroughput], byKind[scoreSearch])
	for kind := range scoreFault + 1 {
		if kind == scoreLatency && len(byKind[kind]) == 0 && len(typical) > 0 {
			b.addTailLatency(typical[0], typical[0].firstWrite())
		}
		for _, l := range byKind[kind] {
			if !slices.Contains(scoredAnomalies(), workload.Figure(l.Primary().Name)) {
				b.addWorkload(l, kind)
			}
			b.addAnomalies(l)
		}
	}
	b.addResourceUsage(slices.Concat(typical, byKind[scoreWatch], byKind[scoreRecipe], byKind[scoreOther]))
}

// addResourceUsage adds the resource usage in the first of the workloads that recorded it.
func (b *scoring) addResourceUsage(loads []*scoredLoad) {
	before := len(b.card.Rows)
	for _, l := range loads {
		for _, part := range l.firstWrite() {
			phase := comparison.Part{Phase: part.Phase}
			b.addResult(scoreResources, "Server CPU per operation", l, comparison.MetricOf("cpu"), phase, l.phaseName(phase))
			b.addResult(scoreResources, "Server memory", l, comparison.MetricOf(metric.Memory), phase, l.phaseName(phase), l.ReservedMemory())
		}
		if len(b.card.Rows) > before {
			return
		}
	}
}

func (b *scoring) addWorkload(l *scoredLoad, kind scoreKind) {
	if of, used := l.GroupPrimaries(); len(used) > 0 {
		b.addGroups(l, of)
		return
	}
	m, parts := l.Primary(), l.Answering()
	short := metric.Of(m.Name).Short
	switch kind {
	case scoreLatency:
		b.addTailLatency(l, parts)
		return
	case scoreFault:
		parts = l.AnsweringOf(workload.Figure(m.Name))
	case scoreRecipe:
		parts = slices.DeleteFunc(parts, func(p comparison.Part) bool { return scoreRecipes[p.Op] == "" })
	case scoreThroughput:
		parts = scoreTotals(slices.DeleteFunc(comparison.CountedParts(parts), func(p comparison.Part) bool { return comparison.IsWatchDelivery(p.Op) }))
	default:
		if m.Phase {
			parts = slices.DeleteFunc(m.Parts(l.Workload), func(p comparison.Part) bool { return !l.CoversPart(m)(p) })
		}
	}
	for _, part := range parts[:min(len(parts), scoreParts)] {
		switch kind {
		case scoreFault:
			b.addResult(scoreFaults, scoreFaultName(m, part), l, m, part, part.Name)
		case scoreSearch:
			b.addResult(scorePerformance, "Sustainable rate", l, m, part, l.Bound, l.phaseName(part))
		case scoreWatch:
			b.addResult(scorePerformance, "Watch delay, "+short, l, m, part, format.If(l.WatchStart == comparison.FromAcknowledgement, "after the ack"), l.phaseName(part))
		case scoreRecipe:
			b.addResult(scorePerformance, scoreRecipes[part.Op], l, m, part, l.phaseName(part))
		default:
			name := scoreTitle(metric.Of(m.Name).Label)
			if kind == scoreThroughput {
				name = "Throughput"
			}
			b.addResult(scorePerformance, name+", "+cmp.Or(part.Name, "mixed"), l, m, part)
		}
	}
	if kind == scoreFault {
		b.addDataLoss(l)
	}
}

// addGroups adds a row for each client group, with the primary metric of its most frequent
// operation. Watch deliveries count only if the group has no other result.
func (b *scoring) addGroups(l *scoredLoad, primary map[comparison.Part]workload.Figure) {
	ops := map[comparison.Part]int64{}
	for _, r := range l.Rows {
		if !comparison.IsWatchDelivery(r.Op) {
			ops[r.Part()] += r.Ops + r.Errors
		}
	}
	for _, group := range l.ResultsOf(workload.FigureThroughput) {
		own := slices.DeleteFunc(l.Answering(), func(p comparison.Part) bool {
			return p.Phase != group.Phase || p.Group != group.Group || primary[p.Key()] == ""
		})
		part := slices.MaxFunc(own, func(x, y comparison.Part) int { return cmp.Compare(ops[x.Key()], ops[y.Key()]) })
		m := comparison.MetricOf(primary[part.Key()])
		b.addResult(scorePerformance, scoreTitle(m.Noun())+", "+part.Name, l, m, part)
	}
}

func (b *scoring) addTailLatency(l *scoredLoad, parts []comparison.Part) {
	for _, part := range parts[:min(len(parts), scoreParts)] {
		b.addResult(scorePerformance, "p99 latency, "+part.Name, l, comparison.MetricOf(workload.FigureP99), part)
	}
}

// scoreTotals replaces the operations of each mixed phase with the phase's total.
func scoreTotals(parts []comparison.Part) (totals []comparison.Part) {
	several := slices.ContainsFunc(parts, func(p comparison.Part) bool { return p.Phase != parts[0].Phase })
	for _, p := range parts {
		switch last := len(totals) - 1; {
		case last < 0 || totals[last].Phase != p.Phase:
			totals = append(totals, p)
		case several:
			totals[last] = comparison.Part{Phase: p.Phase, Name: p.Phase}
		default:
			totals[last] = comparison.Part{Phase: p.Phase}
		}
	}
	return totals
}

// firstWrite returns the workload's first write operation, or else its first operation.
func (l *scoredLoad) firstWrite() []comparison.Part {
	parts := l.Answering()
	i := max(0, slices.IndexFunc(parts, func(p comparison.Part) bool { return comparison.UsageOf(p.Op) == comparison.UsesWrites }))
	return parts[i:min(i+1, len(parts))]
}

// phaseName names a part's phase if the workload has several.
func (l *scoredLoad) phaseName(p comparison.Part) string {
	if len(l.Phases) < 2 {
		return ""
	}
	return p.Phase + " phase"
}

func scoreFaultName(m comparison.Metric, p comparison.Part) string {
	action, target, _ := strings.Cut(p.Op, ":")
	switch outage := m.Name == string(workload.FigureOutage); {
	case outage && target == "leader" && slices.Contains([]string{"kill", "stop", "pause", "partition"}, action):
		return "Failover outage"
	case outage && action == "power":
		return "Power-loss outage"
	}
	return scoreTitle(metric.Of(m.Name).Label)
}

// scoreTitle capitalizes a metric's label, unless it starts with a percentile.
func scoreTitle(label string) string {
	if strings.HasPrefix(label, "p5") || strings.HasPrefix(label, "p9") {
		return label
	}
	return strings.ToUpper(label[:1]) + label[1:]
}

// scoreRows returns the rows from which a metric is computed for a part of a series.
func scoreRows(s *comparison.Series, m comparison.Metric, part comparison.Part) []*comparison.Row {
	switch {
	case m.Fault:
		return comparison.FaultRowsOf(s.Rows, part)
	case m.Phase:
		return s.InPhase(part.Phase)
	case part.Op == "":
		return comparison.Totals(s.InPhase(part.Phase))
	}
	if o := s.Operation(part); o != nil {
		return o.Rows
	}
	return nil
}

// addResult adds a row of numbers, unless nothing is known about any column.
func (b *scoring) addResult(group, name string, l *scoredLoad, m comparison.Metric, part comparison.Part, conditions ...string) {
	row := Row{Group: group, Name: name, Workload: l.Workload, Summary: l.summarized, Ref: l.Ref(), Conditions: b.conditions(l, conditions...),
		Metric: m.Name, Unit: m.Unit, Better: m.Better, Cells: make([]Cell, len(l.series))}
	rows := make([][]*comparison.Row, len(l.series))
	for i, s := range l.series {
		if s == nil {
			row.Cells[i] = b.missing(l, i)
			continue
		}
		rows[i] = scoreRows(s, m, part)
		cell := scoreCell(s, m, part, rows[i])
		if cell.State == Measured {
			cell.Invalid, cell.Caution = b.invalidates(l, s, m, part), scoreCaution(l, s, m, part)
		}
		row.Cells[i] = cell
	}
	if slices.ContainsFunc(row.Cells, func(c Cell) bool { return c.State != NotMeasured }) {
		row.rank(l, m, part, rows)
		b.card.Rows = append(b.card.Rows, row)
	}
}

func scoreCell(s *comparison.Series, m comparison.Metric, part comparison.Part, rows []*comparison.Row) Cell {
	cell := Cell{State: Measured, Estimate: m.Estimate(rows), Runs: scoreRunIDs(comparison.RunsOf(rows))}
	if m.Fault || m.Name == string(workload.FigureRate) { // the medians of these metrics include runs without a value
		cell.Estimate = s.Answer(workload.Figure(m.Name), part)
	}
	switch {
	case len(rows) == 0:
		return emptyCell(NotMeasured)
	case cell.Estimate.N == 0 && m.Fault && s.Fault(part).Unmeasured(m.Name) != "":
		return emptyCell(NotMeasured)
	case cell.Estimate.N == 0 && m.Fault:
		cell.State, cell.Text = Failed, "no recovery within the run"
	case cell.Estimate.N == 0 && metric.Of(m.Name).Group == metric.Latency && rows[0].MaxNS > 0:
		cell.State, cell.Text = NotMeasured, "too few samples"
	case cell.Estimate.N == 0:
		return noResult(whyNoValue(m, rows), cell.Runs)
	case cell.Estimate.Value == 0 && m.Name == string(workload.FigureRate):
		cell.State, cell.Text, cell.Estimate = Failed, "no rate found", stats.Estimate{}
	default:
		cell.Text = format.If(cell.Estimate.AtLeast, "at least ") + m.Unit.Format(cell.Estimate.Value)
		if m.Unit == metric.PerSecond {
			cell.Text += "/s"
		}
	}
	cell.Text += worstRun(m, cell.Estimate.Value, rows)
	return cell
}

// whyNoValue explains why complete runs have no value of a metric.
func whyNoValue(m comparison.Metric, rows []*comparison.Row) string {
	switch r := rows[0]; {
	case m.Name == metric.LostLeases && r.Warned(warning.LeasesNotMeasured.Code).Code != "":
		return strings.ReplaceAll(r.Warned(warning.LeasesNotMeasured.Code).Strings["reason"], "-", " ")
	case metric.Of(m.Name).Group != metric.Resources || r.Origin != nil:
	case r.Setup.External:
		return "existing cluster"
	case r.InProcess():
		return "no server process"
	}
	return "not recorded"
}

// missing explains why a column has no result for a workload.
func (b *scoring) missing(l *scoredLoad, column int) Cell {
	ops := make([]string, len(l.Parts))
	for i, part := range l.Parts {
		ops[i] = part.Op
	}
	return b.columns.missingCell(column, ops, l.setting, l.attempts[column])
}

// addDataLoss adds a row for a write-only workload that cuts the power. In such a workload,
// verification fails if an acknowledged write is lost.
func (b *scoring) addDataLoss(l *scoredLoad) {
	if slices.ContainsFunc(l.Parts, func(p comparison.Part) bool {
		return comparison.UsageOf(p.Op) != comparison.UsesWrites || comparison.IsWatchDelivery(p.Op)
	}) {
		return
	}
	row := Row{Group: scoreFaults, Workload: l.Workload, Summary: l.summarized, Ref: l.Ref(), Conditions: "all runs"}
	b.addProperties(row, b.columns.dataLoss(b.convertRuns(l.SelectedRuns))...)
}
