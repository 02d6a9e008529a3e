package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/internal/basis"
	"github.com/benchctl/benchctl/core/selection"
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
// same sides, within the runs of the basis. A gate judges all selected runs, and so does its summary.
func (d *Differences) judgedOnBasis() *Differences {
	q, keyed := d.question()
	if d.gated || !keyed {
		return d
	}
	l := d.Workload.basisFor(q)
	if l == d.Workload && (len(q.Keys) == 0 || slices.Equal(q.Keys, d.By) && d.Sides[0].label != "") {
		return d
	}
	by := q.Keys
	if len(by) == 0 {
		by = []string{l.Contrast()}
	}
	sides := namesBy(by, l).sides(l)
	if len(q.Keys) == 0 {
		sides = l.sidesBy(by[0])
	}
	if q.Baseline != nil || d.split == splitBySelections {
		baseline := valuesOf(d.Sides[0].runs[0], by)
		if i := slices.IndexFunc(sides, func(s *Side) bool { return slices.Equal(valuesOf(s.runs[0], by), baseline) }); i >= 0 {
			moveToFront(sides, sides[i].Name)
		}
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
func (d *Differences) question() (q basis.Question, keyed bool) {
	switch d.split {
	case splitByDefault:
		return q, true
	case splitByKeys:
		return basis.Question{Keys: d.By}, true
	case splitWithBaseline:
		return basis.Question{Keys: d.By, Baseline: valuesOf(d.Sides[0].runs[0], d.By)}, true
	case splitBySelections:
		for _, key := range selection.KeysOf(slices.Concat(onePerConfiguration(d.Sides[0].runs), onePerConfiguration(d.Sides[1].runs))) {
			a, b := d.Sides[0].runs, d.Sides[1].runs
			switch {
			case !slices.Contains(d.By, key) || slices.Equal(selection.ValuesOf(a, key), selection.ValuesOf(b, key)):
			case !isSetting(key) || selection.Varies(a, key) || selection.Varies(b, key):
				return q, false
			default:
				q.Keys = append(q.Keys, key)
			}
		}
		return q, len(q.Keys) > 0
	}
	return q, false
}

func valuesOf(r *Run, keys []string) []string {
	values := make([]string, len(keys))
	for i, key := range keys {
		values[i] = r.Value(key)
	}
	return values
}
