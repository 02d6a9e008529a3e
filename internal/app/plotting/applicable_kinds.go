package plotting

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Offer lists the kinds and the metrics for which some runs have values.
type Offer struct {
	Kinds   []string
	Metrics []string
	Primary string // the primary metric, if the runs have one workload
	Dated   bool   // the runs are of several experiments or imported dates
}

// Offer finds the charts that apply to the runs, without reading their samples. It omits the history, which spans
// other runs too.
func (r *Runs) Offer(ctx context.Context) (Offer, error) {
	var offer Offer
	needs := plot.NeedsOf(plot.All...)
	needs.Metrics = strings.Join(comparison.MetricNames(), ",")
	c, err := concluded.OfRead(reader.Runs(ctx, r.From, r.IDs, r.Expression, needs))
	if err != nil {
		return offer, err
	}
	err = results.JudgeGates(ctx, r.From, c)
	if err != nil {
		return offer, err
	}
	sampled := map[*concluded.Workload]bool{}
	for _, w := range c.Workloads {
		newest, err := r.From.Run(ctx, newestRun(w).ID)
		if err != nil {
			return offer, err
		}
		sampled[w] = newest.Origin == nil && newest.PrunedAt.IsZero()
		offer.Dated = offer.Dated || selection.Varies(w.Selected().Runs, comparison.OccasionKey)
	}
	probes, err := r.probes(ctx, c, needs)
	if err != nil {
		return offer, err
	}
	for _, kind := range plot.All {
		if slices.ContainsFunc(c.Workloads, func(w *concluded.Workload) bool { return applies(kind, w, probes[w], sampled[w]) }) {
			offer.Kinds = append(offer.Kinds, kind.Name)
		}
	}
	for _, name := range append(comparison.MetricNames(), string(workload.FigurePerThread)) {
		if slices.ContainsFunc(c.Workloads, func(w *concluded.Workload) bool { return hasMetric(w, name) }) {
			offer.Metrics = append(offer.Metrics, name)
		}
	}
	if len(c.Workloads) == 1 {
		offer.Primary = c.Workloads[0].Primary().Name
	}
	return offer, nil
}

// probeRepeats is the number of imported runs that stand for all runs of their series and experiment.
const probeRepeats = stats.FewestEach

// probes returns, for each workload, the runs on which to try the charts. One import can hold years of repeats, and
// building every chart of all of them would take several times as long as drawing one.
func (r *Runs) probes(ctx context.Context, c *concluded.Comparison, needs difference.Needs) (map[*concluded.Workload]*concluded.Workload, error) {
	probes := map[*concluded.Workload]*concluded.Workload{}
	for _, w := range c.Workloads {
		probe := w
		ids := withFewRepeats(w.Selected())
		if len(ids) > 0 && len(ids) <= len(w.Selected().Runs)/2 {
			fewer, err := concluded.OfRead(reader.Runs(ctx, r.From, ids, r.Expression, needs))
			if err != nil {
				return nil, err
			}
			if len(fewer.Workloads) == 1 {
				probe = fewer.Workloads[0]
			}
		}
		if !probe.AboutSizing() {
			probe.Summary = probe.Summarize() // otherwise each chart computes it again
		}
		probes[w] = probe
	}
	return probes, nil
}

// withFewRepeats returns the newest runs that have each result of each series. It returns nil if benchctl measured
// any run, because a verdict may need all runs of its experiment.
func withFewRepeats(w *concluded.Workload) (ids []int64) {
	type result struct {
		experiment       int64
		phase, op        string
		succeeded, timed bool
	}
	for _, series := range w.Series {
		repeats := map[result]int{}
		rows := slices.SortedFunc(slices.Values(series.Rows), func(a, b *comparison.Row) int { return compareStarts(b.ComparedRun, a.ComparedRun) })
		for _, row := range rows {
			if row.Origin == nil {
				return nil
			}
			of := result{row.Experiment, row.Phase, row.Op, row.Ops > 0, row.P50NS > 0 && row.P99NS > 0}
			repeats[of]++
			if repeats[of] <= probeRepeats {
				ids = append(ids, row.ID)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func applies(kind plot.Kind, w, probe *concluded.Workload, hasSamples bool) bool {
	if w.AboutSizing() && !isOfSizing(kind) && kind.Name != "timeline" { // the others have a panel for each step
		return false
	}
	err := kind.Fits(w)
	if err != nil && !errors.Is(err, plot.ErrSeveralRuns) { // Draw takes the newest run
		return false
	}
	measured := func(run *comparison.ComparedRun) bool { return run.Origin == nil }
	switch kind.Name {
	case "history":
		return false
	case "failover", "target":
		return true
	case "threads":
		return selection.Differs(w.Runs, "threads")
	case "cost": // its default metrics are sampled together
		return hasMetric(w, metric.Memory)
	case "cdf":
		return slices.ContainsFunc(w.Runs, measured)
	case "fairness", "heatmap", "stability", "timeline":
		return hasSamples
	}
	figure, err := kind.Make(probe, plot.Options{})
	if err != nil {
		return errors.Is(err, plot.ErrManySwept) // the user only has to choose an axis
	}
	return len(figure.Panels) > 0 && len(figure.Series) > 0
}

func hasMetric(w *concluded.Workload, name string) bool {
	for _, part := range w.ResultsOf(workload.MetricName(name)) {
		for _, series := range w.Series {
			if series.Answer(workload.MetricName(name), part).N > 0 {
				return true
			}
		}
	}
	return false
}
