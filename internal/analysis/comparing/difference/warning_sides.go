package difference

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// oneSided removes the series that exist on only one side, and warns of them. If the sides
// have no series in common, nothing is removed.
func (d *Differences) oneSided() []comparison.Caveat {
	place := func(row *Cells) string {
		if name := selection.Name(d.Keys, row.Values); name != "" || len(d.Keys) == 0 {
			return name
		}
		return "no " + selection.Short(d.Keys[0]) // for example, a store that does not have this option
	}
	compared := map[string]bool{}
	for _, c := range d.Compared() {
		compared[place(c.Row)] = true
	}
	var alone []string
	seen := map[string]bool{}
	for i := range d.Tables {
		rows := moreslices.Filter(d.Tables[i].Rows, func(row *Cells) bool {
			if name := place(row); !compared[name] && !seen[name] {
				alone, seen[name] = append(alone, name), true
			}
			return compared[place(row)]
		})
		if len(compared) == 0 {
			continue
		}
		for _, row := range d.Tables[i].Rows {
			if !compared[place(row)] && len(slices.Concat(row.Groups(d.Tables[i].RunMetric)...)) > 1 {
				d.Tables[i].FurtherRows = append(d.Tables[i].FurtherRows, row)
			}
		}
		d.Tables[i].Rows = rows
	}
	if len(d.Keys) == 0 || len(alone) == 0 {
		return nil
	}
	return comparison.NewCaveat(warning.OneSided.New(warning.String("series", format.JoinFew(alone, "; "))))
}

// warnOfSides names the baseline and the sides that have an affected cell, if there are any.
func (d *Differences) warnOfSides(kind *warning.Kind, isAffected func(Compared) bool) []comparison.Caveat {
	var names []string
	for _, c := range d.Compared() {
		if isAffected(c) && !slices.Contains(names, d.Label(c.Side)) {
			names = append(names, d.Label(c.Side))
		}
	}
	if len(names) == 0 {
		return nil
	}
	w := kind.New(warning.String("baseline", d.Label(0)), warning.String("sides", format.JoinFew(names, ", ")))
	return comparison.NewCaveat(w, comparison.Everything)
}

// warnPartlyMissing warns of metrics that are missing from some of a side's runs, and removes rows in
// which no side has a value.
func (d *Differences) warnPartlyMissing() []comparison.Caveat {
	var of []string
	seen := map[string]bool{}
	for i := range d.Tables {
		t := &d.Tables[i]
		t.Rows = slices.DeleteFunc(t.Rows, func(row *Cells) bool {
			if name := t.Name + " of " + row.Name; row.partly && !seen[name] {
				of, seen[name] = append(of, name), true
			}
			return !slices.ContainsFunc(row.Cells, func(c Cell) bool { return c.Estimate.N > 0 })
		})
	}
	d.Tables = slices.DeleteFunc(d.Tables, func(t Table) bool { return len(t.Rows) == 0 })
	if len(of) == 0 {
		return nil
	}
	return comparison.NewCaveat(warning.PartialMetric.New(warning.String("metrics", format.JoinFew(of, ", "))))
}

// warnConfounders warns of confounders: keys that differ between the sides, other than those being
// compared.
func warnConfounders(names storename.Names, sides []*Side, keys, asked []string) []comparison.Caveat {
	var warnings []comparison.Caveat
	byFault := slices.Contains(asked, selection.Fault)
	baseline, baselineValues := comparison.OnePerConfiguration(sides[0].RunList), map[string][]string{}
	grouped := func(s *Side) bool { return slices.ContainsFunc(s.RunList, (*comparison.ComparedRun).Grouped) }
	for _, other := range sides[1:] {
		own := comparison.OnePerConfiguration(other.RunList)
		pair := slices.Concat(baseline, own)
		stores, workloads := selection.Varies(pair, "store"), selection.Varies(pair, "workload")
		var of []string
		for _, name := range selection.KeysOf(pair) {
			key, _ := selection.Lookup(name)
			if !runchoice.IsSetting(name) || slices.Contains(keys, name) || slices.Contains(asked, name) {
				continue
			}
			if baselineValues[name] == nil {
				baselineValues[name] = selection.ValuesOf(baseline, name)
			}
			a, b := baselineValues[name], selection.ValuesOf(own, name)
			unset := slices.Contains(a, "") || slices.Contains(b, "")
			describesStore := name == "store" || name == "endpoints" || key.Role == selection.Property
			switch {
			case slices.Equal(a, b):
				continue
			case stores && (describesStore || unset):
				continue // expected to differ between stores
			case workloads && strings.HasPrefix(name, selection.ParamPrefix) && unset:
				continue // expected to differ between workloads
			case workloads && name == "workload-version":
				continue // each workload numbers its own versions
			case name == "threads" && (grouped(sides[0]) || grouped(other)):
				continue // follows from the parameters that size the client groups
			case byFault && (name == "workload" || name == selection.ParamPrefix+workload.ParamFaults):
				continue // these define the fault being compared
			case name == "durability" || name == "promised" || name == SetupKey:
				continue // guarantees have their own warning, and a setup's name has no effect
			}
			of = append(of, fmt.Sprintf("%s (%s and %s)", name, listed(a, unset), listed(b, unset)))
		}
		if len(of) > 0 {
			w := warning.Confounded.New(
				sides[0].as("baseline", names),
				other.as("side", names),
				warning.String("differences", strings.Join(of, ", ")),
			)
			warnings = append(warnings, comparison.NewCaveat(w, comparison.Everything)...)
		}
	}
	return warnings
}

// listed formats a side's values for a key.
func listed(values []string, quoted bool) string {
	return strings.Join(ValueNames(values, quoted), ", ")
}

// warnNotInterleaved warns of sides that were not measured in the same blocks.
func warnNotInterleaved(names storename.Names, sides []*Side) []comparison.Caveat {
	var warnings []comparison.Caveat
	for _, other := range sides[1:] {
		if other.Blocks == 0 {
			w := warning.NotInterleaved.New(sides[0].as("baseline", names), other.as("side", names))
			warnings = append(warnings, comparison.NewCaveat(w, comparison.Everything)...)
		}
	}
	return warnings
}

// versionsToPin suggests which workload version to run if the baseline and the second side used
// different versions.
func versionsToPin(c *comparison.Comparison, side func(run int64) int) (hints []record.Warning) {
	has := func(w *comparison.Workload, of int) bool {
		return slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return side(r.ID) == of })
	}
	for _, old := range c.Workloads {
		other := slices.IndexFunc(c.Workloads, func(w *comparison.Workload) bool {
			return w.Name == old.Name && w.Version != old.Version && !has(w, 0)
		})
		if other >= 0 && !has(old, 1) {
			hints = append(hints, warning.WorkloadVersion.New(
				warning.String("workload", old.Name), warning.ID("baseline", old.Version), warning.ID("version", c.Workloads[other].Version)))
		}
	}
	return hints
}

// as returns the side's name as a value of a warning.
func (s *Side) as(value string, names storename.Names) warning.Value {
	for _, r := range storename.SidesOf(s.RunList).Renames {
		if r.Value == s.Name && s.RunList[0].Value(r.Key) == r.Value {
			return warning.String(value, r.Name)
		}
	}
	return warning.String(value, s.Name).As(s.spell(names, s.Name))
}

// RestoreSeverities brings the warnings up to date after [comparison.Comparison.RestoreSeverities] has changed some.
func (d *Differences) RestoreSeverities() {
	d.Caveats = comparison.WithRunCaveats(d.Caveats, comparison.RunCaveats(d.Workload.Runs, d.Workload))
}
