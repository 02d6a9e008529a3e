package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
)

// oneSided leaves out what only one side has, as another archive has other setups, and
// says so. Where nothing is on two sides all stays.
func (d *Differences) oneSided() []string {
	place := func(row *Cells) string {
		if name := selection.Name(d.Keys, row.Values); name != "" || len(d.Keys) == 0 {
			return name
		}
		return "no " + selection.Short(d.Keys[0]) // as a store without an option that another has
	}
	compared := map[string]bool{}
	for _, c := range d.Compared() {
		compared[place(c.Row)] = true
	}
	var alone []string
	seen := map[string]bool{}
	for i := range d.Tables {
		rows := slices.DeleteFunc(slices.Clone(d.Tables[i].Rows), func(row *Cells) bool {
			if name := place(row); !compared[name] && !seen[name] {
				alone, seen[name] = append(alone, name), true
			}
			return !compared[place(row)]
		})
		if len(compared) > 0 {
			d.Tables[i].Rows = rows
		}
	}
	if len(d.Keys) == 0 || len(alone) == 0 {
		return nil
	}
	return []string{"not compared, as only one side has it: " + few(alone, "; ")}
}

// partly says which figures a side lacks because only some of its runs have them, and
// leaves out those that no side has.
func (d *Differences) partly() []string {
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
	return []string{"left empty where only some runs of a side have it, which may be the faster ones: " + few(of, ", ")}
}

// few lists names, of many the first ones.
func few(names []string, between string) string {
	const most = 6
	if more := len(names) - most; more > 1 {
		names = append(slices.Clone(names[:most]), fmt.Sprintf("and %s more", format.Integer(more)))
	}
	return strings.Join(names, between)
}

// besides warns of what differs between the sides beside what was asked for.
func besides(sides []*Side, keys, asked []string) []string {
	var warnings []string
	byFault := slices.Contains(asked, selection.Fault)
	for _, other := range sides[1:] {
		pair := slices.Concat(sides[0].runs, other.runs)
		stores, workloads := selection.Varies(pair, "store"), selection.Varies(pair, "workload")
		var of []string
		for _, name := range selection.KeysOf(pair) {
			key, _ := selection.Lookup(name)
			if key.Role == selection.Single || slices.Contains(keys, name) || slices.Contains(asked, name) {
				continue
			}
			a, b := selection.ValuesOf(sides[0].runs, name), selection.ValuesOf(other.runs, name)
			switch {
			case slices.Equal(a, b):
				continue
			case stores && (name == "store" || name == "plugin" || name == "endpoints" || key.Role == selection.Property || slices.Contains(slices.Concat(a, b), "")):
				continue // each store has its own, or lacks it
			case workloads && strings.HasPrefix(name, selection.ParamPrefix) && slices.Contains(slices.Concat(a, b), ""):
				continue // so has each workload
			case byFault && (name == "workload" || name == selection.ParamPrefix+workload.ParamFaults):
				continue // they say which fault it is
			case name == "durability" || name == "promised" || name == selection.LabelPrefix+selection.SetupLabel:
				continue // the guarantees are said elsewhere, and a setup's name says nothing
			}
			unset := slices.Contains(a, "") || slices.Contains(b, "")
			of = append(of, fmt.Sprintf("%s (%s and %s)", name, listed(a, unset), listed(b, unset)))
		}
		if len(of) > 0 {
			warnings = append(warnings, fmt.Sprintf("%s and %s differ in more than was asked: %s", sides[0].Name, other.Name, strings.Join(of, ", ")))
		}
	}
	return warnings
}

// listed writes the values that a side has of a key.
func listed(values []string, quoted bool) string {
	return strings.Join(named(values, quoted), ", ")
}

// apart warns of sides that were not measured in the same blocks.
func apart(sides []*Side) []string {
	var warnings []string
	for _, other := range sides[1:] {
		if other.Blocks == 0 {
			warnings = append(warnings, fmt.Sprintf("%s and %s have no repeat in common: what has changed on the machine between them is in the difference; run them in one experiment to keep it out",
				sides[0].Name, other.Name))
		}
	}
	return warnings
}

// costless names the sides of which it is not known what their servers used, and why.
func costless(sides []*Side) []string {
	unknown := map[string][]string{} // sides, by the reason
	for _, s := range sides {
		if why := s.costless(); why != "" {
			unknown[why] = append(unknown[why], s.Name)
		}
	}
	var warnings []string
	for _, why := range slices.Sorted(maps.Keys(unknown)) {
		warnings = append(warnings, fmt.Sprintf(why, strings.Join(unknown[why], " and ")))
	}
	return warnings
}

// costless says why it is not known what the servers of a side used, or nothing if it
// is.
func (s *Side) costless() string {
	has := func(known func(record.Cost) bool) bool {
		return slices.ContainsFunc(s.runs, func(r *Run) bool {
			return slices.ContainsFunc(slices.Collect(maps.Values(r.costs)), known)
		})
	}
	of := s.runs[0]
	switch {
	case has(func(c record.Cost) bool { return c.WrittenBytes != nil }):
		return ""
	case has(func(record.Cost) bool { return true }):
		return "what the servers of %s wrote to storage is not known: the system does not count it truly in the data folder"
	case of.Setup.External:
		return "what the servers of %s used is not known: they ran already, and benchctl did not watch them"
	case of.Guarantees.Connections == 0:
		return "what the servers of %s used is not known: they have no process of their own"
	}
	return "what the servers of %s used is not known: it is counted in whole seconds, and no measured phase lasted one"
}
