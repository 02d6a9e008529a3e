package jsondoc

import (
	"math"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// WorkloadDifferences compares the sides (groups of runs) of one workload with the first side, the baseline.
type WorkloadDifferences struct {
	Ref      string   `json:"workload"`
	Sides    []*Side  `json:"sides"` // the first is the baseline
	Keys     []string `json:"keys"`  // the keys that distinguish the rows
	Tables   []Table  `json:"tables"`
	Gaps     []Gap    `json:"not_compared,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Caveats holds `warnings` in structured form, and the workload's caveats about these sides, the most severe first.
	Caveats []Caveat `json:"caveats,omitempty"`
	Primary string   `json:"primary_metric"`
	Margin  float64  `json:"margin"` // for equivalence, as a fraction
	// Explanations has one element for each side after the baseline, if --explain asked for it.
	Explanations []Explanation `json:"explanations,omitempty"`
}

// NewWorkloadDifferences copies the documented fields of a [difference.Differences].
func NewWorkloadDifferences(d *difference.Differences) *WorkloadDifferences {
	return &WorkloadDifferences{
		Ref:          d.Ref,
		Sides:        moreslices.Map(d.Sides, newSide),
		Keys:         d.Keys,
		Tables:       moreslices.Map(d.Tables, newTable),
		Gaps:         moreslices.Map(d.Gaps, newGap),
		Warnings:     d.Warnings,
		Caveats:      moreslices.Map(d.Caveats, newCaveat),
		Primary:      d.Primary,
		Margin:       d.Margin,
		Explanations: moreslices.Map(d.Explanations, newExplanation),
	}
}

// Side is a group of runs that is compared with other groups.
type Side struct {
	Name   string `json:"side"`
	Runs   int    `json:"runs"`
	Blocks int    `json:"blocks,omitempty"` // number of blocks shared with the baseline
	// Unsettled counts the runs that were not measured at steady state.
	Unsettled int `json:"unsettled_runs,omitempty"`
}

func newSide(s *difference.Side) *Side {
	if s == nil {
		return nil
	}
	return &Side{
		Name:      s.Name,
		Runs:      s.Runs,
		Blocks:    s.Blocks,
		Unsettled: s.Unsettled,
	}
}

// Table compares all sides in one metric.
type Table struct {
	Name   string      `json:"metric"`
	Unit   metric.Unit `json:"unit"`
	Better string      `json:"better"`
	Rows   []*TableRow `json:"rows"`
}

func newTable(t difference.Table) Table {
	return Table{
		Name:   t.Name,
		Unit:   t.Unit,
		Better: t.Better,
		Rows:   moreslices.Map(t.Rows, newTableRow),
	}
}

// TableRow is one result, measured on several sides.
type TableRow struct {
	Values []string `json:"values"` // one for each of `Differences.keys`
	Phase  string   `json:"phase"`
	Group  string   `json:"group,omitempty"`
	Op     string   `json:"op,omitempty"` // empty for per-phase metrics
	Cells  []Cell   `json:"cells"`        // one per side
}

func newTableRow(c *difference.Cells) *TableRow {
	if c == nil {
		return nil
	}
	return &TableRow{
		Values: c.Values,
		Phase:  c.Phase,
		Group:  c.Group,
		Op:     c.Op,
		Cells:  moreslices.Map(c.Cells, NewCell),
	}
}

// Cell is one side's result in a row, with its difference from the baseline.
type Cell struct {
	Estimate   stats.Estimate    `json:"estimate"`
	Difference *stats.Difference `json:"difference,omitempty"` // absent for the baseline, or if either side has no value
	// Absolute is the difference in the metric's own unit. Only fractions have it, because their baseline is often zero.
	Absolute *stats.Difference  `json:"absolute_difference,omitempty"`
	Unequal  bool               `json:"unequal_guarantees,omitempty"`
	Verdict  difference.Verdict `json:"verdict,omitempty"`
	// OtherTransport is set if one of the two sides is called in-process and the other over sockets, or if only one uses
	// TLS.
	OtherTransport bool `json:"different_transports,omitempty"`
	// ReservedBy names the options that reserve the memory of a side, if the cell compares the memory of different stores.
	ReservedBy string `json:"reserved_by,omitempty"`
	// SetBy names the inequality between the stores that decides this result: "unequal session timeouts" or "unequal lock
	// storage".
	SetBy         string          `json:"set_by,omitempty"`
	Primary       bool            `json:"primary,omitempty"` // the cell belongs to the workload's primary metric
	Outcome       finding.Outcome `json:"outcome,omitempty"`
	Test          string          `json:"test,omitempty"`
	Confidence    float64         `json:"confidence,omitempty"`     // the level of the difference's interval
	RepeatsNeeded int             `json:"repeats_needed,omitempty"` // set if the outcome is inconclusive
	// Unsettled is set if a run of this side or of the baseline was not at steady state.
	Unsettled bool `json:"unsettled,omitempty"`
	// AtCeiling is set if a rate search of this side or of the baseline ended at its ceiling, and that limits the metric.
	AtCeiling bool `json:"at_ceiling,omitempty"`
	// Widened is set if the interval also allows for a gate's other results and its interim analyses.
	Widened bool `json:"widened,omitempty"`
	// NoLead says why neither side leads, whatever the difference is: "timeout", "no failover", "no outage", "never came
	// back", "rare outages", "still improving", "mostly failed", "over 1 % failed" or "lock timer". A cell with a threshold has none.
	NoLead   string   `json:"no_lead,omitempty"`
	Adjusted *float64 `json:"p_adjusted,omitempty"` // the p-value, corrected for multiple comparisons
}

// NewCell copies the documented fields of a [difference.Cell].
func NewCell(c difference.Cell) Cell {
	cell := Cell{
		Estimate:       c.Estimate,
		Difference:     c.Difference,
		Absolute:       c.Absolute,
		Unequal:        c.Unequal,
		Verdict:        c.Verdict,
		OtherTransport: c.OtherTransport,
		ReservedBy:     c.ReservedBy,
		SetBy:          c.SetBy,
		Primary:        c.Primary,
		Outcome:        c.Outcome,
		Test:           c.Test,
		Confidence:     c.Confidence,
		RepeatsNeeded:  c.RepeatsNeeded,
		Unsettled:      c.Unsettled,
		AtCeiling:      c.AtCeiling,
		Widened:        c.Widened,
		NoLead:         c.NoLead,
	}
	if c.Difference != nil && !math.IsNaN(c.Adjusted) {
		cell.Adjusted = &c.Adjusted
	}
	return cell
}

// Gap is a result that was measured for the baseline but could not be compared with another side. It must never be read
// as "no change".
type Gap struct {
	Metric string   `json:"metric"`
	Values []string `json:"values"` // one for each of `Differences.keys`
	Phase  string   `json:"phase"`
	Group  string   `json:"group,omitempty"`
	Op     string   `json:"op,omitempty"`
	Side   string   `json:"side"`
	Reason string   `json:"reason"`
}

func newGap(g difference.Gap) Gap {
	return Gap{
		Metric: g.Metric,
		Values: g.Values,
		Phase:  g.Phase,
		Group:  g.Group,
		Op:     g.Op,
		Side:   g.Side,
		Reason: g.Reason,
	}
}

// Explanation lists the server metrics and functions that changed most from the baseline to one side. It is evidence of
// a cause, not proof.
type Explanation struct {
	Side     string     `json:"side"`
	Compared int        `json:"compared"`       // the number of values that were compared; if 0, `note` gives the reason
	Evidence []Evidence `json:"evidence"`       // one per topic, the strongest first; then functions
	Note     string     `json:"note,omitempty"` // why there is no evidence, or what limits it
}

func newExplanation(e difference.Explanation) Explanation {
	return Explanation{
		Side:     e.Side,
		Compared: e.Compared,
		Evidence: moreslices.Map(e.Evidence, NewEvidence),
		Note:     e.Note,
	}
}

// Evidence is a server metric or a function that changed significantly.
type Evidence struct {
	Topic       string     `json:"topic"`
	Metric      string     `json:"metric,omitempty"`
	Function    string     `json:"function,omitempty"`
	Phase       string     `json:"phase"`
	Where       string     `json:"where,omitempty"` // the configuration and the phase, if there are several
	Text        string     `json:"text"`            // such as "backend commits per write rose from 0.002 to 1.00"
	Unit        string     `json:"unit,omitempty"`  // seconds, bytes, or empty for a count
	Before      float64    `json:"before"`          // the median of the baseline
	After       float64    `json:"after"`
	P           float64    `json:"p_adjusted"`
	Consequence bool       `json:"consequence,omitempty"` // the change in throughput alone could cause it
	Related     []Evidence `json:"related,omitempty"`     // other metrics of the topic
}

// NewEvidence copies the documented fields of a [difference.Evidence].
func NewEvidence(e difference.Evidence) Evidence {
	return Evidence{
		Topic:       e.Topic,
		Metric:      e.Metric,
		Function:    e.Function,
		Phase:       e.Phase,
		Where:       e.Where,
		Text:        e.Text,
		Unit:        e.Unit,
		Before:      e.Before,
		After:       e.After,
		P:           e.P,
		Consequence: e.Consequence,
		Related:     moreslices.Map(e.Related, NewEvidence),
	}
}

// FalseAlarms is the false positive rate of one metric in an A/A test, which compares the runs of one series with each
// other.
type FalseAlarms struct {
	Workload string `json:"workload"`
	Series   string `json:"series"`
	Phase    string `json:"phase"`
	Group    string `json:"group,omitempty"`
	Op       string `json:"op"`
	Metric   string `json:"metric"`
	Runs     int    `json:"runs"`
	stats.Alarms
}

// NewFalseAlarms copies the documented fields of a [difference.Alarms].
func NewFalseAlarms(a difference.Alarms) FalseAlarms {
	return FalseAlarms{
		Workload: a.Workload,
		Series:   a.Series,
		Phase:    a.Phase,
		Group:    a.Group,
		Op:       a.Op,
		Metric:   a.Metric,
		Runs:     a.Runs,
		Alarms:   a.Alarms,
	}
}
