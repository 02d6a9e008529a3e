package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// OverTime answers "what changed?" for the experiments that asked one question.
type OverTime struct {
	Workload string `json:"workload"`           // name@version
	Settings string `json:"settings,omitempty"` // tell it from the workload's other tables
	// Headline is the first of the Sentences without its full stop. Each change has one.
	Headline  string   `json:"headline"`
	Sentences []string `json:"sentences"`
	// SincePrevious ends the answer of the newest experiment.
	SincePrevious string              `json:"since_previous"`
	Notes         []string            `json:"notes,omitempty"`
	MetricName    string              `json:"metric,omitempty"`
	Setup         OverTimeSetup       `json:"setup,omitzero"`       // the main one
	Operations    []OverTimeOperation `json:"operations,omitempty"` // the first few of that setup
	Sides         []string            `json:"sides"`                // in alphabetical order
	// Reference is the side whose lead over each of the others is followed. It is empty if there is no lead.
	Reference   string               `json:"reference,omitempty"`
	Rows        []OverTimeExperiment `json:"experiments"` // in time order
	Comparisons []OverTimeComparison `json:"comparisons,omitempty"`
}

// NewOverTime copies the documented fields of a [history.ResultTable].
func NewOverTime(t *history.ResultTable) *OverTime {
	if t == nil {
		return nil
	}
	return &OverTime{
		Workload:      t.Workload,
		Settings:      t.Settings,
		Headline:      t.Headline,
		Sentences:     t.Sentences,
		SincePrevious: t.SincePrevious,
		Notes:         t.AllNotes(),
		MetricName:    t.MetricName,
		Setup:         newOverTimeSetup(t.Setup),
		Operations:    moreslices.Map(t.Operations, newOverTimeOperation),
		Sides:         t.Sides,
		Reference:     t.Reference,
		Rows:          moreslices.Map(t.Rows, newOverTimeExperiment),
		Comparisons:   moreslices.Map(t.Comparisons(), newOverTimeComparison),
	}
}

// OverTimeSetup is the conditions under which sides are compared.
type OverTimeSetup struct {
	Nodes    int    `json:"nodes,omitempty"` // 0 if unknown, or if each side has its own
	Threads  int    `json:"threads,omitempty"`
	Settings string `json:"settings,omitempty"` // the other settings that vary within the experiment
}

func newOverTimeSetup(s history.Setup) OverTimeSetup { return OverTimeSetup(s) }

// OverTimeOperation is an operation, or a phase if the metric covers all of its operations.
type OverTimeOperation struct {
	Phase string `json:"phase"`
	Group string `json:"group,omitempty"`
	Op    string `json:"op,omitempty"`
	Name  string `json:"name"` // for people, such as "writes"
}

func newOverTimeOperation(o history.Operation) OverTimeOperation { return OverTimeOperation(o) }

// OverTimeExperiment is the result of one experiment, and what was different from the one before it.
type OverTimeExperiment struct {
	Experiment int64     `json:"experiment"`
	Started    time.Time `json:"started"`
	Paired     bool      `json:"paired,omitempty"`     // its sides took turns
	Invalid    string    `json:"invalid,omitempty"`    // the code of a warning that invalidates it
	Incomplete bool      `json:"incomplete,omitempty"` // some of its runs failed or did not finish
	// Failures states the highest rate of failed requests that no fault explains, as a clause.
	Failures string `json:"failures,omitempty"`
	// Cases starts with those of the main setup. It is empty for a sizing, and if no run has a result.
	Cases      []OverTimeCase      `json:"cases,omitempty"`
	Candidates []OverTimeCandidate `json:"candidates,omitempty"`
	Changed    []RecordedChange    `json:"changed,omitempty"`
}

func newOverTimeExperiment(r history.Row) OverTimeExperiment {
	return OverTimeExperiment{
		Experiment: r.Experiment,
		Started:    r.Started,
		Paired:     r.Paired,
		Invalid:    r.Invalid,
		Incomplete: r.Incomplete,
		Failures:   r.Failures,
		Cases:      moreslices.Map(r.Cases, newOverTimeCase),
		Candidates: moreslices.Map(r.Candidates, newOverTimeCandidate),
		Changed:    moreslices.Map(r.Changed, newRecordedChange),
	}
}

// OverTimeCase compares the sides in one operation of one setup. A side is a store, or a named setup of one store.
type OverTimeCase struct {
	Nodes    int             `json:"nodes,omitempty"` // 0 if unknown, or if each side has its own
	Threads  int             `json:"threads,omitempty"`
	Settings string          `json:"settings,omitempty"` // the other settings that vary within the experiment
	Phase    string          `json:"phase"`
	Group    string          `json:"group,omitempty"`
	Op       string          `json:"op,omitempty"`
	Name     string          `json:"name"` // for people, such as "writes"
	Values   []OverTimeValue `json:"values"`
	Leads    []OverTimeLead  `json:"leads,omitempty"`
}

func newOverTimeCase(c history.Case) OverTimeCase {
	return OverTimeCase{
		Nodes:    c.Nodes,
		Threads:  c.Threads,
		Settings: c.Settings,
		Phase:    c.Phase,
		Group:    c.Group,
		Op:       c.Op,
		Name:     c.Name,
		Values:   moreslices.Map(c.Values, newOverTimeValue),
		Leads:    moreslices.Map(c.Leads, newOverTimeLead),
	}
}

// OverTimeValue is the primary metric and the p99 of one side.
type OverTimeValue struct {
	Side     string         `json:"side"`
	Store    string         `json:"store"`
	Version  string         `json:"version,omitempty"` // without the store's name
	Estimate stats.Estimate `json:"estimate"`
	P99      stats.Estimate `json:"p99,omitzero"` // of the slowest operation, if the case has several
}

func newOverTimeValue(v history.Value) OverTimeValue {
	return OverTimeValue{
		Side:     v.Side,
		Store:    v.Store,
		Version:  v.Version,
		Estimate: v.Estimate,
		P99:      v.P99,
	}
}

// OverTimeLead is the ratio of two sides, as the experiment's own answer gives it.
type OverTimeLead struct {
	Ahead        string          `json:"ahead"`
	Behind       string          `json:"behind"`
	Ratio        float64         `json:"ratio,omitempty"`
	Low          float64         `json:"low,omitempty"`
	High         float64         `json:"high,omitempty"`
	Confidence   float64         `json:"confidence,omitempty"`
	Outcome      finding.Outcome `json:"outcome"`
	Incomparable bool            `json:"incomparable,omitempty"` // the sides are not like for like
}

func newOverTimeLead(l history.Lead) OverTimeLead {
	ratio := newRatio(l.Ratio)
	return OverTimeLead{
		Ahead:        l.Ahead,
		Behind:       l.Behind,
		Ratio:        ratio.Value,
		Low:          ratio.Low,
		High:         ratio.High,
		Confidence:   ratio.Confidence,
		Outcome:      ratio.Outcome,
		Incomparable: l.Incomparable,
	}
}

// OverTimeCandidate is one store and size of a sizing. Its side is its name, such as "etcd (3 nodes)".
type OverTimeCandidate struct {
	Side    string `json:"side"`
	Store   string `json:"store"`
	Version string `json:"version,omitempty"` // without the store's name
	Nodes   int    `json:"nodes"`
	Result  string `json:"result"` // as in the sizing's own JSON document
	// Measure names the first target's metric, and Value is its value at the stated load.
	Measure  string          `json:"measure,omitempty"`
	Value    *float64        `json:"value,omitempty"`
	Headroom *float64        `json:"headroom,omitempty"`  // the largest multiple of the load that passed
	MissedAt *float64        `json:"missed_at,omitempty"` // the next multiple, if it failed
	Crash    *OverTimeOutage `json:"crash,omitempty"`
	Silence  *OverTimeOutage `json:"silence,omitempty"`
	// Clients is the longest time until the clients of the store's own library were back, after either failure.
	Clients *OverTimeOutage `json:"library_clients,omitempty"`
}

func newOverTimeCandidate(c history.Candidate) OverTimeCandidate {
	return OverTimeCandidate{
		Side:     c.Side,
		Store:    c.Store,
		Version:  c.Version,
		Nodes:    c.Nodes,
		Result:   c.Result,
		Measure:  c.Measure,
		Value:    c.Value,
		Headroom: c.Headroom,
		MissedAt: c.MissedAt,
		Crash:    newOverTimeOutage(c.Crash),
		Silence:  newOverTimeOutage(c.Silence),
		Clients:  newOverTimeOutage(c.Clients),
	}
}

// OverTimeOutage is the longest time for which a store was down after one kind of failure of its leader.
type OverTimeOutage struct {
	Duration time.Duration `json:"duration_ns"`
	AtLeast  bool          `json:"at_least,omitempty"`
}

func newOverTimeOutage(o *history.Outage) *OverTimeOutage { return (*OverTimeOutage)(o) }

// RecordedChange is a known difference between two experiments.
type RecordedChange struct {
	Store string `json:"store,omitempty"` // empty if it concerns all sides, as the machine does
	Key   string `json:"key"`             // a selection key, "kernel" or the key of the targets
	From  string `json:"from"`            // empty if unset
	To    string `json:"to"`
	Text  string `json:"text"` // a clause, such as "etcd went from 3.5.21 to 3.6.4"
}

func newRecordedChange(r history.Recorded) RecordedChange {
	return RecordedChange{
		Store: r.Store,
		Key:   r.Key,
		From:  r.From,
		To:    r.To,
		Text:  r.Text,
	}
}

// OverTimeComparison holds the levels of one side before and after a change.
type OverTimeComparison struct {
	Side     string           `json:"side"`
	Controls []string         `json:"controls,omitempty"`
	Before   int              `json:"before_index"` // of the experiments next to the change
	After    int              `json:"after_index"`
	OldLevel []int            `json:"before_indexes"`
	NewLevel []int            `json:"after_indexes"`
	Changed  []RecordedChange `json:"changed,omitempty"`
	Sentence string           `json:"sentence"`
	Rows     []OverTimeRow    `json:"rows"`
}

func newOverTimeComparison(c history.Comparison) OverTimeComparison {
	return OverTimeComparison{
		Side:     c.Side,
		Controls: c.Controls,
		Before:   c.Before,
		After:    c.After,
		OldLevel: c.OldLevel,
		NewLevel: c.NewLevel,
		Changed:  moreslices.Map(c.Changed, newRecordedChange),
		Sentence: c.Sentence,
		Rows:     moreslices.Map(c.Rows, newOverTimeRow),
	}
}

// OverTimeRow holds the levels of one operation in one setup.
type OverTimeRow struct {
	Nodes    int            `json:"nodes,omitempty"` // 0 if unknown, or if each side has its own
	Threads  int            `json:"threads,omitempty"`
	Settings string         `json:"settings,omitempty"` // the other settings that vary within the experiment
	Phase    string         `json:"phase"`
	Group    string         `json:"group,omitempty"`
	Op       string         `json:"op,omitempty"`
	Name     string         `json:"name"` // for people, such as "writes"
	Cells    []OverTimeCell `json:"cells"`
}

func newOverTimeRow(r history.ComparedRow) OverTimeRow {
	return OverTimeRow{
		Nodes:    r.Nodes,
		Threads:  r.Threads,
		Settings: r.Settings,
		Phase:    r.Phase,
		Group:    r.Group,
		Op:       r.Op,
		Name:     r.Name,
		Cells:    moreslices.Map(r.Cells, newOverTimeCell),
	}
}

// OverTimeCell holds one metric. A value is nil if it is unknown, and changes are fractions.
type OverTimeCell struct {
	Metric  string   `json:"metric"`
	Before  *float64 `json:"before"`
	After   *float64 `json:"after"`
	Change  *float64 `json:"change"`
	Control *float64 `json:"control"` // the geometric mean of the controls' changes
	Marked  bool     `json:"marked"`  // the list has this shift
}

func newOverTimeCell(c history.ComparedCell) OverTimeCell { return OverTimeCell(c) }
