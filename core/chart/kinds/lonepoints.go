package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
)

// lineKey returns "threads" or "nodes" if the kind draws lines over that count, and otherwise "".
func (k Kind) lineKey(l *comparison.Workload, o Options) string {
	switch k.Name {
	case "replication":
		return "nodes"
	case "threads":
		return "threads"
	case "latency":
		if !o.Floor && isMatrix(l) {
			return "threads"
		}
	case "sweep", "tradeoff":
		key, _ := swept(l.Runs, o.Over) // the kind reports the error
		if key == "threads" || key == "nodes" {
			return key
		}
	}
	return ""
}

// withoutLonePoints omits the setups that were measured at a single value of a key, because they would be
// unconnected dots. It omits nothing if the main setup is among them, or if a store would have no line.
func withoutLonePoints(l *comparison.Workload, key string) *comparison.Workload {
	lone := map[*comparison.Run]bool{}
	for _, line := range linesOver(l, key).series {
		for _, r := range line.Rows {
			lone[r] = !selection.Varies(line.Rows, key)
		}
	}
	connected := summarized(l)
	connected.Runs = slices.DeleteFunc(slices.Clone(l.Runs), func(r *comparison.Run) bool { return lone[r] })
	connected.Series = slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool { return lone[s.Rows[0].Run] })
	compared := setupsOf(connected.Summary)
	if len(connected.Runs) == len(l.Runs) || len(compared.All) == 0 {
		return l
	}
	isLone := func(s *comparison.Series) bool {
		return lone[s.Rows[0].Run] && slices.Contains(compared.MainSetup().Series, s.Name)
	}
	if slices.ContainsFunc(l.Series, isLone) || len(selection.ValuesOf(connected.Runs, "store")) < len(compared.Stores) {
		return l
	}
	return withCaveatsOf(connected, connected.Series)
}

// omitsSetups reports whether a workload lacks some series of its summary.
func omitsSetups(l *comparison.Workload) bool {
	d := l.Summarize().Differences
	return d != nil && len(l.Series) < len(d.Workload.Series)
}
