package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Scorecard compares stores or setups across workloads in one matrix. It has no overall
// score, because the weight of each row depends on the application.
type Scorecard struct {
	Columns    []scorecard.Column `json:"columns"`
	Conditions string             `json:"conditions,omitempty"` // the settings that all results share
	Swept      bool               `json:"swept,omitempty"`      // some rows show one of several measured settings
	Rows       []ScorecardRow     `json:"rows"`
	// Caveats holds the warnings that invalidate cells. It also holds the warnings about
	// workloads in which no run can be compared.
	Caveats []Caveat `json:"caveats,omitempty"`
}

// ScorecardRow is one result or property of all columns.
type ScorecardRow struct {
	Group      string           `json:"group"`
	Name       string           `json:"name"`
	Workload   *Workload        `json:"-"` // nil if the row covers all workloads
	Summary    *Summary         `json:"-"` // of the Workload
	Ref        string           `json:"workload,omitempty"`
	Conditions string           `json:"conditions,omitempty"` // in addition to those of the scorecard
	Metric     string           `json:"metric,omitempty"`     // empty if the cells are not numbers
	Unit       metric.Unit      `json:"unit,omitempty"`
	Better     string           `json:"better,omitempty"`
	Cells      []scorecard.Cell `json:"cells"` // one per column
	// Experiment is the source of a review's row. It is 0 for a feature.
	Experiment int64 `json:"experiment,omitempty"`
	// Omitted means that a review does not print the row, because it would not help to choose: for
	// example, only one of its stores has this speed, or a headroom only repeats the verdict.
	Omitted bool `json:"omitted,omitempty"`
	// Topic is a short name for the Group of a review's row.
	Topic string `json:"-"`
	// Detail orders a review's rows by how little they decide. The first slide omits the highest levels until the rest fits.
	Detail int `json:"-"`
}

// The groups of rows, in the order in which they are shown.
const (
	scorePerformance  = "Performance"
	scoreFaults       = "Faults"
	scoreResources    = "Resource usage"
	scoreVerification = "Guarantees"
	scoreCapabilities = "Capabilities"
)

// ScorecardOf computes the scorecard. It returns nil unless there are
// several stores or setups. The comparison should be read with [Sided], or else rows for
// latency and resource usage are missing. It uses the rankings and the margin of each workload's summary.
func (c *Comparison) ScorecardOf(summaries map[*Workload]*Summary) *Scorecard {
	b := newScoring(c, summaries)
	if len(b.card.Columns) < 2 {
		return nil
	}
	b.addResults()
	for _, runs := range c.failed {
		ref := fmt.Sprintf("%s@%d", runs[0].Workload, runs[0].WorkloadVersion)
		b.addProperties(ScorecardRow{Group: scorePerformance, Ref: ref}, b.columns.FailedWorkload(ref, b.convertRuns(runs)))
	}
	faults := slices.ContainsFunc(c.Workloads, func(l *Workload) bool { return len(l.Faults) > 0 })
	b.addProperties(ScorecardRow{Group: scoreVerification, Conditions: "all workloads above"}, b.columns.Verification()...)
	b.addProperties(ScorecardRow{Group: scoreVerification}, b.columns.Guarantees(faults)...)
	b.addProperties(ScorecardRow{Group: scoreCapabilities}, b.columns.Capabilities(b.usedOperations())...)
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
	card        *Scorecard
	columns     *scorecard.Columns
	loads       []*scoredLoad
	runs        map[*Run]*scorecard.Run
	ownReadMode map[string]bool // by workload hash; see Workload.ownReadMode
	invalid     map[string]bool
}

// scoredLoad is a workload at the one setting that the scorecard shows.
type scoredLoad struct {
	*Workload
	summarized *Summary
	series     []*Series // by column; nil where the setting was not measured
	setting    scorecard.Setting
	attempts   [][]*scorecard.Run // the selected runs, by column
	violated   []bool             // by column: a selected run violated a guarantee
	caveats    []seriesCaveat     // Workload.Caveats, indexed
}

func newScoring(c *Comparison, summaries map[*Workload]*Summary) *scoring {
	b := &scoring{card: &Scorecard{}, runs: make(map[*Run]*scorecard.Run, c.Selected), ownReadMode: map[string]bool{}, invalid: map[string]bool{}}
	runs := make([]*Run, 0, c.Selected)
	var seriesKeys []string
	for _, l := range c.Workloads {
		runs, seriesKeys = append(runs, l.selected...), append(seriesKeys, l.Keys...)
		b.ownReadMode[l.SHA256] = l.ownReadMode() != ""
	}
	b.columns = scorecard.NewColumns(b.convertRuns(runs), keysWithinStores(onePerConfiguration(runs)), seriesKeys)
	b.card.Columns = b.columns.List
	for _, l := range c.Workloads {
		load := b.newLoad(l, summaries[l])
		b.loads = append(b.loads, load)
		b.card.Swept = b.card.Swept || load.setting.Swept
	}
	if !slices.ContainsFunc(b.loads, func(l *scoredLoad) bool { return l.setting.Size != b.loads[0].setting.Size }) {
		b.card.Conditions = b.loads[0].setting.Size
	}
	return b
}

// newLoad finds a workload's series at the setting that is shown.
func (b *scoring) newLoad(l *Workload, summary *Summary) *scoredLoad {
	chosen := &scoredLoad{
		Workload: l, summarized: summary, series: make([]*Series, len(b.card.Columns)), caveats: bySeries(l.Caveats),
		setting: b.columns.ChooseSetting(b.convertRuns(onePerConfiguration(l.Runs)), l.Keys), attempts: b.columns.Split(b.convertRuns(l.selected)),
	}
	for _, s := range l.Series {
		if len(s.Rows) > 0 && chosen.setting.Includes(s.Rows[0].Run) {
			chosen.series[b.runs[s.Rows[0].Run].Column] = s
		}
	}
	for _, runs := range chosen.attempts {
		chosen.violated = append(chosen.violated, slices.ContainsFunc(runs, func(r *scorecard.Run) bool { return r.Verified == record.Violated }))
	}
	return chosen
}

// convertRuns converts runs, each only once.
func (b *scoring) convertRuns(runs []*Run) []*scorecard.Run {
	all := make([]*scorecard.Run, len(runs))
	for i, r := range runs {
		if b.runs[r] == nil {
			b.runs[r] = &scorecard.Run{
				Sides: r.Shown(),
				Row:   r, Run: r.Run, Setup: r.Setup, Guarantees: r.Guarantees, Reads: string(r.reads()), Faults: r.Faults, Verified: r.Verified,
				Sampled: r.sample != nil, Compared: r.workload != nil, OwnReadMode: b.ownReadMode[r.WorkloadSHA256],
			}
		}
		all[i] = b.runs[r]
	}
	return all
}

// addProperties adds rows of words. `base` supplies all fields but the name and the cells.
func (b *scoring) addProperties(base ScorecardRow, properties ...scorecard.Property) {
	for _, p := range properties {
		row := base
		row.Name = p.Name
		row.Cells = p.Cells
		b.card.Rows = append(b.card.Rows, row)
	}
}

// usedOperations returns the operations that succeeded in each series.
func (b *scoring) usedOperations() (used []scorecard.Use) {
	for _, l := range b.loads {
		for _, s := range l.Series {
			for _, o := range s.Operations {
				if o.Succeeded() {
					used = append(used, scorecard.Use{Op: o.Op, Runs: b.convertRuns(runsOf(o.Rows))})
				}
			}
		}
	}
	return used
}

// conditions joins the conditions of a row, without those that the whole scorecard shares.
func (b *scoring) conditions(l *scoredLoad, more ...string) string {
	words := slices.Concat(more, l.setting.Conditions)
	if mode := l.ownReadMode(); mode != "" {
		words = append(words, "read mode "+mode)
	}
	if b.card.Conditions == "" {
		words = append(words, l.setting.Size)
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), ", ")
}

// invalidates reports whether a warning invalidates a result, and records the warning.
func (b *scoring) invalidates(l *scoredLoad, s *Series, m Metric, part Part) (invalid bool) {
	violated := l.violated[b.runs[s.Rows[0].Run].Column]
	for _, c := range l.caveats {
		lostWrites := violated && c.Code == warning.RunsIncomplete.Code // this warning names no series
		voids := c.severityFor(l.Ref(), s.Name, part) == record.SeverityInvalid || voidsPaired(c.Code, s, part)
		if !voids && !lostWrites || c.Code == warning.OperationsFailed.Code && underFault(s, m, part) {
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

// voidsPaired reports whether interference voids a series' absolute values, although its ratios hold.
func voidsPaired(code string, s *Series, part Part) bool {
	hasCode := func(w record.Warning) bool { return w.Code == code }
	return interference(code) && slices.ContainsFunc(s.Rows, func(r *Row) bool { return slices.ContainsFunc(r.archivedVoiding(part), hasCode) })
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

// keysWithinStores returns the keys that vary among the runs of some store. No other key can
// distinguish a store's columns, so the scorecard need not check every run for them.
func keysWithinStores(runs []*Run) []string {
	stores := selection.GroupBy(runs, "store")
	return slices.DeleteFunc(selection.KeysOf(runs), func(key string) bool {
		return !slices.ContainsFunc(stores, func(g selection.Group[*Run]) bool { return selection.Varies(g.Rows, key) })
	})
}
