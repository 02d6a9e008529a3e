package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
)

// defaultThroughput returns the metric that a workload's tables give: the total, or the throughput per
// thread. Published results are per thread.
func defaultThroughput(l *comparison.Workload, o Options) workload.Figure {
	asked := l.Answers.Has(workload.FigurePerThread) && (l.Answers.Declared || !selection.Varies(l.Runs, "store"))
	if asked || o.Published {
		return workload.FigurePerThread
	}
	return workload.FigureThroughput
}

// throughput draws throughput as bars: the total by phase and setup, or per thread by operation and setup.
func throughput(l *comparison.Workload, o Options) (chart.Figure, error) {
	total := o.Metric == string(workload.FigureThroughput)
	if o.Metric != "" && !isPerThread(o.Metric) && (!total || o.Published) {
		return barsOfMetrics(l, o)
	}
	if total || slices.Contains(selection.ValuesOf(l.Runs, "threads"), "") { // an import may lack the thread count
		return totalThroughput(l), nil
	}
	f := figure("", "successful operations per second per thread", l)
	f.Series = legend(l)
	panel, _ := bars(l, workload.FigurePerThread, l.Executed(), nil)
	f.Panels = []chart.Panel{panel}
	stateHeadline(&f, l, workload.FigurePerThread)
	if o.Published {
		return withPublished(f, l)
	}
	return f, nil
}

func totalThroughput(l *comparison.Workload) chart.Figure {
	f := figure("", "successful operations per second, all threads together", l)
	f.Series = legend(l)
	panel, _ := bars(l, workload.FigureThroughput, l.ResultsOf(workload.FigureThroughput), nil)
	f.Panels = []chart.Panel{panel}
	stateHeadline(&f, l, workload.FigureThroughput)
	return f
}
