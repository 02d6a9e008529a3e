package comparison

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// groupSource is a [Source] that has the results of client groups. With any other source,
// the groups of a run are pooled.
type groupSource interface {
	// Groups returns the client groups by run and phase.
	Groups(ctx context.Context, ids ...int64) (map[int64]map[string][]record.Group, error)
	GroupSummaries(ctx context.Context, ids ...int64) ([]record.Summary, error)
}

// ReadGroups replaces the summaries of each run that has client groups with per-group
// summaries.
func (m *Measured) ReadGroups(ctx context.Context, from Source, ids []int64) (err error) {
	source, ok := from.(groupSource)
	if !ok {
		return nil
	}
	if m.Groups, err = source.Groups(ctx, ids...); err != nil || len(m.Groups) == 0 {
		return err
	}
	split, err := source.GroupSummaries(ctx, ids...)
	m.Summaries = append(slices.DeleteFunc(m.Summaries, func(s record.Summary) bool { return m.Groups[s.RunID] != nil }), split...)
	return err
}

// NoteGroup returns the summary s with its client group set. In an imported run of a known
// workload, the group is taken from the operation's name, which has the form GROUP/OP.
func (r *ComparedRun) NoteGroup(s *record.Summary) *record.Summary {
	if r.Origin != nil && r.WorkloadVersion > 0 {
		group, op, _ := strings.Cut(s.Op, "/")
		if _, err := sample.ParseOp(op); err == nil {
			split := *s
			split.Group, split.Op = group, op
			s = &split
		}
	}
	r.HasGroups = r.HasGroups || s.Group != ""
	return s
}

// Grouped reports whether the run's results are split by client group.
func (r *ComparedRun) Grouped() bool { return r.HasGroups }

// Grouped reports whether the workload's results are split by client group.
func (w *Workload) Grouped() bool { return slices.ContainsFunc(w.Runs, (*ComparedRun).Grouped) }

// Clients returns a client group as it ran in a phase, and whether it is known.
func (r *ComparedRun) Clients(phase, name string) (record.Group, bool) {
	for _, g := range r.groups[phase] {
		if g.Name == name {
			return g, true
		}
	}
	return record.Group{}, false
}

// SeriesKeysOf returns the keys that distinguish the series among runs. The thread count of
// a run with groups follows from its parameters, so it distinguishes nothing.
func SeriesKeysOf(runs []*ComparedRun) []string {
	keys := slices.DeleteFunc(selection.Series(OnePerConfiguration(runs)), func(key string) bool { return key == PluginKey })
	if slices.ContainsFunc(runs, (*ComparedRun).Grouped) && selection.Varies(runs, "threads") {
		return slices.DeleteFunc(keys, func(key string) bool { return key == "threads" })
	}
	return keys
}

// Label returns the part's operation, preceded by its client group if it has one, as in
// pods/update.
func (p Part) Label() string {
	if p.Group == "" {
		return p.Op
	}
	return p.Group + "/" + p.Op
}

// Key returns the part without its name, for use as a map key.
func (p Part) Key() Part { return Part{Phase: p.Phase, Group: p.Group, Op: p.Op} }

// byGroup splits rows by client group, in order of first appearance. Rows without groups
// stay together.
func byGroup(rows []*Row) [][]*Row {
	if len(rows) > 0 && !slices.ContainsFunc(rows, func(r *Row) bool { return r.Group != "" }) {
		return [][]*Row{rows}
	}
	return selection.Partition(rows, func(r *Row) string { return r.Group })
}

// groupsOf aggregates the rows of one phase of a series by client group.
func groupsOf(phase string, rows []*Row) (groups []PhaseResult) {
	for _, of := range byGroup(rows) {
		if of[0].Group == "" {
			continue
		}
		var offered []float64
		for _, run := range RunsOf(of) {
			if rate := run.FixedRate(phase, of[0].Group); rate > 0 {
				offered = append(offered, rate)
			}
		}
		p := PhaseResult{Name: phase, Group: of[0].Group, Throughput: Estimate(Totals(of), throughputOf), Offered: stats.Summarize(offered)}
		groups = append(groups, p)
	}
	return groups
}

// slack returns how far a client group's throughput can fall below its offered rate by
// chance: two standard deviations of random arrivals. This matters because a group may
// have only a few dozen arrivals.
func slack(rate, seconds float64) float64 {
	if seconds <= 0 {
		return 0
	}
	return 2 * math.Sqrt(rate/seconds)
}

// Load returns the offered and achieved rate of a part's client group or, if the part has
// no group, of its phase.
func (s *Series) Load(of Part) PhaseResult {
	if of.Group == "" {
		return s.Phase(of.Phase)
	}
	if i := slices.IndexFunc(s.Groups, func(p PhaseResult) bool { return p.Name == of.Phase && p.Group == of.Group }); i >= 0 {
		return s.Groups[i]
	}
	return PhaseResult{Name: of.Phase, Group: of.Group}
}

// isPerGroup reports whether a metric that covers several operations has a value for each
// client group, rather than one for the phase.
func isPerGroup(f workload.MetricName) bool {
	return f == workload.FigureThroughput || f == workload.FigureOffered
}

// ResultsOf is like AnsweringOf, but returns only one part for each phase or client group
// if the metric covers several operations.
func (w *Workload) ResultsOf(f workload.MetricName) []Part {
	parts := w.AnsweringOf(f)
	if !f.OfPhase() {
		return parts
	}
	for i, p := range parts {
		switch {
		case p.Group == "" || !isPerGroup(f):
			parts[i].Group, parts[i].Name = "", p.Phase
		case len(w.Phases) > 1:
			parts[i].Name = p.Phase + " " + p.Group
		default:
			parts[i].Name = p.Group
		}
	}
	return slices.CompactFunc(parts, func(a, b Part) bool { return a.Phase == b.Phase && a.Group == b.Group })
}

// GroupTotals adds a part for the total of each client group that has several operations. It
// also returns the rows of these totals.
func GroupTotals(parts []Part, rows []*Row) (all []Part, sums []*Row) {
	for i, p := range parts {
		all = append(all, p)
		same := func(j int) bool {
			return j >= 0 && j < len(parts) && parts[j].Phase == p.Phase && parts[j].Group == p.Group
		}
		endsGroupOfSeveral := same(i-1) && !same(i+1)
		if !endsGroupOfSeveral {
			continue
		}
		name := p.Group + "/all"
		if slices.ContainsFunc(parts, func(other Part) bool { return other.Group == p.Group && other.Phase != p.Phase }) {
			name = p.Phase + " " + name
		}
		all = append(all, Part{Phase: p.Phase, Group: p.Group, Name: name})
		for _, sum := range Totals(moreslices.Filter(rows, func(r *Row) bool { return r.Phase == p.Phase && r.Group == p.Group })) {
			sum.Group = p.Group
			sums = append(sums, sum)
		}
	}
	return all, sums
}

// withOffered adds the offered rate to the primary metrics if they show the throughput of
// an open-loop group.
func withOffered(answers workload.Answers, rows []*Row) workload.Answers {
	open := func(r *Row) bool {
		return r.Group != "" && answers.Of(r.Phase, r.Op) && r.FixedRate(r.Phase, r.Group) > 0
	}
	if i := slices.Index(answers.Figures, workload.FigureThroughput); i >= 0 && !answers.Has(workload.FigureOffered) && slices.ContainsFunc(rows, open) {
		answers.Figures = slices.Insert(slices.Clone(answers.Figures), i, workload.FigureOffered)
	}
	return answers
}

// GroupPrimaries returns the primary metric of each answering part of a workload with
// client groups, and the distinct ones among them. It returns nil if one metric is primary
// for the whole workload.
//
// Throughput cannot be primary for an open-loop group or for watch deliveries, which get
// the first latency metric instead. An operation that is too rare for that percentile in
// every run gets the next one. If it is too rare for all of them and never failed, its
// group is judged by the other operations.
func (w *Workload) GroupPrimaries() (of map[Part]workload.MetricName, used []workload.MetricName) {
	if len(w.Answers.Figures) == 0 || !w.Grouped() || w.Lead.Figure != "" {
		return nil, nil
	}
	first := w.Answers.Figures[0]
	if !first.OfLatency() && !isPerGroup(first) && first != workload.FigurePerThread {
		return nil, nil
	}
	latencies := moreslices.Filter(w.Answers.Figures, func(f workload.MetricName) bool { return f.OfLatency() })
	if len(latencies) == 0 {
		latencies = append(latencies, workload.FigureP99)
	}
	rows := map[Part][]*Row{}
	for _, r := range w.Rows {
		if w.Answers.Of(r.Phase, r.Op) {
			rows[r.Part()] = append(rows[r.Part()], r)
		}
	}
	of = make(map[Part]workload.MetricName, len(rows))
	var rare []Part
	measured := map[Part]bool{} // by client group
	for part, own := range rows {
		open := slices.ContainsFunc(own, func(r *Row) bool { return r.FixedRate(r.Phase, r.Group) > 0 })
		of[part] = workload.FigureThroughput
		if !open && !first.OfLatency() && !IsWatchDelivery(part.Op) {
			continue
		}
		i := slices.IndexFunc(latencies, func(f workload.MetricName) bool {
			_, some := MetricOf(f).Repeats(own, func(*ComparedRun) int { return 0 })
			return some
		})
		of[part] = latencies[max(0, i)]
		switch {
		case i >= 0 && !IsWatchDelivery(part.Op):
			measured[Part{Phase: part.Phase, Group: part.Group}] = true
		case i < 0 && !slices.ContainsFunc(own, func(r *Row) bool { return r.Errors > 0 }):
			rare = append(rare, part)
		}
	}
	for _, part := range rare {
		if measured[Part{Phase: part.Phase, Group: part.Group}] {
			delete(of, part)
		}
	}
	chosen := slices.Collect(maps.Values(of))
	return of, moreslices.Filter(append(latencies, workload.FigureThroughput), func(f workload.MetricName) bool { return slices.Contains(chosen, f) })
}

// Primaries returns the metrics that are primary for some part, starting with [Workload.Primary].
func (w *Workload) Primaries() (all []RunMetric) {
	_, used := w.GroupPrimaries()
	if len(used) == 0 {
		return []RunMetric{w.Primary()}
	}
	for _, f := range used {
		all = append(all, MetricOf(f))
	}
	return all
}

// PrimaryFor returns a function that reports whether a metric is the primary metric of a part.
func (w *Workload) PrimaryFor(m RunMetric) func(Part) bool {
	if of, used := w.GroupPrimaries(); len(used) > 0 {
		return func(p Part) bool { return string(of[p.Key()]) == m.Name }
	}
	if m.Name != w.Primary().Name {
		return func(Part) bool { return false }
	}
	return w.CoversPart(m)
}
