package trend

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
)

// Group is lines of one metric and operation, with the same settings.
type Group []*Line

// group keeps the groups of some metrics, or else those of the first primary metric that has values. In
// that case it adds the groups that have a change which no other shows.
func (t *Trends) group(l *comparison.Workload, metrics []string) {
	var all []Group
	for _, line := range t.lines {
		i := slices.IndexFunc(all, func(g Group) bool {
			return g[0].Metric.Name == line.Metric.Name && g[0].Operation.Is(line.Operation) && g[0].Settings == line.Settings
		})
		if i < 0 {
			all = append(all, Group{line})
		} else {
			all[i] = append(all[i], line)
		}
	}
	wanted := metrics
	for _, of := range slices.Concat([]workload.Figure{workload.Figure(l.Primary().Name)}, l.Answers.Figures, []workload.Figure{workload.FigureP99}) {
		if len(wanted) == 0 && slices.ContainsFunc(t.lines, func(line *Line) bool { return line.Metric.Name == string(of) && line.results() > 0 }) {
			wanted = []string{string(of)}
		}
	}
	for _, name := range slices.Concat(wanted, []string{string(workload.FigureP99), ""}) {
		all = slices.DeleteFunc(all, func(g Group) bool {
			isWanted := slices.Contains(wanted, name) && (g[0].listed != nil || g.largestChange() > 0)
			taken := (name == "" || name == g[0].Metric.Name) && (isWanted || len(metrics) == 0 && t.lacksChangeOf(g))
			if taken {
				t.add(g)
			}
			return taken
		})
	}
	slices.SortStableFunc(t.Groups, MostImportantFirst)
}

func (t *Trends) add(g Group) {
	var valued Group
	for _, line := range g {
		if line.results() > 0 {
			valued = append(valued, line)
		} else {
			t.Valueless = append(t.Valueless, line.Subject()+" in ["+line.Series.Name+"]")
		}
	}
	if valued != nil {
		t.Groups = append(t.Groups, valued)
	}
}

// lacksChangeOf reports whether a line has a step that no metric of its operation shows so far.
func (t *Trends) lacksChangeOf(g Group) bool {
	shown := slices.Concat(t.Groups...)
	for _, line := range g {
		for _, s := range line.Steps {
			showsStep := func(other *Line) bool {
				return other.Series == line.Series && overlap(other.Operation, line.Operation) && slices.ContainsFunc(other.Steps, s.isNear)
			}
			if !slices.ContainsFunc(shown, showsStep) {
				return true
			}
		}
	}
	return false
}

func overlap(a, b overtime.Operation) bool {
	return a.Is(b) || a.Phase == b.Phase && (a.Op == "" || b.Op == "")
}

// nameOperations calls an operation "writes" or "reads" if it is the only one of its kind.
func (t *Trends) nameOperations() {
	ofAccess := map[string]map[overtime.Operation]bool{finding.Writes: {}, finding.Reads: {}, "": {}}
	for _, line := range t.lines {
		ofAccess[finding.AccessOf(line.Operation.Op)][line.Operation] = true
	}
	for _, line := range t.lines {
		access := finding.AccessOf(line.Operation.Op)
		if access != "" && len(ofAccess[access]) == 1 {
			line.Operation.Name = access
		}
	}
}

// MostImportantFirst orders groups by their largest change, and then by the length of their history.
func MostImportantFirst(a, b Group) int {
	return cmp.Or(cmp.Compare(b.largestChange(), a.largestChange()), b.laterResults()-a.laterResults(), len(b)-len(a))
}

func (g Group) largestChange() (size float64) {
	for _, line := range g {
		for _, s := range line.Steps {
			size = max(size, s.size())
		}
	}
	return size
}

// laterResults counts the results after the first of each line.
func (g Group) laterResults() (n int) {
	for _, line := range g {
		n += line.results() - 1
	}
	return n
}

// Nodes returns the distinct cluster sizes in ascending order.
func (g Group) Nodes() []int { return g.distinct(func(l *Line) int { return l.Nodes }) }

// Threads returns the distinct thread counts in ascending order.
func (g Group) Threads() []int { return g.distinct(func(l *Line) int { return l.Threads }) }

func (g Group) distinct(value func(*Line) int) (values []int) {
	for _, line := range g {
		values = append(values, value(line))
	}
	slices.Sort(values)
	return slices.Compact(values)
}
