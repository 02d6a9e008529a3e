package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
)

// split says how runs were divided into sides.
type split int

const (
	splitOtherwise    split = iota // for example, by archive
	splitByDefault                 // by the workload's contrast
	splitByKeys                    // by keys that the user named
	splitWithBaseline              // by keys, with a baseline that the user named
	splitBySelections              // into two selections
)

// splitAs records how the sides came about, and returns d. `base` is the requested baseline.
func (d *Differences) splitAs(how split, base string) *Differences {
	d.split = how
	if base != "" {
		d.split = splitWithBaseline
	}
	return d
}

// judgedOnBasis returns the differences that the summary of d is computed from. They compare the
// same sides, within the runs of the basis. A gate judges all of its runs, and so does its summary.
func (d *Differences) judgedOnBasis() *Differences {
	if !d.hasBasis() {
		return d
	}
	q, _ := d.question()
	l := d.Workload.basisFor(q)
	isRanked := len(q.By) == 0 && (d.By[0] != "store" || d.Sides[0].Name == d.Workload.leadingStore())
	if l == d.Workload && (isRanked || slices.Equal(q.By, d.By) && d.Sides[0].label != "") {
		return d
	}
	by := q.By
	if len(by) == 0 {
		by = []string{l.Contrast()}
	}
	sides := namesBy(by, l).sides(l)
	if len(q.By) == 0 {
		sides = l.sidesBy(by[0], true)
	} else {
		moveSideOfRunToFront(sides, by, d.Sides[0].runs[0])
	}
	if len(sides) < 2 {
		return d
	}
	if d.primaryOnly {
		return l.judgePrimary(sides, by, d.askedMargin)
	}
	judged := compareSides(l, sides, by)
	Criteria{Margin: d.askedMargin}.Judge([]*Differences{judged})
	return judged
}

// question returns the question that the sides ask. It reports false if they are not the values
// of some settings.
func (d *Differences) question() (q runchoice.Question, keyed bool) {
	switch d.split {
	case splitByDefault:
		return q, true
	case splitByKeys:
		return runchoice.Question{By: d.By}, true
	case splitWithBaseline:
		return runchoice.Question{By: d.By, Base: valuesOf(d.Sides[0].runs[0], d.By)}, true
	case splitBySelections:
		for _, key := range selection.KeysOf(slices.Concat(onePerConfiguration(d.Sides[0].runs), onePerConfiguration(d.Sides[1].runs))) {
			a, b := d.Sides[0].runs, d.Sides[1].runs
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

// hasBasis reports whether the summary of d may use only some of its runs.
func (d *Differences) hasBasis() bool {
	q, keyed := d.question()
	return keyed && !d.gated && runchoice.AreSettings(q.By)
}

// AskedSides returns the sides behind the summary if a query chose their keys or their baseline, and otherwise nil.
func (s *Summary) AskedSides() *Differences {
	if s.asked == nil || s.asked.split != splitByKeys && s.asked.split != splitWithBaseline {
		return nil
	}
	return s.asked
}

// nameSidesAsAsked gives the sides of the rankings the names of the two selections, so that they
// match the differences. The sentences keep the plain names.
func (s *Summary) nameSidesAsAsked() {
	if s.asked.split != splitBySelections || s.Differences == s.asked || len(s.Differences.Sides) != len(s.asked.Sides) {
		return
	}
	names := map[string]string{}
	for i, side := range s.Differences.Sides {
		for _, asked := range s.asked.Sides {
			if slices.ContainsFunc(asked.runs, func(r *Run) bool { return r.ID == side.runs[0].ID }) {
				names[s.Differences.Label(i)] = asked.Name
			}
		}
	}
	for _, r := range s.Ranking {
		for i := range r.Entries {
			e := &r.Entries[i]
			e.Side, e.Versus = names[e.Side], names[e.Versus]
		}
	}
}

func valuesOf(r *Run, keys []string) map[string]string {
	values := make(map[string]string, len(keys))
	for _, key := range keys {
		values[key] = r.Value(key)
	}
	return values
}
