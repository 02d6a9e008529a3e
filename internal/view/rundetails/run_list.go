package rundetails

import (
	"bufio"
	"cmp"
	"io"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// RunsTable returns the run list, with a column for each dimension, parameter, option and label that varies.
func RunsTable(lines []record.Line) tables.Table {
	t, fill := runList(slices.Values(lines))
	for _, l := range lines {
		t.Rows = append(t.Rows, fill(nil, l))
	}
	return t
}

// WriteRuns prints the table that [RunsTable] returns, without holding its rows in memory. It reads the
// sequence several times.
func WriteRuns(w io.Writer, lines iter.Seq[record.Line]) error {
	list, fill := runList(lines)
	t := list.WithIntervalsJoined(true)
	widths := t.Widths(nil)
	var row []string
	highest := 0.0
	var maxOps int64
	for l := range lines {
		// Skip the formatting of cells that cannot widen their column. All dates are equally wide,
		// a p99 is narrower than its heading, and a whole number is no wider than a higher one.
		l.StartedAt, l.WorstP99 = time.Time{}, 0
		if l.Throughput >= 100 && l.Throughput <= highest {
			l.Throughput = 0
		}
		highest = max(highest, l.Throughput)
		if l.Ops <= maxOps {
			l.Ops = 0
		}
		maxOps = max(maxOps, l.Ops)
		row = fill(row[:0], l)
		document.Widen(widths, row)
	}
	out := bufio.NewWriterSize(w, 64<<10)
	t.WriteHeader(out, widths)
	for l := range lines {
		row = fill(row[:0], l)
		t.WriteRow(out, row, widths)
	}
	return out.Flush()
}

// runList returns the run list without rows, and a function that appends a run's cells to a row.
func runList(lines iter.Seq[record.Line]) (tables.Table, func(row []string, l record.Line) []string) {
	t := tables.Table{Columns: []tables.Column{
		{Name: "run", Right: true},
		{Name: "experiment", Right: true},
		{Name: "started"},
		{Name: "state"},
		{Name: "store"},
		{Name: "nodes", Right: true},
		{Name: "threads", Right: true},
		{Name: "workload"},
		{Name: "ops/s", Right: true},
		{Name: "worst p99", Right: true},
		{Name: "ops", Right: true},
		{Name: "failed", Right: true},
		{Name: "verified"},
		{Name: "warnings", Right: true},
	}}
	imported := false
	dimensions := dimensionColumns{seen: map[uintptr]bool{}}
	for l := range lines {
		imported = imported || l.Origin != ""
		dimensions.add(l.Dimensions)
	}
	if imported {
		t.Columns = append(t.Columns, tables.Column{Name: "origin"})
	}
	settings := dimensions.before(varying(lines))
	for _, s := range settings {
		t.Columns = append(t.Columns, tables.Column{Name: s.name})
	}
	previous, ref, experiment := record.Line{}, "@0", "0" // consecutive runs mostly share these cells
	start, started := time.Time{}, format.LocalTime(time.Time{}).Format(time.DateTime)
	return t, func(row []string, l record.Line) []string {
		if !l.StartedAt.Equal(start) {
			start = l.StartedAt
			started = format.LocalTime(l.StartedAt).Format(time.DateTime)
		}
		if l.Workload != previous.Workload || l.WorkloadVersion != previous.WorkloadVersion || l.Experiment != previous.Experiment {
			previous = l
			ref = l.Workload + "@" + strconv.Itoa(l.WorkloadVersion)
			experiment = format.Integer(l.Experiment)
		}
		ops, failed := known(l.Ops, l.Origin), format.Integer(l.Errors)
		if l.Uncounted {
			ops, failed = "–", "–"
		}
		row = append(row, format.Integer(l.ID), experiment, started, stateCell(l),
			l.Store, known(l.Nodes, l.Origin), known(l.Threads, l.Origin), ref,
			throughputCell(l), latencyCell(l.WorstP99), ops, failed, verificationCell(l.Verified), format.Integer(l.Warnings))
		if imported {
			row = append(row, cmp.Or(string(l.Origin), "measured"))
		}
		for _, s := range settings {
			row = append(row, s.of(l)[s.key])
		}
		return row
	}
}

func stateCell(l record.Line) string {
	if l.State == record.Complete && l.Invalid {
		return string(record.SeverityInvalid)
	}
	return string(l.State)
}

func verificationCell(r record.Result) string {
	if r == record.Held {
		return "passed"
	}
	return cmp.Or(string(r), "–")
}

func throughputCell(l record.Line) string {
	switch {
	case l.Throughput > 0:
		return format.Number(l.Throughput)
	case l.State == record.Complete && l.Ops == 0 && l.Errors > 0:
		return "0" // every operation failed
	}
	return "–"
}

func latencyCell(d time.Duration) string {
	if d <= 0 {
		return "–"
	}
	return format.Duration(d)
}

// settingColumn is a column for a named setting. The cell for a run is `of(line)[key]`.
type settingColumn struct {
	name, key string
	of        func(record.Line) map[string]string
}

// dimensionColumns finds the dimensions in which runs differ.
type dimensionColumns struct {
	seen   map[uintptr]bool // runs with equal setups share a map
	setups []map[string]string
}

func (c *dimensionColumns) add(setup map[string]string) {
	if address := reflect.ValueOf(setup).Pointer(); !c.seen[address] {
		c.seen[address] = true
		c.setups = append(c.setups, setup)
	}
}

// before returns a column for each dimension that varies, followed by the other columns.
func (c *dimensionColumns) before(others []settingColumn) (all []settingColumn) {
	for _, d := range dimension.All {
		differs := func(setup map[string]string) bool {
			return cmp.Or(setup[d.Key], d.Default) != cmp.Or(c.setups[0][d.Key], d.Default) // an import may not say
		}
		if !slices.ContainsFunc(c.setups, differs) {
			continue
		}
		all = append(all, settingColumn{d.Key, d.Key, func(l record.Line) map[string]string { return l.Dimensions }})
		for i := range others {
			if others[i].name == d.Key { // such as the parameter `reads`
				others[i].name = selection.ParamPrefix + d.Key
			}
		}
	}
	return append(all, others...)
}

// varying returns the settings that vary: parameters within a workload, options within a store,
// and environment variables and labels across all runs.
func varying(lines iter.Seq[record.Line]) []settingColumn {
	var all []settingColumn
	for _, kind := range []struct {
		prefix string
		of     func(record.Line) map[string]string
		within func(record.Line) string
	}{
		{"", func(l record.Line) map[string]string { return l.Params }, func(l record.Line) string { return l.Workload }},
		{"option.", func(l record.Line) map[string]string { return l.Options }, func(l record.Line) string { return l.Store }},
		{"env.", func(l record.Line) map[string]string { return l.Env }, func(record.Line) string { return "" }},
		{"label.", func(l record.Line) map[string]string { return l.Labels }, func(record.Line) string { return "" }},
	} {
		firsts, differs := map[string]map[string]string{}, map[string]bool{}
		for l := range lines {
			own, within := kind.of(l), kind.within(l)
			first, seen := firsts[within]
			if !seen {
				firsts[within] = own
				continue
			}
			if len(own)+len(first) == 0 || reflect.ValueOf(own).Pointer() == reflect.ValueOf(first).Pointer() { // runs with equal settings share a map
				continue
			}
			for _, some := range []map[string]string{own, first} {
				for key := range some {
					if own[key] != first[key] {
						differs[key] = true
					}
				}
			}
		}
		for _, key := range slices.Sorted(maps.Keys(differs)) {
			all = append(all, settingColumn{kind.prefix + key, key, kind.of})
		}
	}
	return all
}
