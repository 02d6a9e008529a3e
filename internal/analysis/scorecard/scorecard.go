package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Scorecard compares stores or setups across workloads in one matrix. It has no overall
// score, because the weight of each row depends on the application.
type Scorecard struct {
	Columns    []Column `json:"columns"`
	Conditions string   `json:"conditions,omitempty"` // the settings that all results share
	Swept      bool     `json:"swept,omitempty"`      // some rows show one of several measured settings
	Rows       []Row    `json:"rows"`
	// Caveats holds the warnings that invalidate cells. It also holds the warnings about
	// workloads in which no run can be compared.
	Caveats []comparison.Caveat `json:"caveats,omitempty"`
}

// Row is one result or property of all columns.
type Row struct {
	Group      string               `json:"group"`
	Name       string               `json:"name"`
	Workload   *comparison.Workload `json:"-"` // nil if the row covers all workloads
	Summary    *summary.Summary     `json:"-"` // of the Workload
	Ref        string               `json:"workload,omitempty"`
	Conditions string               `json:"conditions,omitempty"` // in addition to those of the scorecard
	Metric     string               `json:"metric,omitempty"`     // empty if the cells are not numbers
	Unit       metric.Unit          `json:"unit,omitempty"`
	Better     string               `json:"better,omitempty"`
	Cells      []Cell               `json:"cells"` // one per column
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

// Of computes the scorecard. It returns nil unless there are
// several stores or setups. The comparison should be read with [difference.Sided], or else rows for
// latency and resource usage are missing. It uses the rankings and the margin of each workload's summary.
func Of(c *comparison.Comparison, summaries map[*comparison.Workload]*summary.Summary) *Scorecard {
	b := newScoring(c, summaries)
	if len(b.card.Columns) < 2 {
		return nil
	}
	b.addResults()
	for _, runs := range c.Failed {
		ref := fmt.Sprintf("%s@%d", runs[0].Workload, runs[0].WorkloadVersion)
		b.addProperties(Row{Group: scorePerformance, Ref: ref}, b.columns.failedWorkload(ref, b.convertRuns(runs)))
	}
	faults := slices.ContainsFunc(c.Workloads, func(l *comparison.Workload) bool { return len(l.Faults) > 0 })
	b.addProperties(Row{Group: scoreVerification, Conditions: "all workloads above"}, b.columns.verification()...)
	b.addProperties(Row{Group: scoreVerification}, b.columns.guarantees(faults)...)
	b.addProperties(Row{Group: scoreCapabilities}, b.columns.Capabilities(b.usedOperations())...)
	groups := []string{scorePerformance, scoreFaults, scoreResources, scoreVerification, scoreCapabilities}
	slices.SortStableFunc(b.card.Rows, func(x, y Row) int { return slices.Index(groups, x.Group) - slices.Index(groups, y.Group) })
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
	columns     *Columns
	loads       []*scoredLoad
	runs        map[*comparison.Run]*Run
	ownReadMode map[string]bool // by workload hash; see ownReadMode
	invalid     map[string]bool
}

// scoredLoad is a workload at the one setting that the scorecard shows.
type scoredLoad struct {
	*comparison.Workload
	summarized *summary.Summary
	series     []*comparison.Series // by column; nil where the setting was not measured
	setting    Setting
	attempts   [][]*Run                  // the selected runs, by column
	violated   []bool                    // by column: a selected run violated a guarantee
	caveats    []comparison.SeriesCaveat // comparison.Workload.Caveats, indexed
}

func newScoring(c *comparison.Comparison, summaries map[*comparison.Workload]*summary.Summary) *scoring {
	b := &scoring{card: &Scorecard{}, runs: make(map[*comparison.Run]*Run, c.Selected), ownReadMode: map[string]bool{}, invalid: map[string]bool{}}
	runs := make([]*comparison.Run, 0, c.Selected)
	var seriesKeys []string
	for _, l := range c.Workloads {
		runs, seriesKeys = append(runs, l.SelectedRuns...), append(seriesKeys, l.Keys...)
		b.ownReadMode[l.SHA256] = ownReadMode(l) != ""
	}
	b.columns = newColumns(b.convertRuns(runs), keysWithinStores(comparison.OnePerConfiguration(runs)), seriesKeys)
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
func (b *scoring) newLoad(l *comparison.Workload, summary *summary.Summary) *scoredLoad {
	chosen := &scoredLoad{
		Workload: l, summarized: summary, series: make([]*comparison.Series, len(b.card.Columns)), caveats: comparison.IndexCaveats(l.Caveats),
		setting:  b.columns.chooseSetting(b.convertRuns(comparison.OnePerConfiguration(l.Runs)), l.Keys),
		attempts: b.columns.split(b.convertRuns(l.SelectedRuns)),
	}
	for _, s := range l.Series {
		if len(s.Rows) > 0 && chosen.setting.includes(s.Rows[0].Run) {
			chosen.series[b.runs[s.Rows[0].Run].Column] = s
		}
	}
	for _, runs := range chosen.attempts {
		chosen.violated = append(chosen.violated, slices.ContainsFunc(runs, func(r *Run) bool { return r.Verified == record.Violated }))
	}
	return chosen
}

// convertRuns converts runs, each only once.
func (b *scoring) convertRuns(runs []*comparison.Run) []*Run {
	all := make([]*Run, len(runs))
	for i, r := range runs {
		if b.runs[r] == nil {
			b.runs[r] = &Run{
				Sides: r.Shown(),
				Row:   r, Run: r.Run, Setup: r.Setup, Guarantees: r.Guarantees, Reads: string(r.Reads()), Faults: r.Faults, Verified: r.Verified,
				Sampled: r.Sample != nil, Compared: r.ComparedIn != nil, OwnReadMode: b.ownReadMode[r.WorkloadSHA256],
			}
		}
		all[i] = b.runs[r]
	}
	return all
}

// addProperties adds rows of words. `base` supplies all fields but the name and the cells.
func (b *scoring) addProperties(base Row, properties ...Property) {
	for _, p := range properties {
		row := base
		row.Name = p.Name
		row.Cells = p.Cells
		b.card.Rows = append(b.card.Rows, row)
	}
}

// usedOperations returns the operations that succeeded in each series.
func (b *scoring) usedOperations() (used []Use) {
	for _, l := range b.loads {
		for _, s := range l.Series {
			for _, o := range s.Operations {
				if o.Succeeded() {
					used = append(used, Use{Op: o.Op, Runs: b.convertRuns(comparison.RunsOf(o.Rows))})
				}
			}
		}
	}
	return used
}

// conditions joins the conditions of a row, without those that the whole scorecard shares.
func (b *scoring) conditions(l *scoredLoad, more ...string) string {
	words := slices.Concat(more, l.setting.Conditions)
	if mode := ownReadMode(l.Workload); mode != "" {
		words = append(words, "read mode "+mode)
	}
	if b.card.Conditions == "" {
		words = append(words, l.setting.Size)
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), ", ")
}

// invalidates reports whether a warning invalidates a result, and records the warning.
func (b *scoring) invalidates(l *scoredLoad, s *comparison.Series, m comparison.Metric, part comparison.Part) (invalid bool) {
	violated := l.violated[b.runs[s.Rows[0].Run].Column]
	for _, c := range l.caveats {
		lostWrites := violated && c.Code == warning.RunsIncomplete.Code // this warning names no series
		voids := c.SeverityOf(l.Ref(), s.Name, part) == record.SeverityInvalid || voidsPaired(c.Code, s, part)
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
func voidsPaired(code string, s *comparison.Series, part comparison.Part) bool {
	hasCode := func(w record.Warning) bool { return w.Code == code }
	return comparison.IsInterference(code) &&
		slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return slices.ContainsFunc(r.ArchivedVoiding(part), hasCode) })
}

// scoreCaution returns the code of the first caution that names a series and affects one of
// its results, or "". Faults are expected to cause failures and lost connections, so an
// outage has a caution only if it measures the timeout.
func scoreCaution(l *scoredLoad, s *comparison.Series, m comparison.Metric, part comparison.Part) string {
	if m.Fault {
		if slices.ContainsFunc(s.Faults, func(f comparison.Fault) bool { return f.OutageIsTimeout && f.Phase == part.Phase && f.Fault == part.Op }) {
			return warning.OutageIsTimeout.Code
		}
		return ""
	}
	if underFault(s, m, part) {
		return ""
	}
	code := ""
	for _, c := range l.caveats {
		named := len(c.BySeries[s.Name]) > 0
		first := code == "" || warning.UnlikeWork(c.Code) && !warning.UnlikeWork(code)
		if named && first && c.SeverityOf(l.Ref(), s.Name, part) == record.SeverityCaution {
			code = c.Code
		}
	}
	return code
}

func scoreRunIDs(runs []*comparison.Run) []int64 {
	ids := make([]int64, len(runs))
	for i, r := range runs {
		ids[i] = r.ID
	}
	return ids
}

// keysWithinStores returns the keys that vary among the runs of some store. No other key can
// distinguish a store's columns, so the scorecard need not check every run for them.
func keysWithinStores(runs []*comparison.Run) []string {
	stores := selection.GroupBy(runs, "store")
	return slices.DeleteFunc(selection.KeysOf(runs), func(key string) bool {
		return !slices.ContainsFunc(stores, func(g selection.Group[*comparison.Run]) bool { return selection.Varies(g.Rows, key) })
	})
}
