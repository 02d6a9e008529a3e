package comparison

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// perThread is the default primary metric.
var perThread = workload.Answers{Figures: []workload.MetricName{workload.FigurePerThread}}

// answers returns a workload's primary metrics. It falls back to throughput per thread if
// no primary metric was measured or selected. A fault metric is dropped if no injected fault
// has it.
func (m Measured) answers(w *Workload) workload.Answers {
	d := m.Definitions[w.SHA256]
	if d == nil {
		return perThread
	}
	answers := d.Answers()
	if w.HasAddedFaults() || selection.Varies(w.Runs, WorkloadHashKey) { // the question is not about the other faults
		answers = workload.Answers{}.WithMetrics(answers)
	}
	answers.Figures = moreslices.Filter(answers.Figures, func(f workload.MetricName) bool {
		return !f.OfFaults() || len(w.FaultsWith(string(f), w.Faults)) > 0
	})
	if len(answers.Figures) == 0 || !slices.ContainsFunc(w.Parts, func(p Part) bool { return answers.Of(p.Phase, p.Op) }) {
		return answers.WithMetrics(perThread)
	}
	return withOffered(answers, w.Rows)
}

// defaultChart returns the form of the chart for a workload that declares none.
func defaultChart(hasFaults, hasTargets bool) workload.Chart {
	switch {
	case hasFaults:
		return workload.ChartTimeline
	case hasTargets:
		return workload.ChartTargets
	}
	return workload.ChartBars
}

// SoleOperation returns the operation if the measured phases of all runs issue no other, or else "".
// It reads the workload's definition, because [Workload.Parts] has only the selected operations.
func (w *Workload) SoleOperation() string {
	if w.Definition == nil || len(w.Parts) != 1 {
		return ""
	}
	op := w.Parts[0].Op
	isOther := func(s load.Share) bool { return s.Weight > 0 && s.Op.String() != op }
	hasOthers := func(p load.Phase) bool { return !p.Warmup && (p.Watchers > 0 || slices.ContainsFunc(p.Mix, isOther)) }
	phases, err := PhasesOfRuns(w.Definition, w.Runs)
	if err != nil || slices.ContainsFunc(phases, hasOthers) {
		return ""
	}
	return op
}

// PhasesOfRuns returns the phases of a definition for each distinct set of parameters among the runs.
// It fails if the definition is for another version of the workload language.
func PhasesOfRuns(d *workload.Definition, runs []*ComparedRun) ([]load.Phase, error) {
	var phases []load.Phase
	seen := map[string]bool{}
	for _, run := range runs {
		params := fmt.Sprint(run.Params)
		if seen[params] {
			continue
		}
		seen[params] = true
		bound, _, err := d.Bind(run.Params)
		if err != nil {
			return nil, err
		}
		phases = append(phases, bound.Phases...)
	}
	return phases, nil
}

// partsOf lists the operations of the phases.
func partsOf(rows []*Row, phases []string) []Part {
	var parts []Part
	of := rowsByPhase(rows)
	for _, phase := range phases {
		for _, group := range byGroup(of[phase]) {
			for _, op := range endingsLast(selection.ValuesOf(group, "op")) {
				p := Part{Phase: phase, Group: group[0].Group, Op: op}
				p.Name = p.Label()
				parts = append(parts, p)
			}
		}
	}
	return withPhases(parts)
}

// endingsLast puts an operation that ends another, such as close-session, after the ones that count.
func endingsLast(ops []string) []string {
	endings := moreslices.Filter(ops, metric.OpEnds)
	return append(moreslices.Filter(ops, func(op string) bool { return !metric.OpEnds(op) }), endings...)
}

// withPhases prefixes an operation's name with its phase if the operation occurs in
// several phases.
func withPhases(parts []Part) []Part {
	in := map[string]int{} // number of phases, by operation
	for _, p := range parts {
		in[p.Label()]++
	}
	for i, p := range parts {
		if in[p.Label()] > 1 {
			parts[i].Name = p.Phase + " " + p.Label()
		}
	}
	return parts
}

// phaseOf aggregates the rows of one phase of a series.
func phaseOf(name string, of []*Row) PhaseResult {
	p := PhaseResult{Name: name, Throughput: totalThroughput(of)}
	var offered, rates []float64
	var searched []*ComparedRun
	for _, run := range RunsOf(of) {
		o, open := run.Offered[name]
		if !open {
			continue
		}
		offered = append(offered, o.Rate)
		switch o.Bound {
		case record.BoundKept:
			p.Searches, p.Found = p.Searches+1, p.Found+1
			rates, searched = append(rates, o.Rate), append(searched, run)
			if slices.Contains(run.Ceilings, name) {
				p.AtCeiling++
			}
		case record.BoundBroken:
			p.Searches++
			rates, searched = append(rates, 0), append(searched, run)
		}
	}
	p.Offered, p.Rate = stats.Summarize(offered), stats.Summarize(IndependentValues(rates, searched))
	if 2*p.Found <= p.Searches { // report no rate unless most searches found one
		p.Rate.Value = 0
	} else if rate := MetricOf(workload.FigureRate); p.AtCeiling > 0 {
		p.Rate = CeilingOf(rate, of).Bound(rate, p.Rate)
	}
	return p
}

// Phase returns the named phase of the series. Its estimates are empty if there is no such
// phase.
func (s *Series) Phase(name string) PhaseResult {
	if i, known := s.index.phases[name]; known {
		return s.Phases[i]
	}
	return PhaseResult{Name: name}
}

// Answer returns a metric for one part of the series. The estimate has N = 0 if there is no
// value.
func (s *Series) Answer(f workload.MetricName, of Part) stats.Estimate {
	phase := s.Load(of)
	switch f {
	case workload.FigureRate:
		return s.Phase(of.Phase).Rate
	case workload.FigureOffered:
		return phase.Offered
	case workload.FigureThroughput:
		return phase.Throughput
	case workload.FigureOutage, workload.FigureRecovery:
		cost := s.Fault(of)
		switch {
		case cost == nil:
			return stats.Estimate{}
		case f == workload.FigureOutage:
			return cost.Outage
		}
		return cost.Recovered
	}
	m, known := FindMetric(string(f))
	o := s.Operation(of)
	switch {
	case m.Fault:
		return s.Fault(of).Period(m.Name)
	case m.Phase:
		return m.Estimate(s.InPhase(of.Phase))
	case o == nil:
		return stats.Estimate{}
	case f == workload.FigurePerThread:
		return o.PerThread
	case !known:
		return stats.Estimate{}
	}
	if e, standard := o.Latency.of(f); standard {
		return e
	}
	return m.Estimate(o.Rows)
}
