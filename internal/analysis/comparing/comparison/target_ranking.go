package comparison

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file lets the targets that the user requires choose the ranking and the lines of charts.

// RequiringSource is a Source that knows the targets of experiments.
type RequiringSource interface {
	Required(ctx context.Context, experiments ...int64) (map[int64][]string, error)
}

// Requirements holds the required targets. All aggregations of the selected runs share it.
type Requirements struct {
	Given   []target.Target           // by the query, for all runs
	Planned map[int64][]target.Target // by experiment; empty if targets are given
	Results []TargetResult            // nil until the targets are judged
}

// All returns the targets of the query and of all experiments. The receiver may be nil.
func (r *Requirements) All() []target.Target {
	if r == nil {
		return nil
	}
	return slices.Concat(r.Given, slices.Concat(slices.Collect(maps.Values(r.Planned))...))
}

// of returns the targets that apply to all of some runs. The targets of one experiment never lead
// the results of another that did not require them.
func (r *Requirements) of(runs []*ComparedRun) []target.Target {
	if r == nil {
		return nil
	}
	if r.Given != nil {
		return r.Given
	}
	first := r.Planned[runs[0].Experiment]
	for _, run := range runs {
		if !slices.EqualFunc(r.Planned[run.Experiment], first, SameTarget) {
			return nil
		}
	}
	return first
}

// SameTarget reports whether two targets have the same text.
func SameTarget(a, b target.Target) bool { return a.String() == b.String() }

// targetLead is the effect of the required targets on one workload.
type targetLead struct {
	*Requirements
	Targets []scopedTarget
	Figure  workload.MetricName // the metric of the ranking; empty if no target can rank
	ranked  map[Part]bool       // the parts of that ranking, by Part.Key
	answers workload.Answers    // without the metrics of the targets
}

// scopedTarget is a target with the parts of a workload that it applies to.
type scopedTarget struct {
	target.Target
	parts []Part
}

// leadWith adds the metrics of the required targets to the workload's answers. The first target that
// can rank the series replaces the primary metric.
func (w *Workload) leadWith(required *Requirements) {
	targets := required.of(w.Runs)
	if len(targets) == 0 {
		return
	}
	w.Lead = targetLead{Requirements: required, answers: w.Answers}
	for _, t := range targets {
		w.Lead.Targets = append(w.Lead.Targets, w.scope(t))
	}
	// A sequential test allows only for the metric that stopped it, and an anomaly is not ranked by ratios.
	if slices.ContainsFunc(w.Runs, func(r *ComparedRun) bool { return r.Planned != nil || r.Adaptive > 0 }) || w.AboutAnomalies() {
		return
	}
	for _, t := range w.Lead.Targets {
		if !w.canRank(t) {
			continue
		}
		figure := workload.MetricName(t.Metric.Name)
		if !w.Answers.Has(figure) {
			w.Answers.Figures = append(slices.Clone(w.Answers.Figures), figure)
		}
		if w.Lead.Figure == "" {
			w.Lead.Figure = figure
			w.Lead.ranked = map[Part]bool{}
		}
		if figure == w.Lead.Figure {
			w.rankPartsOf(t)
		}
	}
}

// scope finds the parts that a target applies to. There are none if the selection omits them.
func (w *Workload) scope(t target.Target) scopedTarget {
	var clients []target.Clients
	stored := w.storedPhases()
	for _, p := range w.Parts {
		c := target.Clients{Phase: p.Phase, Group: p.Group, Ops: []string{p.Op}, Origin: target.OriginOf(p.Phase)}
		if stored[p.Key()] != "" { // a target may use either name
			c.Origin = stored[p.Key()]
			c.StandsIn = true
		}
		clients = append(clients, c)
	}
	scoped := scopedTarget{Target: t}
	scope, err := t.Select(clients)
	if err != nil {
		return scoped
	}
	for _, c := range scope.Clients {
		failures := t.Metric.Group == metric.Errors && !IsWatchDelivery(c.Ops[0])
		if scope.Op != "" || !isTotal(t.Metric) || metric.OpInTotal(c.Ops[0]) || failures {
			scoped.parts = append(scoped.parts, Part{Phase: c.Phase, Group: c.Group, Op: c.Ops[0]})
		}
	}
	return scoped
}

// isTotal reports whether a target limits a metric for all operations in its scope together.
func isTotal(m metric.Metric) bool {
	return m.Scope == metric.Operation && m.Unit != metric.Nanoseconds
}

// canRank reports whether the series have values of a target's metric whose ratios mean something.
func (w *Workload) canRank(t scopedTarget) bool {
	rows := moreslices.Filter(w.Rows, func(r *Row) bool { return slices.Contains(t.parts, r.Part().Key()) })
	if len(rows) == 0 || t.Metric.TargetOnly || !w.Ranks(t.Metric.Name) {
		return false
	}
	switch t.Metric.Group {
	case metric.Throughput, metric.PerThread:
		prescribed := func(r *Row) bool { return r.FixedRate(r.Phase, r.Group) > 0 || IsWatchDelivery(r.Op) }
		unknown := t.Metric.Group == metric.PerThread && threadsUnknown(rows)
		return !unknown && !slices.ContainsFunc(rows, prescribed)
	case metric.Faults:
		return len(w.FaultsWith(t.Metric.Name, w.Faults)) > 0
	case metric.Latency, metric.ServiceTime, metric.Resources, metric.Search:
		_, some := MetricOf(workload.MetricName(t.Metric.Name)).Each(rows, func(int, float64) {})
		return some
	}
	return false
}

// rankPartsOf adds a target's scope to the ranking. The operations of a phase share their throughput,
// so they are ranked together. The workload's background load is ranked only if the scope has nothing else.
func (w *Workload) rankPartsOf(t scopedTarget) {
	parts := moreslices.Filter(w.Parts, func(p Part) bool {
		return slices.ContainsFunc(t.parts, func(own Part) bool {
			return own.Phase == p.Phase && own.Group == p.Group && (own.Op == p.Op || isTotal(t.Metric))
		})
	})
	if !slices.ContainsFunc(parts, func(p Part) bool { return w.Answers.Of(p.Phase, p.Op) }) {
		w.Answers.Phases = nil
		w.Answers.Ops = nil
	}
	for _, p := range parts {
		w.Lead.ranked[p.Key()] = true
	}
}

// RanksPart reports whether the ranking by the primary metric covers a part.
func (w *Workload) RanksPart(p Part) bool {
	return w.Answers.Of(p.Phase, p.Op) && (w.Lead.Figure == "" || w.Lead.ranked[p.Key()])
}

// RankedParts returns the parts for which [Workload.RanksPart] holds.
func (w *Workload) RankedParts() []Part {
	return moreslices.Filter(w.Parts, func(p Part) bool { return w.RanksPart(p) })
}

// WithOwnMetrics returns the workload as it would be if no target were required. That is `w` itself if none is.
func (w *Workload) WithOwnMetrics() *Workload {
	if w.Lead.Targets == nil {
		return w
	}
	plain := *w
	plain.Answers = w.Lead.answers
	plain.Lead = targetLead{}
	return &plain
}

// RequiredTargets returns the targets that lead the workload's conclusion and charts.
func (w *Workload) RequiredTargets() []string {
	if w.Lead.Targets == nil {
		return w.Basis().Lead.texts()
	}
	return w.Lead.texts()
}

func (lead targetLead) texts() (all []string) {
	for _, t := range lead.Targets {
		all = append(all, t.String())
	}
	return all
}

// GivenTargets returns the targets of [difference.Needs.Targets].
func (w *Workload) GivenTargets() []string {
	if w.Lead.Requirements == nil {
		return nil
	}
	return TargetTexts(w.Lead.Given)
}

// TargetTexts returns the text of each target.
func TargetTexts(targets []target.Target) (texts []string) {
	for _, t := range targets {
		texts = append(texts, t.String())
	}
	return texts
}

// TargetLimit is the limit of a required target.
type TargetLimit struct {
	Name  string // such as "set p99 < 20 ms"
	Value float64
}

// TargetLimits returns the required targets that limit a metric of one part. A part without an
// operation stands for the total of its phase or client group, and one without a phase for all phases.
func (w *Workload) TargetLimits(f workload.MetricName, of Part) (limits []TargetLimit) {
	for _, t := range w.Lead.Targets {
		limit := TargetLimit{DescribeTarget(t.Target), t.Limit}
		if t.Metric.Name == string(f) && w.limits(t, of) && !slices.Contains(limits, limit) {
			limits = append(limits, limit)
		}
	}
	return limits
}

// limits reports whether a target judges the value of a part. A limit on a total says nothing about
// one of its operations, nor the other way round.
func (w *Workload) limits(t scopedTarget, of Part) bool {
	counted := w.Counted()
	shown := moreslices.Filter(w.Parts, func(p Part) bool {
		switch {
		case of.Phase != "" && p.Phase != of.Phase, of.Group != "" && p.Group != of.Group:
			return false
		case t.Metric.Scope != metric.Operation:
			return true
		case of.Op == "":
			return !isTotal(t.Metric) || slices.Contains(counted, p)
		}
		return p.Op == of.Op
	})
	if len(shown) == 0 || slices.ContainsFunc(shown, func(p Part) bool { return !slices.Contains(t.parts, p.Key()) }) {
		return false
	}
	judged := moreslices.Filter(t.parts, func(p Part) bool { return of.Phase == "" || p.Phase == of.Phase })
	return !isTotal(t.Metric) || len(judged) == len(shown)
}
