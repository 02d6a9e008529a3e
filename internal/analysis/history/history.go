// Package history divides runs into series over time, finds the changes of level in their metrics,
// and attributes each change to the versions, options or machines that changed with it.
//
// Call [SeriesOf], add a [Line] for each metric, and then call [History.Analyze]. [Line.Stand]
// supplies the evidence for a threshold, which package gate judges.
//
// A result is the average of a series in one experiment, or of imported runs less than an hour apart.
// A level is the typical value of at least four consecutive results. A gradual change is attributed
// to no event, and can hide a small step: with 3 % noise, one of 8 % often disappears in it.
//
// A gate tests every series every night, so it needs stronger evidence than the list of changes.
package history

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// History is series over time, and their changes.
type History struct {
	Selection   string    // the expression that selected the runs
	From, Until time.Time // the start times of the first and last selected runs
	Margin      float64   // the smallest relative change that is listed
	Omitted     int       // number of selected runs without a result
	Violated    []Run     // the selected runs that failed verification
	Series      []*Series // those of a workload are adjacent
	Marks       []*Mark   // a gate has none

	// Analyze sets the remaining fields.
	Headline    string
	Changes     []*Change // the most important first
	Small       int       // number of changes below the margin
	Unconfirmed []string  // the newest results that left their level, but are too few for a new one
	Recent      []Effect  // one for each of Unconfirmed
	Recurring   []string  // the lines whose bad results keep coming back
	Values      []string  // the results of the series that are too short to search
	Violation   string    // names the Violated runs
	Ignored     string    // see List.Ignored
	Notes       []string

	level float64 // significance level for one test of each line, at a given position
}

// Analyze finds and describes the changes. If nothing changed, fewer than 5 % of histories list a
// change, however many series and metrics they have.
func (h *History) Analyze() {
	found := h.detect()
	h.group(h.withoutMarkedDrifts(append(found, h.addMarks()...)))
	h.describe()
}

// Alerts returns the notes that no view may shorten or omit.
func (h *History) Alerts() []string {
	return slices.DeleteFunc([]string{h.Violation, h.Ignored}, func(text string) bool { return text == "" })
}

// lines returns the lines of all series.
func (h *History) lines() (all []*Line) {
	for _, s := range h.Series {
		all = append(all, s.Lines...)
	}
	return all
}

// Series is one configuration of a workload over time. It continues across versions, builds and
// machines, unless these were measured side by side.
type Series struct {
	Name, Workload, Store string
	Side, Setup           string  // for people: the store or its named setup, and the rest of the name
	Points                []Point // in time order
	Events                []Event // in time order
	Lines                 []*Line

	Keys       []string // the keys whose values separate series, and change within one only by an upgrade
	Concurrent []string // the event keys whose values were measured side by side
	Lanes      []string // the series' value of each of those, in words; it may be empty
	Breaks     []int    // the points at which the machine or the workload changed
	Baseline   *Series  // see FindBaselines

	setupInWords string // Setup for a sentence, which has no column heading to explain it
}

// Point is the runs of a series in one experiment or, for imported runs, in one session.
type Point struct {
	Time time.Time
	Runs []Run
}

// Metric says how to compare the values of a line.
type Metric struct {
	Name           string
	Unit           metric.Unit
	Better         string  // empty if neither direction is better
	AbsoluteMargin float64 // replaces the history's margin if the unit is a fraction
}

// Part identifies the operation, client group or phase that a line measures.
type Part struct{ Phase, Group, Op, Name string }

// Line is one metric of one part of a series.
type Line struct {
	Series   *Series
	Metric   Metric
	Part     Part
	Subject  string    // names the metric and the part
	Primary  bool      // one of the workload's primary metrics
	Named    bool      // the user asked for the metric
	Values   []float64 // by point; NaN if unknown
	Measured []float64 // the same, but never relative
	Current  bool      // the newest point has the part, even if its value is unknown
	Relative bool      // the values are ratios to the series' baseline, times its median
	Scale    float64   // if Relative, that median
	Unpaired []float64 // if Relative, the values at the points before the baseline was first measured
	Fixed    bool      // the line is the baseline of another, so its changes are the machine's
	// WhyInvalid returns why the value at a point must not be used, or "".
	WhyInvalid func(point int) string

	// Analyze sets the remaining fields.
	Searched bool     // the line has enough values to find a change
	Shifts   []*Shift // in time order, including those below the margin
	Segments stats.Segments

	recent   *Shift // see History.Unconfirmed
	drifts   []*Shift
	outliers []*Shift
	ignored  []int // the points that History.IgnoreInvalid hid
}

// Change is a set of shifts that have the same cause, or that happened together without a recorded
// cause.
type Change struct {
	Time       time.Time // of the first result at the new level
	Sentence   string
	Cause      string // a clause on the events
	Events     []Event
	Conditions bool // the machine or the workload changed
	Regression bool
	Effects    []Effect // the most important first
	Notes      []string
	Shifts     []*Shift

	Before, After string // selections of the runs around the first effect
	Comparable    bool   // both selections have the same workload
	Command       string
	ExtraMetric   string // a metric that Command must request
}

// Effect is the shifts of one metric and part in one direction.
type Effect struct {
	Typical *Shift // the shift of median size
	Shifts  []*Shift
	Series  []string // the first is that of Typical
	Text    string
}
