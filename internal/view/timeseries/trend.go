package timeseries

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file chooses and groups the lines of a history for a chart. It neither finds nor words a change.

// Trends is the lines of one workload that a chart shows.
type Trends struct {
	Groups    []Group        // the most important first
	Doubtful  map[int64]bool // by ID, the runs of incomplete results; each line knows its invalid ones
	Failures  string         // the failed requests of the newest experiment, as a clause
	Valueless []string       // names the lines that belong to a group, but have no value
	Lone      int            // counts the lines that are omitted because they have a single result
	// OtherSetups counts the setups that changed, but that [Filter.OneSetup] omits.
	OtherSetups int

	history *history.History
	entries []history.Entry
}

// Filter chooses lines. Its zero value keeps the primary metric, and the other metrics that lead a change.
type Filter struct {
	Metrics  []string
	Over     string // the key on the x axis, which does not separate lines
	Change   int    // keep the lines of the change with this number
	Changed  bool   // keep the lines that changed, if there are any
	OneSetup bool   // keep the setup of the first change, or else the main one
}

// Line is one metric of one operation of a series.
type Line struct {
	*historygate.MeasuredLine
	Identity
	Listed []*history.Shift // in time order
	Ratios []float64        // by point, if the line shows the ratios to its baseline

	results int // the points that have a value
}

// TrendsOf returns the trends of those series of a history that have runs of the workload w.
func TrendsOf(w *comparison.Workload, h *historygate.History, f Filter) *Trends {
	t := &Trends{Doubtful: map[int64]bool{}, history: &h.History}
	selected := make(map[int64]bool, len(w.Runs))
	for _, r := range w.Runs {
		selected[r.ID] = true
	}
	t.addDoubts(h.OverTime.ByFirstChange(), selected)
	var lines Group
	identities := identify(h, w.Name, f.Over)
	for _, s := range h.Series {
		if !slices.ContainsFunc(s.Points, func(p history.Point) bool { return selected[p.Runs[0].ID] }) {
			continue
		}
		for _, line := range h.LinesOf(s) {
			lines = append(lines, linesOf(line, identities[s])...)
		}
	}
	t.choose(w, lines, f)
	return t
}

func (t *Trends) addDoubts(tables []*history.ResultTable, selected map[int64]bool) {
	for _, table := range tables {
		if slices.ContainsFunc(table.Newest().Runs, func(id int64) bool { return selected[id] }) {
			t.Failures = cmp.Or(t.Failures, table.Newest().Failures)
		}
		for _, row := range table.Rows {
			for _, id := range row.Runs {
				t.Doubtful[id] = row.Incomplete
			}
		}
	}
}

// linesOf returns the measured line. If its ratios to a baseline were searched, these come first and have the shifts.
func linesOf(measured *historygate.MeasuredLine, id Identity) []*Line {
	line := Line{MeasuredLine: measured, Identity: id, results: len(known(measured.Averages))}
	searched := line
	searched.Listed = moreslices.Filter(measured.Shifts, func(s *history.Shift) bool { return s.Change != nil })
	if !measured.Relative {
		return []*Line{&searched}
	}
	for _, value := range measured.Values {
		searched.Ratios = append(searched.Ratios, value/measured.Scale)
	}
	return []*Line{&searched, &line}
}

func known(values []float64) []float64 {
	return moreslices.Filter(values, func(value float64) bool { return !math.IsNaN(value) })
}

// List returns the history's list, as far as it concerns some lines.
func (t *Trends) List(g Group) *history.List {
	shown := map[*history.Line]bool{}
	for _, line := range g {
		if line.Ratios != nil || !line.Relative && !line.Fixed {
			shown[line.Line] = true
		}
	}
	return t.history.List(func(l *history.Line) bool { return shown[l] })
}

// Claims returns the changes that some lines show, in the order of the list. A change keeps the words of the whole
// list if its stated size is among the lines.
func (t *Trends) Claims(g Group) (claims []history.Claim) {
	own := t.List(g).Entries
	for _, e := range t.entries {
		stated := moreslices.Filter(e.Claims, func(c history.Claim) bool { return g.LineOf(c.Typical) != nil })
		i := slices.IndexFunc(own, func(other history.Entry) bool { return other.Change == e.Change })
		if len(stated) == 0 && i >= 0 {
			for _, c := range own[i].Claims { // its count of setups would omit those of other groups
				stated = append(stated, c.WithoutScope())
			}
		}
		claims = append(claims, stated...)
	}
	return claims
}

// HasHistory reports whether any line's series has a second result.
func (g Group) HasHistory() bool {
	return slices.ContainsFunc(g, func(l *Line) bool { return len(l.Series.Points) > 1 })
}
