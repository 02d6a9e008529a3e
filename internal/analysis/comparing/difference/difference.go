package difference

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Differences compares the sides (groups of runs) of one workload with the first side, the
// baseline.
type Differences struct {
	Workload *comparison.Workload
	Ref      string
	By       []string // the keys that define the sides, or the keys used in the two selections
	Sides    []*Side  // the first is the baseline
	Keys     []string // the keys that distinguish the rows
	Tables   []Table
	Gaps     []Gap
	Warnings []string
	// Caveats holds the Warnings field in structured form, plus the workload's caveats
	// that apply to these sides. The most severe caveat is first.
	Caveats []comparison.Caveat
	Primary string  // see comparison.Workload.Primary
	Margin  float64 // for equivalence, as a fraction; set by Judge
	// Explanations has one element for each side after the baseline, if --explain asked for it: see [Explain].
	Explanations []Explanation

	Absent    []*Differences // see noteAbsent
	EverySide []*Side        // of all workloads, compared or not; see noteAbsent

	// BySetup is set if the stores, or the sizes of the only store, are compared setup by setup.
	BySetup *SetupGrid

	Default     bool // nobody asked for these sides: see [Compare]
	Split       split
	Gated       bool    // Judge was given thresholds
	askedMargin float64 // the margin that Judge was given, or 0
	Index       *CaseIndex
}

// Side is a group of runs that is compared with other groups.
type Side struct {
	Name   string
	Runs   int
	Blocks int // number of blocks shared with the baseline
	// Unsettled counts the runs that were not measured at steady state.
	Unsettled int
	RunList   []*comparison.ComparedRun
	label     string // see Differences.Name
	release   string // names the side for a reader if it is one version of a store, as in "etcd 3.4.23"
	ofStore   bool   // its Name begins with a store, and not with a value of the user's
}

// Members returns the side's runs.
func (s *Side) Members() []*comparison.ComparedRun { return slices.Clone(s.RunList) }

// Name returns a side's name for use in a sentence, such as "3 nodes" for a side whose
// Name is "3".
func (d *Differences) Name(side int) string { return cmp.Or(d.Sides[side].label, d.Sides[side].Name) }

// Label is the [Differences.Name] of a side for a reader.
func (d *Differences) Label(side int) string {
	s := d.Sides[side]
	if len(d.By) == 1 && s.label != "" && d.Workload.Names.Given(d.By[0], s.Name) != "" {
		return d.Workload.Names.Given(d.By[0], s.Name)
	}
	return s.spell(d.Workload.Names, d.Name(side))
}

// ShortLabel is like [Differences.Label], but omits the keys.
func (d *Differences) ShortLabel(side int) string {
	return d.Sides[side].spell(d.Workload.Names, d.Sides[side].Name)
}

// spell names the store with which one of the side's names begins.
func (s *Side) spell(names storename.Names, name string) string {
	if s.release != "" {
		return s.release
	}
	if s.ofStore {
		return names.Series(name)
	}
	return name
}

// Table compares all sides in one metric.
type Table struct {
	comparison.RunMetric
	Rows []*Cells
	// FurtherRows compare the sides in setups that the baseline lacks, or sum up other rows.
	FurtherRows []*Cells
}

// Cells is a table row: one result, measured on several sides.
type Cells struct {
	Values []string // one for each of Differences.Keys
	Phase  string
	Group  string // the client group
	Op     string // empty for per-phase metrics
	Name   string // the name of the operation or phase
	Cells  []Cell // one per side

	partly  bool      // only some runs of a side have a value
	Samples []Sampled // one per side

	repeatsOp    bool
	pairs        map[sidePair]*Cell // those without the baseline
	hasEveryPair bool
}

// RepeatsOperation reports whether the row is a total that counts a single operation, as that of locks and
// unlocks does. Only JSON and gates have a use for such a row.
func (c *Cells) RepeatsOperation() bool { return c.repeatsOp }

// Sampled holds what is needed to compare one side of a row with any other.
type Sampled struct {
	Values   []stats.Value
	Rows     []*comparison.Row
	Under    comparison.Conditions
	fixed    bool // the workload's request rate determines the values
	ceiling  comparison.Ceiling
	Reserved comparison.Reservation
	Premise  comparison.Premise
	standing Standing
	largest  float64 // 0 unless the metric is a maximum

	reusing []*comparison.ComparedRun // the run of each value; nil unless a cluster was reused
	planned *comparison.PlannedSide   // set if a sequential test has analyzed the values
	blocks  []inBlock                 // the values, for that test
}

// SeriesOf returns the names of the series that have runs in one cell of a row.
func (d *Differences) SeriesOf(row *Cells, side int) []string {
	var names []string
	seen := map[string]bool{}
	for _, r := range row.Samples[side].Rows {
		if !seen[r.Series] {
			seen[r.Series] = true
			names = append(names, r.Series)
		}
	}
	return names
}

// Cell is one side's result in a row, with its difference from the baseline.
type Cell struct {
	Estimate   stats.Estimate
	Marks      comparison.Marks  // of the estimate; see also PairMarks
	Difference *stats.Difference // nil for the baseline, or if either side has no value
	// Absolute is the same difference in the metric's own unit. It is set only for metrics
	// that are fractions, because their baseline is often zero, which makes the relative
	// difference infinite.
	Absolute *stats.Difference
	Adjusted float64 // the p-value, corrected for multiple comparisons
	Unequal  bool
	Verdict  Verdict
	// OtherTransport is set if one of the two sides is called in-process and the other over sockets,
	// or if only one uses TLS.
	OtherTransport bool
	// ReservedBy names the options that reserve the memory of a side, if the cell compares the memory
	// of different stores.
	ReservedBy string
	// SetBy is "unequal session timeouts" or "unequal lock storage" if that decides this result of different stores.
	SetBy string

	Primary       bool // the cell belongs to the workload's primary metric
	Outcome       finding.Outcome
	Test          string  // see stats.Difference.Test
	Confidence    float64 // the level of the difference's interval
	RepeatsNeeded int     // set if the outcome is inconclusive; see stats.Difference.RepeatsToDecide
	// Unsettled is set if a run of this side or of the baseline was not at steady state.
	Unsettled bool
	// AtCeiling is set if a rate search of this side or of the baseline ended at its ceiling,
	// and that limits the metric.
	AtCeiling bool
	// Widened is set if the interval also allows for a gate's other results and its repeated looks.
	Widened bool
	// NoLead says why neither side leads, whatever the difference is: "timeout", "no failover", "no outage", "never came back",
	// "rare outages", "still improving", "mostly failed", "over 1 % failed" or "lock timer".
	NoLead string

	values   *[2][]stats.Value     // the values of the baseline and of this side
	ceilings [2]comparison.Ceiling // of the baseline and of this side
	fixed    bool                  // the workload's request rate determines the value on both sides
	Ran      bool                  // the side has runs in this row
	some     bool                  // at least one of those runs has a value

	standings    [2]Standing // of the baseline and of this side
	largest      [2]float64  // see Sampled.largest
	hasThreshold bool
	needsMargin  bool // a lead counts only if it exceeds the margin
	withinMargin bool // only that margin withholds the lead

	UnknownGuarantees bool // of either side, which is enough to stop a gate

	Merged     bool              // the runs of a reused cluster count as one value
	sequential *sequentialResult // set if the difference is that of an interim analysis
	looks      EarlierLooks      // nil unless the experiment was extended
	Adaptive   int               // the most repeats, if the sides come from an adaptive gate

	untilHeadline bool         // the adaptive experiment is not a gate
	ratios        *roundRatios // nil unless such an experiment has enough rounds for a verdict
	onlyRound     *roundRatios // set if the experiment planned a side for only one round: see lendNoise
}

// Verdict is the conclusion drawn from a difference.
type Verdict string

// The verdicts.
const (
	Better    Verdict = "better"
	Worse     Verdict = "worse"
	Different Verdict = "different"           // the sides differ, but neither is better: see Cell.Incomparable and comparison.RunMetric.Better
	Same      Verdict = "no difference shown" // Outcome says whether the sides are equivalent
	TooFew    Verdict = "too few repeats"
)

// compareSides compares the sides of a workload. `asked` lists the keys that are meant to differ
// between the sides.
func compareSides(w *comparison.Workload, sides []*Side, asked []string) *Differences {
	d := tabulate(w, w.Metrics(), sides, asked)
	own := w.Attribute(comparison.RankCaveats(
		d.oneSided(),
		d.warnPartlyMissing(),
		d.tooFewClusters(),
		d.uncorrectedStopping(),
		d.extendedAfterVerdict(),
		d.warnEarlyEnd(),
		warnConfounders(d.Workload.Names, sides, d.Keys, asked),
		warnNotInterleaved(d.Workload.Names, sides),
		warnUnknownUsage(d.Workload.Names, sides),
	))
	d.Warnings, d.Caveats = comparison.CaveatLines(own), comparison.RankCaveats(own, w.Caveats)
	if !slices.ContainsFunc(d.Compared(), func(c Compared) bool { return c.Unequal }) {
		// The guarantees differ only between setups that are not compared with each other.
		d.Caveats = slices.DeleteFunc(d.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.UnequalGuarantees.Code })
	}
	if slices.ContainsFunc(d.Caveats, comparison.IsAboutPremise) && !d.comparesStores() {
		d.Caveats = slices.DeleteFunc(d.Caveats, comparison.IsAboutPremise)
	}
	pools := func(c Compared) bool {
		return selection.Varies(c.RowsOf(0), "experiment") || selection.Varies(c.RowsOf(c.Side), "experiment")
	}
	if w.GatedResults != nil && !slices.ContainsFunc(d.Compared(), pools) { // a gate can split a series
		d.Caveats = slices.DeleteFunc(d.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.MixedExperiments.Code })
	}
	return d
}

// tabulate computes the tables and the gaps. The first side must have runs; the other
// sides may be empty.
func tabulate(w *comparison.Workload, metrics []comparison.RunMetric, sides []*Side, asked []string) *Differences {
	d := &Differences{Workload: w, Ref: w.Ref(), By: asked, Sides: sides, Primary: w.Primary().Name}
	for _, s := range sides {
		s.Runs, s.Unsettled = len(s.RunList), comparison.CountUnsettled(s.RunList)
	}
	d.Keys = varyingKeys(sides, asked)
	d.Index = NewCaseIndex(w, sides, d.Keys)
	if w.GatedResults != nil {
		d.pairResults()
	}
	d.addTables(metrics)
	return d
}

// CountRuns counts the runs of all sides.
func CountRuns(sides []*Side) (n int) {
	for _, s := range sides {
		n += len(s.RunList)
	}
	return n
}

// varyingKeys returns the keys that vary among the runs of a side.
func varyingKeys(sides []*Side, asked []string) []string {
	vary := map[string]bool{}
	var all []*comparison.ComparedRun
	for _, s := range sides {
		if len(s.RunList) == 0 {
			continue
		}
		distinct := comparison.OnePerConfiguration(s.RunList)
		all = append(all, distinct...)
		for _, key := range comparison.SeriesKeysOf(s.RunList) {
			if selection.Varies(distinct, key) {
				vary[key] = true
			}
		}
	}
	keys := []string{} // not nil, so that JSON has an empty array
	for _, key := range selection.KeysOf(all) {
		if vary[key] && !slices.Contains(asked, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// fill computes the cells of a row, and reports whether anything was measured.
func (c *Cells) fill(m comparison.RunMetric, sides []SideRows) bool {
	c.Samples, c.Cells = make([]Sampled, len(sides)), make([]Cell, 0, len(sides))
	measured := false
	for side, own := range sides {
		c.Samples[side].Under = own.under
		c.Samples[side].Reserved = comparison.ReservationOf(m.Name, own.Rows)
		c.Samples[side].Premise = comparison.PremiseOf(m, own.Rows)
		values, some := m.RepeatsAt(own.Rows, func(i int) int { return int(own.blocks[i]) })
		c.Samples[side].Values, c.Samples[side].Rows = values, own.Rows
		c.Samples[side].fixed = m.Name == string(workload.FigureThroughput) && len(values) > 0 && comparison.AchievedRate(own.Rows)
		measured = measured || some
		c.partly = c.partly || some && values == nil
		c.Samples[side].ceiling = comparison.CeilingOf(m, own.Rows)
		c.Samples[side].reusing = m.ReusingRuns(own.Rows)
		c.Samples[side].noteSequential(m)
		estimate := m.Combine(comparison.NumbersOf(values), c.Samples[side].reusing, own.Rows)
		if m.Definition().Maximum {
			c.Samples[side].largest = estimate.Value
		}
		c.Samples[side].standing = StandingOf(m, own.Rows)
		cell := Cell{Estimate: c.Samples[side].ceiling.Bound(m, estimate), Marks: comparison.MarksOf(m, own.Rows), Ran: len(own.Rows) > 0, some: some}
		if side > 0 && len(c.Samples[0].Values) > 0 && len(values) > 0 {
			cell.between(m.Unit, c.Samples[0], c.Samples[side])
		}
		c.Cells = append(c.Cells, cell)
	}
	return measured
}

// between sets the cell to the difference of a side from a baseline. Both must have values.
func (c *Cell) between(unit metric.Unit, baseline, side Sampled) {
	values, merged := independentValues(baseline, side)
	c.Difference = &stats.Difference{}
	c.values = &values
	c.Merged = merged
	c.largest = [2]float64{baseline.largest, side.largest}
	c.compare(unit, comparison.Significance)
	c.Confidence, c.Unsettled = stats.Confidence, baseline.Under.Unsettled || side.Under.Unsettled
	c.fixed = baseline.fixed && side.fixed
	c.standings = [2]Standing{baseline.standing, side.standing}
	c.ceilings = [2]comparison.Ceiling{baseline.ceiling, side.ceiling}
	c.AtCeiling = baseline.ceiling.Reached || side.ceiling.Reached
	c.Unequal, c.OtherTransport = baseline.Under.Differ(side.Under)
	c.UnknownGuarantees = baseline.Under.Unknown || side.Under.Unknown
	c.ReservedBy = baseline.Reserved.Against(side.Reserved)
	c.SetBy = baseline.Premise.Against(side.Premise)
	c.looks = looksAt(baseline.Rows, side.Rows, stats.Sizes{A: len(values[0]), B: len(values[1])})
	c.Adaptive = maxRepeatsOf(baseline.Rows, side.Rows)
	c.untilHeadline = comparison.RepeatsUntilHeadline(side.Rows)
	if c.comparesLargest() { // the tests below estimate averages
		return
	}
	c.noteRounds(unit, baseline, side)
	c.replay(unit, baseline, side)
}

func (c *Cell) comparesLargest() bool { return min(c.largest[0], c.largest[1]) > 0 }

// compare computes the cell's difference from the baseline at a significance level.
func (c *Cell) compare(unit metric.Unit, level float64) {
	baseline, side := c.values[0], c.values[1]
	if unit != metric.Fraction {
		*c.Difference = stats.CompareAt(baseline, side, level)
		if c.comparesLargest() {
			*c.Difference = c.Difference.OfLargest(c.largest[0], c.largest[1])
		}
		return
	}
	absolute := stats.CompareAbsolute(baseline, side, level)
	c.Absolute, *c.Difference = &absolute, absolute.RelativeTo(stats.Summarize(comparison.NumbersOf(baseline)).Value)
}

// Change formats the cell's difference and its interval: in percentage points if the metric
// is a fraction, and otherwise in percent of the baseline.
func (c Cell) Change() (effect, interval string) {
	if d := c.Absolute; d != nil {
		return format.Points(d.Effect), format.PointsInterval(d.Low, d.High)
	}
	return format.Change(c.Difference.Effect), format.Changes(c.Difference.Low, c.Difference.High)
}

// InRole returns a clause that says which side has a role, and what it runs.
func (s *Side) InRole(role string) string {
	if s.Name != role {
		role += " (" + s.Name + ")"
	}
	return role + " is " + s.StoreVersion()
}

// Runs returns the runs of both sides.
func (c Compared) Runs() []*comparison.ComparedRun {
	return slices.Concat(c.RunsOf(c.Versus), c.RunsOf(c.Side))
}

// RunsOf returns the runs behind one side's value in the cell's row.
func (c Compared) RunsOf(side int) []*comparison.ComparedRun {
	return comparison.RunsOf(c.RowsOf(side))
}

// RowsOf returns the results of a side's runs in the cell's row.
func (c Compared) RowsOf(side int) []*comparison.Row { return c.Row.Samples[side].Rows }

// Part returns the phase, client group and operation of the row.
func (c *Cells) Part() comparison.Part {
	return comparison.Part{Phase: c.Phase, Group: c.Group, Op: c.Op}
}

// StoreVersion returns the product and version of a side's servers.
func (s *Side) StoreVersion() string {
	var versions []string
	for _, r := range s.RunList {
		versions = append(versions, cmp.Or(r.StoreVersion, r.Store))
	}
	slices.Sort(versions)
	return strings.Join(slices.Compact(versions), " or ")
}
