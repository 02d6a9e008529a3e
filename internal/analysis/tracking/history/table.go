package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ResultTable answers "what changed?" for the experiments that asked one question.
type ResultTable struct {
	Workload string // name@version
	Settings string // tell it from the workload's other tables
	// Headline is the first of the Sentences without its full stop. Each change has one.
	Headline  string
	Sentences []string
	// SincePrevious ends the answer of the newest experiment.
	SincePrevious string
	Notes         []string
	Limits        []string // the notes that views print
	Unlike        string   // a sentence, if the candidates of sizings are not like for like
	List          *List    // the changes of its series; nil for sizings

	Metric     metric.Metric
	MetricName string
	Setup      Setup       // the main one
	Operations []Operation // the first few of that setup
	Sides      []string    // in alphabetical order
	// Reference is the side whose lead over each of the others is followed. It is empty if there is no lead.
	Reference string
	Rows      []Row // in time order

	// Describe sets these, by the ID of a run.
	rowOf    map[int64]int
	seriesOf map[int64]*Series

	lastTested int // the newest row that was tested for a change, or 0
}

// Row is the result of one experiment, and what was different from the one before it.
type Row struct {
	*Measurement
	Changed []Recorded
	// Joined holds the sides that no earlier row has.
	Joined []Subject
}

// TablesOf lines up results. Those with the same workload, metric and settings form a table if they
// measured a side in the same setup. The table with the newest result comes first, and the order of the
// results does not matter.
func TablesOf(results []*Measurement) (tables []*ResultTable) {
	results = slices.SortedFunc(slices.Values(results), olderFirst)
	for _, group := range groupsOf(results) {
		if len(group) < 2 {
			continue
		}
		for _, r := range results {
			if r.isEmpty() && r.Workload == group[0].Workload && olderFirst(r, group[0]) > 0 {
				group = append(group, r)
			}
		}
		slices.SortFunc(group, olderFirst)
		tables = append(tables, newTable(group))
	}
	slices.SortStableFunc(tables, func(a, b *ResultTable) int { return olderFirst(b.Newest().Measurement, a.Newest().Measurement) })
	nameSettings(tables)
	return tables
}

func olderFirst(a, b *Measurement) int {
	return cmp.Or(a.Started.Compare(b.Started), cmp.Compare(a.Experiment, b.Experiment), cmp.Compare(b.Workload, a.Workload))
}

// groupsOf returns the results that belong together, each group in time order.
func groupsOf(results []*Measurement) (groups [][]*Measurement) {
	type subject struct {
		question, side string
		setup          Setup
	}
	groupOf := map[subject]int{}
	for _, r := range results {
		question := cmp.Or(r.Question, fmt.Sprint(r.Workload, r.Metric.Name, r.Settings))
		var own []subject
		for _, c := range r.Candidates {
			own = append(own, subject{question: question, side: c.Side})
		}
		for _, c := range r.Cases {
			for _, v := range c.Values {
				own = append(own, subject{question, v.Side, c.Setup})
			}
		}
		at := len(groups)
		for _, s := range own {
			earlier, seen := groupOf[s]
			if seen && (at == len(groups) || len(groups[earlier]) > len(groups[at])) {
				at = earlier
			}
		}
		if at == len(groups) {
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], r)
		for _, s := range own {
			groupOf[s] = at
		}
	}
	return groups
}

// nameSettings names the settings in which the tables of one workload differ.
func nameSettings(tables []*ResultTable) {
	for _, t := range tables {
		own := t.Rows[0].Settings
		var keys, values []string
		for _, key := range slices.Sorted(maps.Keys(own)) {
			differs := func(other *ResultTable) bool {
				return other.Workload == t.Workload && other.Rows[0].Settings[key] != own[key]
			}
			if slices.ContainsFunc(tables, differs) {
				keys = append(keys, key)
				values = append(values, own[key])
			}
		}
		t.Settings = selection.Name(keys, values)
	}
}

func newTable(results []*Measurement) *ResultTable {
	first := results[0]
	t := &ResultTable{Workload: first.Workload, Metric: first.Metric, MetricName: first.Metric.Name}
	for _, r := range results {
		t.Rows = append(t.Rows, Row{Measurement: r})
	}
	if !t.OfSizings() {
		t.chooseSetup()
		t.chooseOperations()
	}
	t.findSides()
	t.findChanges()
	if t.OfSizings() {
		t.describeSizings()
		return t
	}
	t.chooseReference()
	t.addNotes()
	return t
}

// OfSizings reports whether the rows have candidates instead of cases.
func (t *ResultTable) OfSizings() bool { return len(t.Rows[0].Candidates) > 0 }

// Tested reports whether enough results were valid and precise to look for a change.
func (t *ResultTable) Tested() bool { return t.OfSizings() || t.lastTested > 0 }

// Changed reports whether the list has a change of the table's series.
func (t *ResultTable) Changed() bool { return t.List != nil && len(t.List.Entries) > 0 }

// Newest returns the last row.
func (t *ResultTable) Newest() Row { return t.Rows[len(t.Rows)-1] }

// Title names the workload and the settings.
func (t *ResultTable) Title() string { return format.JoinNames(t.Workload, t.Settings) }

// Rivals returns the sides with which the reference is compared.
func (t *ResultTable) Rivals() []string {
	return moreslices.Filter(t.Sides, func(side string) bool { return t.Reference != "" && side != t.Reference })
}

// Setups returns the setups of all rows, those of the newest row first.
func (t *ResultTable) Setups() (all []Setup) {
	for _, row := range slices.Backward(t.Rows) {
		for _, c := range row.Cases {
			if !slices.Contains(all, c.Setup) {
				all = append(all, c.Setup)
			}
		}
	}
	return all
}

// chooseSetup applies the rule for an experiment's main setup to those that most experiments have. It
// prefers those of the newest complete experiment.
func (t *ResultTable) chooseSetup() {
	measured := map[Setup]int{}
	compared := map[Setup]int{}
	repeated := map[Setup]bool{}
	setups := t.Setups()
	for _, row := range t.Rows {
		for _, c := range row.Cases {
			repeated[c.Setup] = repeated[c.Setup] || !c.Once
		}
		for _, s := range setups {
			if slices.ContainsFunc(row.Cases, func(c Case) bool { return c.Setup == s }) {
				measured[s]++
			}
			if slices.ContainsFunc(row.Cases, func(c Case) bool { return c.Setup == s && len(c.Leads) > 0 }) {
				compared[s]++
			}
		}
	}
	counts := measured
	if slices.ContainsFunc(setups, func(s Setup) bool { return compared[s] > 1 }) {
		counts = compared
	}
	highestCount := slices.Max(slices.Collect(maps.Values(counts)))
	setups = slices.DeleteFunc(setups, func(s Setup) bool { return 2*counts[s] <= highestCount })
	for _, row := range slices.Backward(t.Rows) {
		if row.Incomplete {
			continue
		}
		current := moreslices.Filter(setups, func(s Setup) bool { return len(row.subjects(s)) > 0 })
		if len(current) > 0 {
			setups = current
		}
		break
	}
	size := func(s Setup) design.Size { return design.Size{Nodes: s.Nodes, Threads: s.Threads, Once: !repeated[s]} }
	t.Setup = slices.MinFunc(setups, func(a, b Setup) int { return design.MainFirst(size(a), size(b)) })
}

// chooseOperations takes the names from the rows that compare the most, as these know writes from reads.
func (t *ResultTable) chooseOperations() {
	const maxOperations = 3
	rows := slices.Clone(t.Rows)
	slices.SortStableFunc(rows, func(a, b Row) int { return len(b.Cases) - len(a.Cases) })
	for _, row := range rows {
		for _, c := range row.Cases {
			if c.Setup == t.Setup && len(t.Operations) < maxOperations && !slices.ContainsFunc(t.Operations, c.Is) {
				t.Operations = append(t.Operations, c.Operation)
			}
		}
	}
}

// chooseReference takes the side that has a lead or a deficit in the most rows. Of several, it takes the
// one that was ahead first.
func (t *ResultTable) chooseReference() {
	counts := map[string]int{}
	var order []string
	for _, row := range t.Rows {
		wins := map[string]int{}
		for _, l := range row.Case(t.Setup, t.Operations[0]).Leads {
			wins[l.Ahead]++
			wins[l.Behind]--
		}
		for _, side := range slices.SortedFunc(maps.Keys(wins), func(a, b string) int { return cmp.Or(wins[b]-wins[a], strings.Compare(a, b)) }) {
			counts[side]++
			order = append(order, side)
		}
	}
	if len(order) > 0 {
		t.Reference = slices.MaxFunc(order, func(a, b string) int { return counts[a] - counts[b] })
	}
}

// String returns a phrase such as "on 3 nodes with 64 threads".
func (s Setup) String() string {
	var size finding.Position
	size[finding.Nodes] = format.If(s.Nodes > 0, strconv.Itoa(s.Nodes))
	size[finding.Threads] = format.If(s.Threads > 0, strconv.Itoa(s.Threads))
	return format.JoinNames(size.String(), format.If(s.Settings != "", "with "+s.Settings))
}

// ShortDate is like [ResultTable.Date], without a year that all rows share.
func (t *ResultTable) ShortDate(row int) string {
	year := format.LocalTime(t.Rows[0].Started).Year()
	if year != format.LocalTime(t.Newest().Started).Year() {
		return t.Date(row)
	}
	return strings.Replace(t.Date(row), " "+strconv.Itoa(year), "", 1)
}

// Date formats the start of a row in local time. It has the time of day only if two rows share a day.
func (t *ResultTable) Date(row int) string {
	layout := format.DayLayout
	for i := 1; i < len(t.Rows); i++ {
		if format.LocalTime(t.Rows[i].Started).Format(time.DateOnly) == format.LocalTime(t.Rows[i-1].Started).Format(time.DateOnly) {
			layout = format.DayLayout + " 15:04"
		}
	}
	return format.LocalTime(t.Rows[row].Started).Format(layout)
}

// AllRows returns the index of each row.
func (t *ResultTable) AllRows() []int {
	rows := make([]int, len(t.Rows))
	for i := range rows {
		rows[i] = i
	}
	return rows
}
