package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// History holds the changes of the selected runs over time, and what else changed then.
type History struct {
	Version   int    `json:"version"`
	Selection string `json:"selection,omitempty"` // the expression that selected the runs
	Headline  string `json:"headline"`
	// From and `until` are the start times of the first and last selected runs
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"`
	Margin float64   `json:"margin"` // the smallest relative change that is listed, as a fraction
	// Changes has one entry for each cause, the most important first.
	Changes []*Change `json:"changes"`
	// Small counts the changes that are too small to be listed.
	Small int `json:"below_margin"`
	// Unconfirmed describes the newest results that have left their level, but are too few to form a new level.
	Unconfirmed []string `json:"unconfirmed,omitempty"`
	// Recurring describes the bad results that keep coming back without forming a level.
	Recurring []string `json:"recurring,omitempty"`
	// Values lists the results of the series that are too short to search.
	Values []string         `json:"values,omitempty"`
	Notes  []string         `json:"notes,omitempty"`
	Series []*HistorySeries `json:"series"` // grouped by workload
	// OverTime is set unless thresholds apply.
	OverTime []*OverTime `json:"over_time,omitempty"`
	// Verdict is set if thresholds apply.
	Verdict *Verdict `json:"verdict,omitempty"`
	// AcceptCommand and `retire_command` are shell commands that accept the gate's regressions, and retire the series that
	// are no longer measured.
	AcceptCommand string `json:"accept_command,omitempty"`
	RetireCommand string `json:"retire_command,omitempty"`
}

// NewHistory copies the documented fields of a [historygate.History].
func NewHistory(h *historygate.History) *History {
	if h == nil {
		return nil
	}
	return &History{
		Version:       Version,
		Selection:     h.Selection,
		Headline:      h.Headline,
		From:          h.From,
		Until:         h.Until,
		Margin:        h.Margin,
		Changes:       moreslices.Map(h.Changes, newChange),
		Small:         h.Small,
		Unconfirmed:   h.Unconfirmed,
		Recurring:     h.Recurring,
		Values:        h.Values,
		Notes:         h.Notes,
		Series:        moreslices.Map(h.Series, newHistorySeries),
		OverTime:      moreslices.Map(h.OverTime, NewOverTime),
		Verdict:       NewVerdict(h.Verdict),
		AcceptCommand: h.AcceptCommand,
		RetireCommand: h.RetireCommand,
	}
}

// Change is a set of shifts (steps in the level of a result) that have the same cause, or that happened together without a
// recorded cause.
type Change struct {
	Time time.Time `json:"time"` // of the first result at the new level
	// Sentence gives the date, the most important effect and the cause.
	Sentence string `json:"sentence"`
	// Cause describes the `events` in one clause.
	Cause  string  `json:"cause"`
	Events []Event `json:"events"` // empty if nothing recorded changed
	// Conditions is set if the machine or the workload changed. The change then says nothing about the store.
	Conditions bool     `json:"conditions_changed"`
	Regression bool     `json:"regression"` // the first effect is for the worse, and `conditions_changed` is not set
	Effects    []Effect `json:"effects"`    // the most important first
	Notes      []string `json:"notes,omitempty"`
	// Before and `after` select the runs around the typical shift of the first effect.
	Before string `json:"before"`
	After  string `json:"after"`
	// Comparable is false if `before` and `after` have different workloads, which are never compared.
	Comparable bool `json:"comparable"`
	// Command is a shell command that compares `before` and `after`, or else reports both.
	Command string `json:"command"`
}

func newChange(c *history.Change) *Change {
	if c == nil {
		return nil
	}
	return &Change{
		Time:       c.Time,
		Sentence:   c.Sentence,
		Cause:      c.Cause,
		Events:     moreslices.Map(c.Events, newEvent),
		Conditions: c.Conditions,
		Regression: c.Regression,
		Effects:    moreslices.Map(c.Effects, newEffect),
		Notes:      c.Notes,
		Before:     c.Before,
		After:      c.After,
		Comparable: c.Comparable,
		Command:    c.Command,
	}
}

// Effect summarizes the shifts of one metric and part in one direction.
type Effect struct {
	Workload string      `json:"workload"`
	Name     string      `json:"metric"`
	Unit     metric.Unit `json:"unit"`
	Better   string      `json:"better"` // higher or lower; empty if that is unknown
	Part     HistoryPart `json:"part"`
	// Before, `after`, `effect`, `low` and `high` are those of the typical shift. The last three are fractions of the
	// earlier level, and are omitted if that is zero. For the error rate they are absolute differences. `low` and `high`
	// are omitted if a level has fewer than four results.
	Before float64  `json:"before"`
	After  float64  `json:"after"`
	Effect *float64 `json:"effect,omitempty"`
	Low    *float64 `json:"low,omitempty"`
	High   *float64 `json:"high,omitempty"`
	Worse  bool     `json:"worse"`
	// Drift is the relative change from one result to the next, if the change was gradual.
	Drift  float64  `json:"drift,omitempty"`
	Series []string `json:"series"` // the first is that of the typical shift
	Text   string   `json:"text"`
}

func newEffect(e history.Effect) Effect {
	return Effect{
		Workload: e.Workload,
		Name:     e.Name,
		Unit:     e.Unit,
		Better:   e.Better,
		Part:     newHistoryPart(e.Part),
		Before:   e.Before,
		After:    e.After,
		Effect:   e.Effect,
		Low:      e.Low,
		High:     e.High,
		Worse:    e.Worse,
		Drift:    e.Drift,
		Series:   e.Series,
		Text:     e.Text,
	}
}

// Event is a recorded difference between a result and the previous one.
type Event struct {
	Kind history.EventKind `json:"kind"`
	Key  string            `json:"key"`  // a selection key, "kernel", "client-placement", "hardware", "suite" or a method such as "warm-up"
	From string            `json:"from"` // empty if unset
	To   string            `json:"to"`
	Text string            `json:"text"` // a clause, such as "etcd went from 3.5.15 to 3.5.16"
	// Routine is set if the key changes very often, as a nightly build number does.
	Routine bool `json:"routine,omitempty"`
}

func newEvent(e history.Event) Event {
	return Event{
		Kind:    e.Kind,
		Key:     e.Key,
		From:    e.From,
		To:      e.To,
		Text:    e.Text,
		Routine: e.Routine,
	}
}

// Acceptance is a change that `history accept` has accepted, or that a gate proposes to accept.
type Acceptance struct {
	record.Acceptance
	Subject string `json:"subject"` // names the result or the series
}

func newAcceptance(a history.Acceptance) Acceptance {
	return Acceptance{
		Acceptance: a.Acceptance,
		Subject:    a.Subject,
	}
}

// HistorySeries is one configuration of a workload over time. It continues across versions, builds and machines, unless
// these were measured side by side.
type HistorySeries struct {
	Name     string `json:"name"` // does not include the workload
	Workload string `json:"workload"`
	Store    string `json:"store"`
	Nodes    int    `json:"nodes"`
	Threads  int    `json:"threads"`
	Results  int    `json:"results"` // how many results the series has
	// BaselineName names the series relative to which this one is analyzed, if there is one.
	BaselineName string       `json:"baseline,omitempty"`
	Acceptances  []Acceptance `json:"acceptances,omitempty"` // in the order of their results
}

func newHistorySeries(s *history.Series) *HistorySeries {
	if s == nil {
		return nil
	}
	return &HistorySeries{
		Name:         s.Name,
		Workload:     s.Workload,
		Store:        s.Store,
		Nodes:        s.Nodes,
		Threads:      s.Threads,
		Results:      s.Results,
		BaselineName: s.BaselineName,
		Acceptances:  moreslices.Map(s.Acceptances, newAcceptance),
	}
}

// HistoryPart identifies the operation, client group or phase that a line measures.
type HistoryPart struct {
	Phase string `json:"phase"`
	Group string `json:"group,omitempty"`
	Op    string `json:"op"`   // empty for a metric of a whole phase
	Name  string `json:"name"` // prefixed with its phase if it occurs in several
}

func newHistoryPart(p history.Part) HistoryPart { return HistoryPart(p) }
