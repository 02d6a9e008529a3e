package difference

import (
	"iter"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Alternatives yields the parts of the workload that a chart can try to draw: its basis for the keys,
// then its other comparisons, and last [Workload.Current]. `base` names a side that the basis must
// have, or is empty.
func Alternatives(l *comparison.Workload, keys []string, base string) iter.Seq[*comparison.Workload] {
	const most = 20
	return func(yield func(*comparison.Workload) bool) {
		first := l.BasisFor(runchoice.Question{By: keys, Base: valuesOfSide(l, keys, base)})
		if !yield(first) || l.Experiments == nil {
			return
		}
		tried := 0
		for choice := range l.Experiments.Survey().Alternatives(keys) {
			if !yield(l.Experiments.Chosen(choice)) {
				return
			}
			tried++
			if tried == most {
				break
			}
		}
		yield(l.Current())
	}
}

// valuesOfSide returns the settings of the side with a name, or nil.
func valuesOfSide(l *comparison.Workload, keys []string, name string) map[string]string {
	if name == "" {
		return nil
	}
	if len(keys) == 0 {
		keys = []string{Contrast(l)}
	}
	sides := namesBy(keys, l).sides(l)
	if !moveToFront(sides, name) && !moveToFront(sides, selection.NormalName(keys, name)) {
		return nil
	}
	return valuesOf(sides[0].RunList[0], keys)
}
