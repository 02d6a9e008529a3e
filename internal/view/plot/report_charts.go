package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Chosen is a chart kind with its options.
type Chosen struct {
	Kind
	Options Options
	Bars    bool // the kind "answers" draws bars, whatever the workload declares
}

// Above these limits a chart is omitted: tables are easier to read, and the page stays small.
const (
	maxOnPage = 12   // lines, or bars in a group
	maxPoints = 1000 // points in a history
)

// ForPage chooses the charts for a workload's report page, based on what varies between its
// runs.
func ForPage(w *concluded.Workload) []Chosen {
	if w.AboutSizing() {
		return OfSizing()
	}
	experiments := len(selection.ValuesOf(w.Selected().Runs, "experiment"))
	setups := len(selection.GroupBy(w.Runs, "store", "nodes", "threads"))
	w = w.Basis()
	fitting, options := Fitting(w)
	varies := func(key string) bool { return selection.Differs(w.Runs, key) }
	lines := func(key string) int { return len(linesOver(w, key).series) }
	emulated := fitting.Name == "hardware"
	matrix := (fitting.Name == "threads" || emulated) && isMatrix(w)
	contrast := difference.Contrast(w.Workload)
	needsReplication := varies("nodes") && options.Over != "nodes" // a sweep over the nodes already shows it
	var chosen []Chosen
	for _, c := range []struct {
		name    string
		answers bool
		options Options
	}{
		{"threads", emulated && matrix, Options{}},
		{"hardware", emulated, Options{}},
		{"verdict", contrast != "" && lines(contrast)*(len(selection.ValuesOf(w.Runs, contrast))-1) <= maxOnPage, Options{}},
		{fitting.Name, !emulated, options},
		{"outage", w.AboutOutages(), Options{}},
		{"answers", fitting.Name == "stability" || fitting.Name == "target", Options{}},
		{"stability", fitting.Name != "stability" && aboutStability(w), Options{}},
		{"latency", matrix, Options{}},
		{"sweep", matrix && !emulated && !onlyPerThread(w), Options{Over: "threads"}},
		{"recovery", slices.ContainsFunc(w.Series, hasDistribution) && len(w.Series) <= maxOnPage, Options{}},
		{"replication", needsReplication && ((emulated && matrix) || lines("nodes") <= maxOnPage), Options{}},
		{"tradeoff", fitting.Name == "threads" && lines("threads") <= maxOnPage, Options{Over: "threads"}},
		{"cdf", len(w.Series) <= maxOnPage, Options{}},
		{"cost", countWithUsage(w) > 1 && len(w.Series) <= maxOnPage, Options{}},
		{"history", experiments >= stats.FewestForChanges && experiments <= maxPoints && experiments*setups <= maxPoints, Options{}},
		{"timeline", len(w.Runs) == 1, Options{}},
	} {
		if c.answers {
			kind, _ := Find(c.name)
			chosen = append(chosen, Chosen{Kind: kind, Options: c.options})
		}
	}
	return chosen
}

// fewestDistributed is the number of faults of one kind from which a series has a distribution.
const fewestDistributed = 5

// hasDistribution reports whether a series has enough faults of one kind to plot a distribution.
func hasDistribution(s *comparison.Series) bool {
	return slices.ContainsFunc(s.Faults, func(f comparison.FaultImpact) bool { return f.Faults >= fewestDistributed })
}

// countWithUsage returns the number of series whose resource usage is known.
func countWithUsage(w *concluded.Workload) int {
	n := 0
	for _, s := range w.Series {
		if slices.ContainsFunc(w.Phases, func(phase string) bool { return s.Cost(phase).Known() }) {
			n++
		}
	}
	return n
}
