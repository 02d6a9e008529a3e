package comparison

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/warning"
)

// Scorecard compares stores or setups across workloads in one matrix. It has no overall
// score, because the weight of each row depends on the application.
type Scorecard struct {
	Columns    []ScorecardColumn `json:"columns"`
	Conditions string            `json:"conditions,omitempty"` // the settings that all results share
	Swept      bool              `json:"swept,omitempty"`      // some rows show one of several measured settings
	Rows       []ScorecardRow    `json:"rows"`
	// Caveats holds the warnings that invalidate cells. It also holds the warnings about
	// workloads in which no run can be compared.
	Caveats []Caveat `json:"caveats,omitempty"`
}

// ScorecardColumn is a store, or one of several setups of a store.
type ScorecardColumn struct {
	Name    string `json:"name"`
	Store   string `json:"store"`
	Version string `json:"version,omitempty"`
}

// ScorecardRow is one result or property of all columns.
type ScorecardRow struct {
	Group      string          `json:"group"`
	Name       string          `json:"name"`
	Workload   *Workload       `json:"-"` // nil if the row covers all workloads
	Ref        string          `json:"workload,omitempty"`
	Conditions string          `json:"conditions,omitempty"` // in addition to those of the scorecard
	Metric     string          `json:"metric,omitempty"`     // empty if the cells are not numbers
	Unit       Unit            `json:"unit,omitempty"`
	Better     string          `json:"better,omitempty"`
	Cells      []ScorecardCell `json:"cells"` // one per column
}

// The groups of rows, in the order in which they are shown.
const (
	scorePerformance  = "Performance"
	scoreFaults       = "Faults"
	scoreResources    = "Resource usage"
	scoreVerification = "Guarantees"
	scoreCapabilities = "Capabilities"
)

// ScorecardCell is one column's entry in a row.
type ScorecardCell struct {
	State    ScorecardState `json:"state"`
	Text     string         `json:"text"` // the value or the state, formatted
	Estimate stats.Estimate `json:"estimate,omitzero"`
	// Best is set if no comparable cell of the row is shown to be better. If several cells
	// are best, Tied is set too. If the tied cells are not shown to be equivalent,
	// Inconclusive is set as well.
	Best         bool `json:"best,omitempty"`
	Tied         bool `json:"tied,omitempty"`
	Inconclusive bool `json:"inconclusive,omitempty"`
	// Incomparable is UnequalGuarantees or DifferentTransports if the cell cannot be ranked
	// against the largest group of comparable cells in its row.
	Incomparable string  `json:"incomparable,omitempty"`
	Invalid      bool    `json:"invalid,omitempty"` // a warning says not to use the number
	Caution      string  `json:"caution,omitempty"` // the code of the first caution about this number in particular
	Runs         []int64 `json:"runs,omitempty"`    // the evidence; empty for declared properties
}

// ScorecardState says what is known about a cell.
type ScorecardState string

// The states of a cell.
const (
	ScorecardMeasured     ScorecardState = "measured"
	ScorecardDeclared     ScorecardState = "declared" // by the plugin
	ScorecardFailed       ScorecardState = "failed"   // the runs, their verification or the recovery failed
	ScorecardNotMeasured  ScorecardState = "not measured"
	ScorecardNotSupported ScorecardState = "not supported"
)

func scoreWithout(state ScorecardState) ScorecardCell {
	return ScorecardCell{State: state, Text: string(state)}
}

// Scorecard computes the scorecard. It returns nil unless there are several workloads and
// several stores or setups. The comparison should be read with [Sided], or else rows for
// latency and resource usage are missing. Call it after [Comparison.Summarize], whose
// rankings and margin it uses.
func (c *Comparison) Scorecard() *Scorecard {
	if len(c.Workloads) < 2 {
		return nil
	}
	b := newScoring(c)
	if len(b.card.Columns) < 2 {
		return nil
	}
	b.addResults()
	for _, runs := range c.failed {
		b.addFailed(runs)
	}
	b.addVerification()
	b.addGuarantees()
	b.addCapabilities()
	groups := []string{scorePerformance, scoreFaults, scoreResources, scoreVerification, scoreCapabilities}
	slices.SortStableFunc(b.card.Rows, func(x, y ScorecardRow) int { return slices.Index(groups, x.Group) - slices.Index(groups, y.Group) })
	for _, caveat := range c.Caveats {
		if slices.Contains(c.Absent, caveat.String()) {
			b.card.Caveats = append(b.card.Caveats, caveat)
		}
	}
	return b.card
}

// scoring builds a scorecard.
type scoring struct {
	ownReadMode func(*Run) bool // see hasOwnReadMode

	card     *Scorecard
	loads    []*scoredLoad
	keys     []string       // the keys that distinguish the columns
	values   [][]string     // of the keys, by column
	byValues map[string]int // the column of each valuesID
	column   map[*Run]int   // of every selected run; -1 if it belongs to none
	runs     [][]*Run       // the runs that count, by column; see countedRuns
	invalid  map[string]bool
}

// scoredLoad is a workload at the one setting that the scorecard shows.
type scoredLoad struct {
	*Workload
	summarized *Summary
	series     []*Series       // by column; nil where the setting was not measured
	shown      func(*Run) bool // reports whether a run has that setting
	size       string          // nodes and threads
	settings   []string        // the other settings worth naming
	attempts   [][]*Run        // the selected runs, by column
	violated   []bool          // by column: a selected run violated a guarantee
	caveats    []seriesCaveat  // Workload.Caveats, indexed
}

func newScoring(c *Comparison) *scoring {
	b := &scoring{card: &Scorecard{}, column: make(map[*Run]int, c.Selected), byValues: map[string]int{}, invalid: map[string]bool{}}
	runs := make([]*Run, 0, c.Selected)
	for _, l := range c.Workloads {
		runs = append(runs, l.selected...)
	}
	b.addColumns(runs, c.Workloads)
	for _, l := range c.Workloads {
		b.loads = append(b.loads, b.choose(l))
	}
	if !slices.ContainsFunc(b.loads, func(l *scoredLoad) bool { return l.size != b.loads[0].size }) {
		b.card.Conditions = b.loads[0].size
	}
	return b
}

// choose picks the setting at which a workload is shown. It considers the settings that
// are shared by the largest number of columns. Among these, it takes the middle value of
// each swept key, or the higher of two middle values. The choice never depends on the
// results.
func (b *scoring) choose(l *Workload) *scoredLoad {
	keys := b.settingKeys(l)
	columns := func(g selection.Group[*Run]) int {
		seen := map[int]bool{}
		for _, r := range g.Rows {
			seen[b.column[r]] = true
		}
		return len(seen)
	}
	settings, most := selection.GroupBy(onePerConfiguration(l.Runs), keys...), 0
	b.card.Swept = b.card.Swept || len(settings) > 1
	for _, g := range settings {
		most = max(most, columns(g))
	}
	settings = slices.DeleteFunc(settings, func(g selection.Group[*Run]) bool { return columns(g) < most })
	for k := range keys {
		values := slices.CompactFunc(slices.Clone(settings), func(x, y selection.Group[*Run]) bool { return x.Values[k] == y.Values[k] })
		middle := values[len(values)/2].Values[k]
		settings = slices.DeleteFunc(settings, func(g selection.Group[*Run]) bool { return g.Values[k] != middle })
	}
	chosen := &scoredLoad{Workload: l, summarized: l.Summarize(), series: make([]*Series, len(b.runs))}
	chosen.shown = func(r *Run) bool { return r.matches(keys, settings[0].Values) }
	for _, s := range l.Series {
		if len(s.Rows) > 0 && s.Rows[0].matchesExactly(keys, settings[0].Values) {
			chosen.series[b.column[s.Rows[0].Run]] = s
		}
	}
	chosen.attempts, chosen.violated = b.byColumn(l.selected), make([]bool, len(b.runs))
	for i, runs := range chosen.attempts {
		chosen.violated[i] = slices.ContainsFunc(runs, func(r *Run) bool { return r.Verified == record.Violated })
	}
	chosen.caveats = bySeries(l.Caveats)
	chosen.describe(settings[0].Rows[0], keys, !slices.Contains(b.keys, "nodes"))
	return chosen
}

// settingKeys returns the keys that must be equal in all cells of a workload's rows.
func (b *scoring) settingKeys(l *Workload) []string {
	runs := onePerConfiguration(l.Runs)
	columns := selection.GroupBy(runs, b.keys...)
	return slices.DeleteFunc(slices.Clone(l.Keys), func(key string) bool {
		ofLoad := key == "nodes" || key == "threads" || key == selection.Distance || strings.HasPrefix(key, selection.ParamPrefix)
		swept := slices.ContainsFunc(columns, func(g selection.Group[*Run]) bool { return selection.Varies(g.Rows, key) })
		return slices.Contains(b.keys, key) || !swept && (!ofLoad || !selection.Differs(runs, key))
	})
}

// describe names the setting of a run: its size, the swept keys, and the parameters
// without which a result cannot be interpreted.
func (l *scoredLoad) describe(run *Run, swept []string, nodes bool) {
	size := []string{"", run.Value("threads")}
	if nodes {
		size[0] = run.Value("nodes")
	}
	l.size = selection.Name([]string{"nodes", "threads"}, size)
	keys := []string{selection.ParamPrefix + "rate", selection.ParamPrefix + "reads", selection.ParamPrefix + "watchers", selection.Distance}
	for _, key := range swept {
		if key != "nodes" && key != "threads" && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		if value := run.Value(key); value != "" {
			l.settings = append(l.settings, selection.Short(key)+"="+value)
		}
	}
}

// conditions joins the conditions of a row, without those that the whole scorecard shares.
func (b *scoring) conditions(l *scoredLoad, more ...string) string {
	words := slices.Concat(more, l.settings)
	if mode := l.ownReadMode(); mode != "" {
		words = append(words, "read mode "+mode)
	}
	if b.card.Conditions == "" {
		words = append(words, l.size)
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), ", ")
}

// invalidates reports whether a warning invalidates a result, and records the warning.
func (b *scoring) invalidates(l *scoredLoad, s *Series, m Metric, part Part) (invalid bool) {
	violated := l.violated[b.column[s.Rows[0].Run]]
	for _, c := range l.caveats {
		lostWrites := violated && c.Code == warning.RunsIncomplete.Code // this warning names no series
		if c.severityFor(l.Ref(), s.Name, part) != record.SeverityInvalid && !lostWrites || c.Code == warning.OperationsFailed.Code && underFault(s, m, part) {
			continue
		}
		invalid = true
		if !b.invalid[c.Code] { // one example of each kind keeps the scorecard short
			c.Workload = cmp.Or(c.Workload, l.Ref())
			b.invalid[c.Code], b.card.Caveats = true, append(b.card.Caveats, c.Caveat)
		}
	}
	return invalid
}

// scoreCaution returns the code of the first caution that names a series and affects one of
// its results, or "". Faults are expected to cause failures and lost connections, so an
// outage has a caution only if it measures the timeout.
func scoreCaution(l *scoredLoad, s *Series, m Metric, part Part) string {
	if m.fault {
		if slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.OutageIsTimeout && f.Phase == part.Phase && f.Fault == part.Op }) {
			return warning.OutageIsTimeout.Code
		}
		return ""
	}
	if underFault(s, m, part) {
		return ""
	}
	code := ""
	for _, c := range l.caveats {
		named := len(c.affects[s.Name]) > 0
		first := code == "" || warning.UnlikeWork(c.Code) && !warning.UnlikeWork(code)
		if named && first && c.severityFor(l.Ref(), s.Name, part) == record.SeverityCaution {
			code = c.Code
		}
	}
	return code
}

func scoreRunIDs(runs []*Run) []int64 {
	ids := make([]int64, len(runs))
	for i, r := range runs {
		ids[i] = r.ID
	}
	return ids
}
