package runcmd

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const (
	maxCombinationRows = 24 // a larger plan is shown as the values of each setting
	maxListedValues    = 12
)

// planColumn is a column of the plan table.
type planColumn struct {
	tables.Column
	always bool // if false, the column is shown only when its values differ
	cell   func(experiment.PlannedRun) string
}

// perRunColumns names the columns in which the repeats of a combination differ.
var perRunColumns = []string{"run", "repeat", "seed"}

var planColumns = slices.Concat([]planColumn{
	{tables.Column{Name: "run", Right: true}, true, func(r experiment.PlannedRun) string { return fmt.Sprint(r.Position + 1) }},
	{tables.Column{Name: "repeat", Right: true}, true, func(r experiment.PlannedRun) string { return fmt.Sprint(r.Repeat + 1) }},
	{tables.Column{Name: "workload"}, false, func(r experiment.PlannedRun) string { return r.Workload }},
	{tables.Column{Name: "store"}, true, func(r experiment.PlannedRun) string { return r.Store }},
	{tables.Column{Name: "setup"}, false, func(r experiment.PlannedRun) string { return r.Setup }},
	{tables.Column{Name: "nodes", Right: true}, true, func(r experiment.PlannedRun) string { return fmt.Sprint(r.Nodes) }},
}, dimensionColumns(), []planColumn{
	{tables.Column{Name: "options"}, false, func(r experiment.PlannedRun) string { return format.Pairs(r.Options) }},
	{tables.Column{Name: "libraries"}, false, func(r experiment.PlannedRun) string { return strings.Join(r.Libraries, ",") }},
	{tables.Column{Name: "env"}, false, func(r experiment.PlannedRun) string { return format.Pairs(r.Env) }},
	{tables.Column{Name: "endpoints"}, false, func(r experiment.PlannedRun) string { return strings.Join(r.Endpoints, " ") }},
	{tables.Column{Name: "threads", Right: true}, true, func(r experiment.PlannedRun) string { return fmt.Sprint(r.Threads) }},
	{tables.Column{Name: "seed", Right: true}, true, func(r experiment.PlannedRun) string { return fmt.Sprint(r.Seed) }},
	{tables.Column{Name: "parameters"}, true, func(r experiment.PlannedRun) string { return format.Pairs(declaredParams(r)) }},
})

func dimensionColumns() (columns []planColumn) {
	for _, d := range dimension.All {
		columns = append(columns, planColumn{
			Name: strings.ReplaceAll(d.Key, "-", " "), Right: d.Numeric,
			cell: func(r experiment.PlannedRun) string { return strings.Join(runDimensions.List(&r, d), " ") },
		})
	}
	return columns
}

func (c planColumn) shown(runs []experiment.PlannedRun) bool {
	d := dimension.Find(c.Name)
	if d != nil && d.Preset || c.Name == "libraries" { // these are shown even if all runs have the same
		return slices.ContainsFunc(runs, func(r experiment.PlannedRun) bool { return c.cell(r) != "" })
	}
	return c.always || slices.ContainsFunc(runs, func(r experiment.PlannedRun) bool { return c.cell(r) != c.cell(runs[0]) })
}

// planTable returns a row for each run.
func planTable(runs []experiment.PlannedRun) tables.Table {
	t := tables.Table{Rows: make([][]string, len(runs))}
	for _, column := range planColumns {
		if !column.shown(runs) {
			continue
		}
		t.Columns = append(t.Columns, column.Column)
		for i, run := range runs {
			t.Rows[i] = append(t.Rows[i], column.cell(run))
		}
	}
	return t
}

// combination is a row of the plan's summary.
type combination struct {
	cells []string
	runs  int
	takes experiment.RunEstimate
}

// combinationsOf returns the columns that describe a combination of settings, and the runs'
// combinations in ascending order.
func combinationsOf(runs []experiment.PlannedRun, estimates []experiment.RunEstimate) (columns []tables.Column, all []combination) {
	t := planTable(runs)
	var kept []int
	var names []string
	for i, column := range t.Columns {
		if !slices.Contains(perRunColumns, column.Name) {
			kept = append(kept, i)
			names = append(names, column.Name)
			columns = append(columns, column)
		}
	}
	at := map[string]int{}
	for i, row := range t.Rows {
		cells := make([]string, len(kept))
		for k, column := range kept {
			cells[k] = row[column]
		}
		id := fmt.Sprintf("%q", cells)
		if _, known := at[id]; !known {
			at[id] = len(all)
			all = append(all, combination{cells: cells})
		}
		all[at[id]].runs++
		all[at[id]].takes = all[at[id]].takes.Add(estimates[i])
	}
	slices.SortFunc(all, func(a, b combination) int { return selection.Order(names, a.cells, b.cells) })
	return columns, all
}

// printCombinations prints a row for each combination of settings or, if there are too many, a
// line for each setting.
func printCombinations(w io.Writer, runs []experiment.PlannedRun, estimates []experiment.RunEstimate) error {
	columns, all := combinationsOf(runs, estimates)
	if len(all) > maxCombinationRows {
		fmt.Fprintf(w, "%s of:\n", format.Count(len(all), "combination"))
		printSettings(w, runs)
		return nil
	}
	t := tables.Table{Columns: append(columns, tables.Column{Name: "runs", Right: true}, tables.Column{Name: "time", Right: true})}
	for _, c := range all {
		takes := "unknown"
		if c.takes.Known() {
			takes = roughly(c.takes.Typical)
		}
		t.Rows = append(t.Rows, append(c.cells, strconv.Itoa(c.runs), takes))
	}
	return t.Write(w)
}

// printSettings prints the values that each setting takes in the runs.
func printSettings(w io.Writer, runs []experiment.PlannedRun) {
	var names []string
	values := map[string]map[string]bool{}
	add := func(name, value string) {
		if values[name] == nil {
			names = append(names, name)
			values[name] = map[string]bool{}
		}
		values[name][value] = true
	}
	addPairs := func(prefix string, pairs map[string]string) {
		for name, value := range pairs {
			add(prefix+name, value)
		}
	}
	for _, column := range planColumns {
		if slices.Contains(perRunColumns, column.Name) || !column.shown(runs) {
			continue
		}
		first := len(names)
		for _, run := range runs {
			switch column.Name {
			case "options":
				addPairs("option "+run.Store+".", run.Options)
			case "env":
				addPairs("env ", run.Env)
			case "parameters":
				addPairs("param ", declaredParams(run))
			default:
				if cell := column.cell(run); cell != "" {
					add(column.Name, cell)
				}
			}
		}
		slices.Sort(names[first:])
	}
	width := 0
	for _, name := range names {
		width = max(width, len(name))
	}
	for _, name := range names {
		list := slices.SortedFunc(maps.Keys(values[name]), func(a, b string) int { return selection.Order([]string{name}, []string{a}, []string{b}) })
		if n := len(list); n > maxListedValues {
			list = append(list[:maxListedValues-2], "…", fmt.Sprintf("%s (%s)", list[n-1], format.Count(n, "value")))
		}
		fmt.Fprintf(w, "  %-*s  %s\n", width, name, strings.Join(list, ", "))
	}
}

// roughly formats an estimated duration with no more precision than it has.
func roughly(d time.Duration) string {
	switch {
	case d > 0 && d < 100*time.Second:
		return fmt.Sprintf("%.0f s", max(d, time.Second).Round(time.Second).Seconds())
	case d <= 0:
		return "0 s"
	case d < 3*time.Minute && d.Round(10*time.Second)%time.Minute != 0: // whole minutes could be off by a quarter
		return fmt.Sprintf("%.0f s", d.Round(10*time.Second).Seconds())
	case d < 100*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return strings.TrimSuffix(strconv.FormatFloat(d.Hours(), 'f', 1, 64), ".0") + " h"
}

// declaredParams returns a run's parameters without those that the plan has derived.
func declaredParams(run experiment.PlannedRun) map[string]string {
	params := maps.Clone(run.Params)
	maps.DeleteFunc(params, func(name, _ string) bool { return !run.Definition.Takes(name) })
	return params
}
