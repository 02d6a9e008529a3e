package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Fitting returns the default chart for a workload, with its options. It picks the first
// of these that applies: the candidates of a sizing experiment, the steps of a capacity search, fault impact, the stores over emulated
// latencies, a sweep of the only parameter that varies, scaling
// with the thread count, or bars of the primary metrics.
func Fitting(l *conclusion.Workload) (Kind, Options) {
	if l.AboutSizing() {
		return OfSizing()[0].Kind, Options{}
	}
	l = l.Basis()
	var swept []string
	for _, key := range l.Keys {
		if strings.HasPrefix(key, selection.ParamPrefix) || slices.Contains(dimension.AxisKeys(), key) {
			swept = append(swept, key)
		}
	}
	name, options := "answers", Options{}
	perThread, byThreads := onlyPerThread(l), selection.Varies(l.Runs, "threads") && !l.Grouped()
	switch searches := searchesOf(l, ""); {
	case len(searches) > 0:
		name, options.Over = "sweep", selection.ParamPrefix+searches[0].Param
	case len(l.Faults) > 0 && metric.Of(l.Primary().Name).Actions == nil && !l.AboutAnomalies():
		name = "outage"
	case hardwareOf(l) != nil:
		name = "hardware"
	case len(swept) == 1:
		name, options.Over = "sweep", swept[0]
	case byThreads && (perThread || isMatrix(l)):
		name = "threads"
	case byThreads:
		name, options.Over = "sweep", "threads"
	case aboutStability(l):
		name = "stability"
	case perThread:
		name = "throughput"
	}
	kind, _ := Find(name)
	return kind, options
}

// onlyPerThread reports whether throughput per thread is the only primary metric.
func onlyPerThread(l *conclusion.Workload) bool {
	return slices.Equal(l.Answers.Figures, []workload.Figure{workload.FigurePerThread})
}
