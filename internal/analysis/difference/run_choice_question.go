package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// split says how runs were divided into sides.
type split int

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
	l := d.Workload.BasisFor(q)
	isRanked := len(q.By) == 0 && (d.By[0] != "store" || d.Sides[0].Name == leadingStore(d.Workload))
	if l == d.Workload && (isRanked || slices.Equal(q.By, d.By) && d.Sides[0].label != "") {
		return d
	}
	by := q.By
	if len(by) == 0 {
		by = []string{Contrast(l)}
	}
	sides := namesBy(by, l).sides(l)
	if len(q.By) == 0 {
		sides = SidesBy(l, by[0], true)
	} else {
		moveSideOfRunToFront(sides, by, d.Sides[0].RunList[0])
	}
	if len(sides) < 2 {
		return d
	}
	if d.PrimaryOnly {
		return JudgePrimary(l, sides, by, d.askedMargin)
	}
	judged := compareSides(l, sides, by)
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
		for _, key := range selection.KeysOf(slices.Concat(comparison.OnePerConfiguration(d.Sides[0].RunList), comparison.OnePerConfiguration(d.Sides[1].RunList))) {
			a, b := d.Sides[0].RunList, d.Sides[1].RunList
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

func valuesOf(r *comparison.Run, keys []string) map[string]string {
	values := make(map[string]string, len(keys))
	for _, key := range keys {
		values[key] = r.Value(key)
	}
	return values
}

// JudgePrimary compares sides in only the metrics that a summary needs. The primary metric
// is a separate family of tests, so its verdicts are the same as in a full comparison.
func JudgePrimary(l *comparison.Workload, sides []*Side, by []string, margin float64) *Differences {
	primaries := l.Primaries()
	d := compareSidesIn(l, slices.DeleteFunc(l.Metrics(), func(m comparison.Metric) bool {
		return !m.Fault && !slices.ContainsFunc(primaries, func(p comparison.Metric) bool { return p.Name == m.Name })
	}), sides, by)
	d.PrimaryOnly = true
	// Resource usage is not compared, and may not have been read.
	d.Caveats = slices.DeleteFunc(d.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.UsageUnknown.Code })
	Criteria{Margin: margin}.Judge([]*Differences{d})
	return d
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
