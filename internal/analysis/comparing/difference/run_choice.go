package difference

import (
	"iter"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// split says how runs were divided into sides.
type split int

// The ways in which runs are divided into sides.
const (
	splitOtherwise    split = iota // for example, by archive
	splitByDefault                 // by the workload's contrast
	SplitByKeys                    // by keys that the user named
	SplitWithBaseline              // by keys, with a baseline that the user named
	SplitBySelections              // into two selections
)

// splitAs records how the sides came about, and returns d. `base` is the requested baseline.
func (d *Differences) splitAs(how split, base string) *Differences {
	d.Split = how
	if base != "" {
		d.Split = SplitWithBaseline
	}
	return d
}

// JudgedOnBasis returns the differences that the summary of d is computed from. They compare the
// same sides, within the runs of the basis. A gate judges all of its runs, and so does its summary.
func (d *Differences) JudgedOnBasis() *Differences {
	if !d.HasBasis() {
		return d
	}
	q, _ := d.question()
	w := d.Workload.BasisFor(q)
	if w == d.Workload && (len(q.By) == 0 || slices.Equal(q.By, d.By) && d.Sides[0].label != "") {
		return d
	}
	by := q.By
	if len(by) == 0 {
		by = []string{Contrast(w)}
	}
	sides := namesBy(by, w).sides(w)
	if len(q.By) == 0 {
		sides = sidesBy(w, by[0])
	} else {
		moveSideOfRunToFront(sides, by, d.Sides[0].RunList[0])
	}
	if len(sides) < 2 {
		return d
	}
	judged := compareSides(w, sides, by)
	Criteria{Margin: d.askedMargin}.Judge([]*Differences{judged})
	return judged
}

// question returns the question that the sides ask. It reports false if they are not the values
// of some settings.
func (d *Differences) question() (q runchoice.Question, keyed bool) {
	switch d.Split {
	case splitByDefault:
		return q, true
	case SplitByKeys:
		return runchoice.Question{By: d.By}, true
	case SplitWithBaseline:
		return runchoice.Question{By: d.By, Base: valuesOf(d.Sides[0].RunList[0], d.By)}, true
	case SplitBySelections:
		a, b := d.Sides[0].RunList, d.Sides[1].RunList
		for _, key := range selection.KeysOf(slices.Concat(comparison.OnePerConfiguration(a), comparison.OnePerConfiguration(b))) {
			switch {
			case !slices.Contains(d.By, key) || slices.Equal(selection.ValuesOf(a, key), selection.ValuesOf(b, key)):
			case !runchoice.IsSetting(key) || selection.Varies(a, key) || selection.Varies(b, key):
				return q, false
			default:
				q.By = append(q.By, key)
			}
		}
		return q, len(q.By) > 0
	}
	return q, false
}

// HasBasis reports whether the summary of d may use only some of its runs.
func (d *Differences) HasBasis() bool {
	q, keyed := d.question()
	return keyed && !d.Gated && runchoice.AreSettings(q.By)
}

func valuesOf(r *comparison.ComparedRun, keys []string) map[string]string {
	values := make(map[string]string, len(keys))
	for _, key := range keys {
		values[key] = r.Value(key)
	}
	return values
}

// Table returns the table of a metric, or nil.
func (d *Differences) Table(metric string) *Table {
	if i := slices.IndexFunc(d.Tables, func(t Table) bool { return t.Name == metric }); i >= 0 {
		return &d.Tables[i]
	}
	return nil
}

// BetweenLoads reports whether the sides are different offered loads, which are not ranked.
func (d *Differences) BetweenLoads() bool {
	return len(d.By) > 0 && d.Workload.SetsOfferedLoad(d.By[0])
}

// Reconciled returns the comparison without the runs that a newer experiment has superseded. It returns
// c itself if there are none, or if one of the keys to compare by, such as the experiment, is not a setting.
// If c was read for thresholds, only a repeat on the same side and under the same conditions supersedes a run.
func Reconciled(c *comparison.Comparison, by ...string) *comparison.Comparison {
	if c.GateInput != nil {
		return ForGate(c, by, nil)
	}
	var all *comparison.Measured
	runs := c.SelectedIDs()
	for _, w := range c.Workloads {
		if w.Experiments == nil || w.Source != nil || !runchoice.AreSettings(by) {
			continue
		}
		current := w.Experiments.Survey().Current(by...).Runs()
		for _, r := range w.Runs {
			runs[r.ID] = current[r.ID]
		}
		if len(current) < len(w.Runs) {
			all = w.Experiments.Input
		}
	}
	if all == nil {
		return c
	}
	return c.Restricted(all, runs)
}

// Alternatives yields the parts of the workload that a chart can try to draw: its basis for the keys,
// then its other comparisons, and last [comparison.Workload.Current]. `base` names a side that the basis must
// have, or is empty.
func Alternatives(w *comparison.Workload, keys []string, base string) iter.Seq[*comparison.Workload] {
	const maxTried = 20
	return func(yield func(*comparison.Workload) bool) {
		first := w.BasisFor(runchoice.Question{By: keys, Base: valuesOfSide(w, keys, base)})
		if !yield(first) || w.Experiments == nil {
			return
		}
		tried := 0
		for choice := range w.Experiments.Survey().Alternatives(keys) {
			if !yield(w.Experiments.Chosen(choice)) {
				return
			}
			tried++
			if tried == maxTried {
				break
			}
		}
		yield(w.Current())
	}
}

// valuesOfSide returns the settings of the side with a name, or nil.
func valuesOfSide(w *comparison.Workload, keys []string, name string) map[string]string {
	if name == "" {
		return nil
	}
	if len(keys) == 0 {
		keys = []string{Contrast(w)}
	}
	sides := namesBy(keys, w).sides(w)
	if !moveToFront(sides, name) && !moveToFront(sides, selection.NormalName(keys, name)) {
		return nil
	}
	return valuesOf(sides[0].RunList[0], keys)
}
