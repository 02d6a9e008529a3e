package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Fitting returns the default chart for a workload, with its options. A sizing and a capacity search have
// their own. Other runs get the form that the workload declares if they allow it, or else lines over
// what the user has swept, or else bars.
func Fitting(w *concluded.Workload) (Kind, Options) {
	if w.AboutSizing() {
		return OfSizing()[0].Kind, Options{}
	}
	w = w.Basis()
	kind, over := declared(w)
	name, swept := "answers", sweptAxes(w)
	byThreads := selection.Varies(w.Runs, "threads") && !w.Grouped()
	switch searches := searchesOf(w, ""); {
	case len(searches) > 0:
		name, over = "sweep", selection.ParamPrefix+searches[0].Param
	case kind.Name != "":
		name = kind.Name
	case variesHardware(w):
		name = "hardware"
	case len(swept) == 1:
		name, over = "sweep", swept[0]
	case byThreads && (onlyPerThread(w) || isMatrix(w)):
		name = "threads"
	case byThreads:
		name, over = "sweep", "threads"
	case onlyPerThread(w):
		name = "throughput"
	}
	kind, _ = Find(name)
	return kind, Options{Over: over}
}

// declared returns the kind that draws the form of a workload's chart, and the axis of a sweep. The kind has no name
// if the form is bars, or if the runs do not allow the form.
func declared(w *concluded.Workload) (kind Kind, over string) {
	var name string
	switch form := w.Answers.Chart; {
	case form == workload.ChartSweep && selection.Differs(w.Runs, declaredAxis(w)) && !variesHardware(w):
		name, over = "sweep", declaredAxis(w)
	case form == workload.ChartBars && w.Answers.Question != "" && variesHardware(w): // bars would show only one emulated latency
		name = "hardware"
	case form == workload.ChartTimeline && len(w.Faults) > 0:
		name = "failover"
	case form == workload.ChartTimeline && !slices.ContainsFunc(w.Runs, isPruned):
		name = "stability"
	case form == workload.ChartTargets && len(sweptAxes(w)) == 0: // a sweep draws the targets too
		name = "target"
	}
	kind, _ = Find(name)
	if kind.Fits(w) != nil {
		return Kind{}, ""
	}
	return kind, over
}

func isPruned(r *comparison.ComparedRun) bool { return !r.PrunedAt.IsZero() }

// declaredAxis returns the key of the sweep that a workload declares.
func declaredAxis(w *concluded.Workload) string {
	return format.If(w.Answers.Over != workload.OverThreads, selection.ParamPrefix) + w.Answers.Over
}

// sweptAxes returns the parameters and the emulated latencies that vary.
func sweptAxes(w *concluded.Workload) []string {
	return moreslices.Filter(w.Keys, func(key string) bool {
		return strings.HasPrefix(key, selection.ParamPrefix) || slices.Contains(dimension.AxisKeys(), key)
	})
}

// For returns the chart to draw of a workload. It replaces the kind "answers" with the form that the workload declares.
// The bars stay if the user asked for certain ones, if the runs are two variants of one store, or if the form would omit a setup.
func (c Chosen) For(w *concluded.Workload) Chosen {
	if c.Name != "answers" || c.Bars || c.Options.Metric != "" || c.Options.Published || w.AboutSizing() || isBeforeAndAfter(w.Basis()) {
		return c
	}
	w = w.Basis()
	kind, over := declared(w)
	if kind.Name == "hardware" && !c.Options.Brief && len(withMainSetup(w, targetcheck.LatencyKeys...).Series) < len(w.Series) {
		kind, over = sweepOfHardware(w)
	}
	if kind.Name != "" && (c.Options.Brief || len(withoutLonePoints(w, over).Series) == len(w.Series)) {
		c.Kind = kind
		c.Options.Over = over
	}
	return c
}

// sweepOfHardware returns the sweep over the only emulated latency that varies. The kind has no name if several do.
func sweepOfHardware(w *concluded.Workload) (kind Kind, over string) {
	keys := moreslices.Filter(targetcheck.LatencyKeys, func(key string) bool { return selection.Differs(w.Runs, key) })
	if len(keys) != 1 {
		return Kind{}, ""
	}
	kind, _ = Find("sweep")
	return kind, keys[0]
}

// onlyPerThread reports whether throughput per thread is the only primary metric.
func onlyPerThread(w *concluded.Workload) bool {
	return slices.Equal(w.Answers.Figures, []workload.MetricName{workload.FigurePerThread})
}
