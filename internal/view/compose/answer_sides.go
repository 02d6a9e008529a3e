package compose

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file divides the chosen runs of a workload into the columns of a table, and names those.

const setupKey = selection.LabelPrefix + selection.SetupLabel

// Subject holds the runs of one workload that a section shows, and everything that was judged about them.
type Subject struct {
	*concluded.Workload
	Whole     *concluded.Workload     // has the runs that are not shown, too
	Concluded *summary.Summary        // of the selected runs
	Sides     *difference.Differences // nil if there is one side
	Asked     *difference.Differences // nil unless the user or a gate chose the sides
	gate      *verdict.Verdict        // nil unless it has judged the sides
}

// SubjectOf returns the runs behind a workload's conclusion, divided into the `asked` sides or else the default ones.
func (b *Builder) SubjectOf(w *concluded.Workload, asked *difference.Differences) Subject {
	s := Subject{Whole: w, Asked: asked}
	if asked == nil {
		s.Concluded = w.Summarize()
		s.Asked = gatedSides(b.Verdict, w.Ref())
	} else {
		s.Concluded = w.SummaryOf(asked)
	}
	used := s.Concluded.Differences
	whole := slices.Contains(b.scope.Whole, w.Ref())
	// Stores without a common setup are ranked together with their settings.
	byStoreAndMore := used != nil && len(used.By) > 1 && used.By[0] == "store"
	bySettings := byStoreAndMore && (asked == nil || !slices.Equal(used.By, asked.By))
	hasGate := b.Verdict != nil && b.Verdict.Gate != nil
	switch {
	case s.Asked != nil && hasGate && (b.Verdict.Experiment == 0 || s.Asked != asked):
		s.Sides = s.Asked
		s.gate = b.Verdict
	case asked != nil && (whole || len(asked.Explanations) > 0):
		s.Sides = asked
	case whole:
		s.Workload = w
		s.Sides = w.DefaultSides(defaultSides(w), s.Concluded)
	case bySettings:
		s.Sides = used
	case asked != nil && len(used.Workload.Runs) == len(w.Runs):
		s.Sides = asked
	case asked != nil:
		s.Sides = used
	default:
		s.Workload = basisOf(w, s.Concluded)
		s.Sides = s.DefaultSides(defaultSides(s.Workload), s.Concluded)
	}
	if s.Sides != nil {
		s.Workload = w.Part(s.Sides.Workload)
	}
	return s
}

// basisOf returns the part of a workload that its conclusion rests on. The summary may be nil.
func basisOf(w *concluded.Workload, s *summary.Summary) *concluded.Workload {
	if s != nil && s.Differences != nil {
		return w.Part(s.Differences.Workload)
	}
	return w.Basis()
}

// gatedSides returns the sides of a workload that a gate has judged, or nil. The verdict may be nil.
func gatedSides(v *verdict.Verdict, ref string) *difference.Differences {
	if v == nil || v.Gate == nil {
		return nil
	}
	for _, r := range v.Gate.Results {
		if r.Of.Ref != ref {
			continue
		}
		sides := *r.Of
		if len(sides.Tables) == 1 && sides.Tables[0].Name == metric.ErrorRate && sides.Caveats == nil {
			sides.Caveats = sides.Workload.Caveats // the gate's own table of error rates has no warnings
			return &sides
		}
		return r.Of
	}
	return nil
}

// defaultSides returns the store, or else the settings that were varied at most points of the axes. Runs
// that lost a node are never compared.
func defaultSides(w *concluded.Workload) []string {
	var runs []*comparison.ComparedRun
	for _, s := range w.Series {
		runs = append(runs, s.Rows[0].ComparedRun)
	}
	if slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.LostNodes > 0 }) {
		return nil
	}
	stores := len(selection.GroupBy(runs, "store"))
	if stores > 1 && len(selection.GroupBy(runs, "store", "store-version")) > stores { // no other store has these versions
		return []string{"store", "store-version"}
	}
	if stores > 1 {
		return []string{"store"}
	}
	axes := moreslices.Filter(w.Keys, condition.IsAxis)
	points := selection.GroupBy(runs, axes...)
	varied := moreslices.Filter(points, func(g selection.Group[*comparison.ComparedRun]) bool { return len(g.Rows) != 1 })
	if 2*len(varied) <= len(points) {
		return nil
	}
	settings := moreslices.Filter(w.Keys, func(key string) bool { return !condition.IsAxis(key) })
	// Drop each setting that the others imply. The setup's label is tried last, so it is the most likely to stay.
	others := moreslices.Filter(settings, func(key string) bool { return key != setupKey })
	for _, key := range slices.Backward(slices.Concat([]string{setupKey}, others)) {
		fewer := moreslices.Filter(settings, func(other string) bool { return other != key })
		if len(selection.GroupBy(runs, slices.Concat(axes, fewer)...)) == len(runs) {
			settings = fewer
		}
	}
	return settings
}

// valuesOfSides returns each side's value of a key, or nil if a side has several.
func valuesOfSides(d *difference.Differences, key string) (values []string) {
	for _, side := range d.Sides {
		runs := side.Members()
		if len(runs) == 0 || selection.Varies(runs, key) {
			return nil
		}
		values = append(values, runs[0].Value(key))
	}
	return values
}

func countDistinct(values []string) int {
	return len(slices.Compact(slices.Sorted(slices.Values(values))))
}

// nameSides names the sides by their stores, or else by the keys that select them. Sides that are experiments
// take the values of a label or their versions, if those tell them apart. It also returns the keys that it used.
func nameSides(d *difference.Differences, differs []setupdiff.Row) (keys, names []string) {
	const longest = 30
	var asked []string
	for _, key := range d.By {
		if runchoice.IsSetting(key) && !slices.Contains(asked, key) && countDistinct(valuesOfSides(d, key)) > 1 {
			asked = append(asked, key)
		}
	}
	candidates := [][]string{{"store"}, asked}
	for _, r := range slices.Backward(differs) {
		if slices.Contains(d.By, "experiment") && (r.Kind == setupdiff.Label || r.Kind == setupdiff.Version) && !slices.Contains(r.Raw, "") {
			candidates = append(candidates, []string{r.Key})
		}
	}
	stores := d.Workload.Names
	for _, keys := range candidates {
		names = make([]string, len(d.Sides))
		for _, key := range keys {
			for side, value := range valuesOfSides(d, key) {
				word := nameValue(stores, d.Sides[side].Members()[0].Store, key, value, keys[0] == "store")
				if key == "store-version" {
					names[side] = strings.TrimSpace(names[side] + " " + word)
				} else {
					names[side] = format.JoinNames(names[side], word)
				}
			}
		}
		tooLong := len(names) == 2 && max(len(names[0]), len(names[1])) > longest && keys[0] != "store" && storename.SidesOf(d.Workload.Runs).Renames == nil
		if countDistinct(names) == len(names) && !tooLong {
			return keys, names
		}
	}
	if d.HasLongNames() {
		return nil, []string{"baseline", "candidate"}
	}
	return nil, selectionsOf(d)
}

// nameValue words one value in the name of a side. After a store, a setting needs its key.
func nameValue(stores storename.Names, store, key, value string, afterStore bool) string {
	switch {
	case stores.Given(key, value) != "":
		return stores.Given(key, value)
	case key == "store":
		return stores.Name(value)
	case key == "store-version" && value != "":
		return storename.Version(store, value)
	case afterStore:
		return selection.Name([]string{key}, []string{value})
	}
	return setupdiff.Value(key, value)
}

// selectionsOf names the sides as the user selected them.
func selectionsOf(d *difference.Differences) (names []string) {
	for side := range d.Sides {
		id, isExperiment := strings.CutPrefix(d.Label(side), "experiment:")
		names = append(names, format.If(isExperiment, "experiment ")+id)
	}
	return names
}

func isNotEmpty(text string) bool { return text != "" }

// inUserOrder returns a table whose sides after the baseline are in the order in which the user named them.
func (g *Grid) inUserOrder(t answer.ValueTable) answer.ValueTable {
	if len(t.Sides) < 3 {
		return t
	}
	order := make([]int, len(t.Sides))
	compare := difference.SideOrder(g.Workload.Workload, g.NamedBy)
	for side := range order {
		order[side] = side
	}
	slices.SortStableFunc(order[1:], func(x, y int) int {
		return compare(g.Sides.Sides[x].Members()[0], g.Sides.Sides[y].Members()[0])
	})
	t.Sides = permuted(t.Sides, order)
	for i, row := range t.Rows {
		t.Rows[i].Cells = permuted(row.Cells, order)
	}
	return t
}

func permuted[T any](all []T, order []int) (sorted []T) {
	for _, i := range order {
		sorted = append(sorted, all[i])
	}
	return sorted
}

// SideKeys returns the display names of the keys that define the sides.
func SideKeys(d *difference.Differences) string {
	return strings.Join(moreslices.Map(d.By, selection.Short), ", ")
}
