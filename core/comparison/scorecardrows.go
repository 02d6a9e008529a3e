package comparison

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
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
	case primary.fault, group == metric.Leases:
		return scoreFault
	case l.aboutFreshness():
		return scoreOther
	case group == metric.Search:
		return scoreSearch
	case group == metric.Throughput && slices.ContainsFunc(parts, func(p Part) bool { return scoreRecipes[p.Op] != "" }):
		return scoreRecipe
	case group == metric.Throughput:
		return scoreThroughput
	case group == metric.Latency && !slices.ContainsFunc(parts, func(p Part) bool { return !watched(p.Op) }):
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
			phase := Part{Phase: part.Phase}
			b.addResult(scoreResources, "Server CPU per operation", l, metricOf("cpu"), phase, l.phaseName(phase))
			b.addResult(scoreResources, "Server memory", l, metricOf(metric.Memory), phase, l.phaseName(phase), l.ReservedMemory())
		}
		if len(b.card.Rows) > before {
			return
		}
	}
}

func (b *scoring) addWorkload(l *scoredLoad, kind scoreKind) {
	if of, used := l.groupPrimaries(); len(used) > 0 {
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
		parts = slices.DeleteFunc(parts, func(p Part) bool { return scoreRecipes[p.Op] == "" })
	case scoreThroughput:
		parts = scoreTotals(slices.DeleteFunc(countedParts(parts), func(p Part) bool { return watched(p.Op) }))
	default:
		if m.phase {
			parts = slices.DeleteFunc(m.Parts(l.Workload), func(p Part) bool { return !l.coversPart(m)(p) })
		}
	}
	for _, part := range parts[:min(len(parts), scoreParts)] {
		switch kind {
		case scoreFault:
			b.addResult(scoreFaults, scoreFaultName(m, part), l, m, part, part.Name)
		case scoreSearch:
			b.addResult(scorePerformance, "Sustainable rate", l, m, part, l.Bound, l.phaseName(part))
		case scoreWatch:
			b.addResult(scorePerformance, "Watch delay, "+short, l, m, part, "after the ack", l.phaseName(part))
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
func (b *scoring) addGroups(l *scoredLoad, primary map[Part]workload.Figure) {
	ops := map[Part]int64{}
	for _, r := range l.Rows {
		if !watched(r.Op) {
			ops[r.part()] += r.Ops + r.Errors
		}
	}
	for _, group := range l.ResultsOf(workload.FigureThroughput) {
		own := slices.DeleteFunc(l.Answering(), func(p Part) bool {
			return p.Phase != group.Phase || p.Group != group.Group || primary[p.key()] == ""
		})
		part := slices.MaxFunc(own, func(x, y Part) int { return cmp.Compare(ops[x.key()], ops[y.key()]) })
		m := metricOf(primary[part.key()])
		b.addResult(scorePerformance, scoreTitle(m.noun())+", "+part.Name, l, m, part)
	}
}

func (b *scoring) addTailLatency(l *scoredLoad, parts []Part) {
	for _, part := range parts[:min(len(parts), scoreParts)] {
		b.addResult(scorePerformance, "p99 latency, "+part.Name, l, metricOf(workload.FigureP99), part)
	}
}

// scoreTotals replaces the operations of each mixed phase with the phase's total.
func scoreTotals(parts []Part) (totals []Part) {
	several := slices.ContainsFunc(parts, func(p Part) bool { return p.Phase != parts[0].Phase })
	for _, p := range parts {
		switch last := len(totals) - 1; {
		case last < 0 || totals[last].Phase != p.Phase:
			totals = append(totals, p)
		case several:
			totals[last] = Part{Phase: p.Phase, Name: p.Phase}
		default:
			totals[last] = Part{Phase: p.Phase}
		}
	}
	return totals
}

// firstWrite returns the workload's first write operation, or else its first operation.
func (l *scoredLoad) firstWrite() []Part {
	parts := l.Answering()
	i := max(0, slices.IndexFunc(parts, func(p Part) bool { return usageOf(p.Op) == usesWrites }))
	return parts[i:min(i+1, len(parts))]
}

// phaseName names a part's phase if the workload has several.
func (l *scoredLoad) phaseName(p Part) string {
	if len(l.Phases) < 2 {
		return ""
	}
	return p.Phase + " phase"
}

func scoreFaultName(m Metric, p Part) string {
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
func scoreRows(s *Series, m Metric, part Part) []*Row {
	switch {
	case m.fault:
		return OfFault(s.Rows, part)
	case m.phase:
		return s.inPhase(part.Phase)
	case part.Op == "":
		return Totals(s.inPhase(part.Phase))
	}
	if o := s.Operation(part); o != nil {
		return o.Rows
	}
	return nil
}

// addResult adds a row of numbers, unless nothing is known about any column.
func (b *scoring) addResult(group, name string, l *scoredLoad, m Metric, part Part, conditions ...string) {
	row := ScorecardRow{Group: group, Name: name, Workload: l.Workload, Summary: l.summarized, Ref: l.Ref(), Conditions: b.conditions(l, conditions...),
		Metric: m.Name, Unit: m.Unit, Better: m.Better, Cells: make([]scorecard.Cell, len(l.series))}
	rows := make([][]*Row, len(l.series))
	for i, s := range l.series {
		if s == nil {
			row.Cells[i] = b.missing(l, i)
			continue
		}
		rows[i] = scoreRows(s, m, part)
		cell := scoreCell(s, m, part, rows[i])
		if cell.State == scorecard.Measured {
			cell.Invalid, cell.Caution = b.invalidates(l, s, m, part), scoreCaution(l, s, m, part)
		}
		row.Cells[i] = cell
	}
	if slices.ContainsFunc(row.Cells, func(c scorecard.Cell) bool { return c.State != scorecard.NotMeasured }) {
		row.rank(l, m, part, rows)
		b.card.Rows = append(b.card.Rows, row)
	}
}

func scoreCell(s *Series, m Metric, part Part, rows []*Row) scorecard.Cell {
	cell := scorecard.Cell{State: scorecard.Measured, Estimate: m.Estimate(rows), Runs: scoreRunIDs(runsOf(rows))}
	if m.fault || m.Name == string(workload.FigureRate) { // the medians of these metrics include runs without a value
		cell.Estimate = s.Answer(workload.Figure(m.Name), part)
	}
	switch {
	case len(rows) == 0:
		return scorecard.Empty(scorecard.NotMeasured)
	case cell.Estimate.N == 0 && m.fault && s.Fault(part).Unmeasured(m.Name) != "":
		return scorecard.Empty(scorecard.NotMeasured)
	case cell.Estimate.N == 0 && m.fault:
		cell.State, cell.Text = scorecard.Failed, "no recovery within the run"
	case cell.Estimate.N == 0 && metric.Of(m.Name).Group == metric.Latency && rows[0].MaxNS > 0:
		cell.State, cell.Text = scorecard.NotMeasured, "too few samples"
	case cell.Estimate.N == 0:
		return scorecard.NoResult(whyNoValue(m, rows), cell.Runs)
	case cell.Estimate.Value == 0 && m.Name == string(workload.FigureRate):
		cell.State, cell.Text, cell.Estimate = scorecard.Failed, "no rate found", stats.Estimate{}
	case cell.Estimate.Value == 0 && m.Unit == metric.Nanoseconds: // a watch event can arrive before the write's acknowledgement
		cell.Text = "0 ms"
	default:
		cell.Text = phrase.If(cell.Estimate.AtLeast, "at least ") + m.Unit.Format(cell.Estimate.Value)
		if m.Unit == metric.PerSecond {
			cell.Text += "/s"
		}
	}
	cell.Text += worstRun(m, cell.Estimate.Value, rows)
	return cell
}

// whyNoValue explains why complete runs have no value of a metric.
func whyNoValue(m Metric, rows []*Row) string {
	switch r := rows[0]; {
	case m.Name == metric.LostLeases && r.warned(warning.LeasesNotMeasured.Code).Code != "":
		return strings.ReplaceAll(r.warned(warning.LeasesNotMeasured.Code).Strings["reason"], "-", " ")
	case metric.Of(m.Name).Group != metric.Resources || r.Origin != nil:
	case r.Setup.External:
		return "existing cluster"
	case r.inProcess():
		return "no server process"
	}
	return "not recorded"
}

// missing explains why a column has no result for a workload.
func (b *scoring) missing(l *scoredLoad, column int) scorecard.Cell {
	ops := make([]string, len(l.Parts))
	for i, part := range l.Parts {
		ops[i] = part.Op
	}
	return b.columns.Missing(column, ops, l.setting, l.attempts[column])
}

// addDataLoss adds a row for a write-only workload that cuts the power. In such a workload,
// verification fails if an acknowledged write is lost.
func (b *scoring) addDataLoss(l *scoredLoad) {
	if slices.ContainsFunc(l.Parts, func(p Part) bool { return usageOf(p.Op) != usesWrites || watched(p.Op) }) {
		return
	}
	row := ScorecardRow{Group: scoreFaults, Workload: l.Workload, Summary: l.summarized, Ref: l.Ref(), Conditions: "all runs"}
	b.addProperties(row, b.columns.DataLoss(b.convertRuns(l.selected))...)
}
