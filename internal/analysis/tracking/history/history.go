// Package history divides runs into series over time, finds the changes of level in their metrics,
// and attributes each change to the versions, options or machines that changed with it.
//
// Call [SeriesOf], add a [Line] for each metric, and then call [History.Analyze]. [Line.Stand]
// supplies the evidence for a threshold, which package judge decides.
//
// A result is the average of a series in one experiment, or of imported runs less than an hour apart.
// A level is the typical value of at least four consecutive results. A gradual change is attributed
// to no event, and can hide a small step: with 3 % noise, one of 8 % often disappears in it.
//
// Changes come from a search of each line, and from a test against the other stores, which needs fewer results.
// Both add shifts to the same lines, so every view of a change has one date. [Tables] line up the experiments'
// own results, and take their changes from a History.
//
// A gate tests every series every night, so it needs stronger evidence than the list of changes.
package history

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// History is series over time, and their changes. The caller sets the selection, the period, the margin, the series and the
// fields from Omitted to SearchOnly. [History.Analyze] sets the others.
type History struct {
	Selection string // the expression that selected the runs
	Headline  string
	From      time.Time // From and Until are the start times of the first and last selected runs
	Until     time.Time
	Margin    float64 // the smallest relative change that is listed, as a fraction
	// Changes has one entry for each cause, the most important first.
	Changes []*Change
	// Small counts the changes that are not listed, because they are below the margin.
	Small int
	// Unconfirmed describes the newest results that have left their level, but are too few to
	// form a new level.
	Unconfirmed []string
	// Recurring describes the bad results that keep coming back without forming a level.
	Recurring []string
	// Values lists the results of the series that are too short to search.
	Values []string
	Notes  []string
	Series []*Series // those of a workload are adjacent

	Omitted    int        // number of selected runs without a result
	Violated   []KeyedRun // the selected runs that failed verification
	SearchOnly bool       // omit the test against controls, as a gate does

	Recent    []Effect // one for each of Unconfirmed
	Violation string   // names the Violated runs
	Ignored   string   // see List.Ignored

	level float64 // significance level for one test of each line, at a given position
}

// Analyze finds and describes the changes. If nothing changed, fewer than 5 % of histories list a
// change, however many series and metrics they have.
func (h *History) Analyze() {
	h.Changes = []*Change{}
	found := h.detect()
	if !h.SearchOnly {
		found = append(found, h.testAgainstControls()...)
	}
	for _, l := range h.lines() {
		l.findOutliers()
	}
	h.group(slices.DeleteFunc(found, func(s *Shift) bool { return s.Line.driftsAt(s.At) }))
	h.describe()
	h.Notes = append(h.Alerts(), h.Notes...)
}

// Alerts returns the first notes, which no view may shorten or omit.
func (h *History) Alerts() []string {
	return slices.DeleteFunc([]string{h.Violation, h.Ignored}, func(text string) bool { return text == "" })
}

func (h *History) lines() (all []*Line) {
	for _, s := range h.Series {
		all = append(all, s.Lines...)
	}
	return all
}

// Series is one configuration of a workload over time. It continues across versions, builds and
// machines, unless these were measured side by side.
type Series struct {
	Name     string // does not include the workload
	Workload string
	Store    string
	Nodes    int
	Threads  int
	Results  int // number of points
	// BaselineName names the series relative to which this one is analyzed, if there is one.
	BaselineName string
	Acceptances  []Acceptance // in the order of their points

	Names       storename.Names // of the stores of its workload
	Label       string          // the Name for a reader
	Side, Setup string          // for people: the store or its named setup, and the rest of the name
	Points      []Point         // in time order
	Events      []Event         // in time order
	Lines       []*Line

	Keys       []string // the keys whose values separate series, and change within one only by an upgrade
	Concurrent []string // the event keys whose values were measured side by side
	Lanes      []string // the series' value of each of those, in words; it may be empty
	Breaks     []int    // the points at which the machine or the workload changed
	Baseline   *Series  // see FindBaselines

	setupInWords string // Setup for a sentence, which has no column heading to explain it
}

// Newest returns the last point.
func (s *Series) Newest() Point { return s.Points[len(s.Points)-1] }

// LastBreak returns the first point on the current machine and workload version.
func (s *Series) LastBreak() int {
	if len(s.Breaks) == 0 {
		return 0
	}
	return s.Breaks[len(s.Breaks)-1]
}

// Point is the runs of a series in one experiment or, for imported runs, in one session.
// Repeats share the conditions of their time, so they are not separate points.
type Point struct {
	Time time.Time
	Runs []KeyedRun
}

// Scale says how to compare the values of a line.
type Scale struct {
	Name           string
	Unit           metric.Unit
	Better         string  // higher or lower; empty if that is unknown
	AbsoluteMargin float64 // replaces the history's margin if the unit is a fraction
}

// Part identifies the operation, client group or phase that a line measures.
type Part struct {
	Phase string
	Group string // the client group
	Op    string // empty for a metric of a whole phase
	Name  string // prefixed with its phase if it occurs in several
}

func (p Part) overlaps(other Part) bool {
	agree := func(a, b string) bool { return a == b || a == "" || b == "" }
	return p.Phase == other.Phase && agree(p.Group, other.Group) && agree(p.Op, other.Op)
}

// Line is one metric of one part of a series.
type Line struct {
	Series   *Series
	Metric   Scale
	Part     Part
	Subject  string    // names the metric and the part
	Primary  bool      // one of the workload's primary metrics
	Main     bool      // the one by which the workload's own answer ranks
	Paced    bool      // a throughput at a fixed request rate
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
	// Runs returns the values of a point's runs, in the order of their rounds. Only lines that have it are tested against controls.
	Runs func(point int) []float64

	// Analyze sets the remaining fields.
	Searched bool     // the line has enough values to find a change
	Shifts   []*Shift // in time order, including those below the margin
	Segments stats.Segments

	recent   *Shift // see History.Unconfirmed
	drifts   []*Shift
	outliers []*Shift
	ignored  []int // the points that History.IgnoreInvalid hid

	peers      []*Line     // the same metric, part and setup of all sides, including the line itself
	usable     map[int]int // the points with a valid, positive value, by occasion
	lastTested int         // the newest point that the test against controls compared with an earlier one, or 0
}

// Change is a set of shifts that have the same cause, or that happened together without a
// recorded cause.
type Change struct {
	Time time.Time // of the first result at the new level
	// Sentence gives the date, the most important effect and the cause.
	Sentence string
	// Cause is a clause on the events, such as "when etcd went from 3.5.15 to 3.5.16".
	Cause  string
	Events []Event // empty if nothing recorded changed
	// Conditions is set if the machine or the workload changed. The change then says nothing about
	// the store.
	Conditions bool
	Regression bool     // the first effect is for the worse, and Conditions is not set
	Effects    []Effect // the most important first
	Notes      []string
	// Before and After select the runs around the typical shift of the first effect.
	Before string
	After  string
	// Comparable is false if Before and After have different workloads, which are never compared.
	Comparable bool
	// Command is a shell command that compares Before and After, or else reports both.
	Command string
	// ExtraMetric is a metric that Command must request, because it is not a primary metric.
	ExtraMetric string
	// Flags is the end of Command that [Change.AddFlags] has added.
	Flags string

	Shifts []*Shift
}

// AddFlags appends flags to the command. They must begin with a space.
func (c *Change) AddFlags(flags string) {
	c.Command += flags
	c.Flags += flags
}

// Effect summarizes the shifts of one metric and part in one direction.
type Effect struct {
	Workload string
	Scale
	Part Part
	// Before, After, Effect, Low and High are those of the typical shift. The last three are
	// fractions of the earlier level, and are omitted if that is zero. For the error rate they are
	// absolute differences. Low and High are omitted if a level has fewer than four results.
	Before float64
	After  float64
	Effect *float64
	Low    *float64
	High   *float64
	Worse  bool
	// Drift is the relative change from one result to the next, if the change was gradual.
	Drift  float64
	Series []string // the first is that of the typical shift
	Text   string

	// The effects of a Claim and of History.Recent have only Series and these fields.
	Typical *Shift // the shift of median size
	Shifts  []*Shift
}

// copyTypical sets the fields that repeat the typical shift.
func (e *Effect) copyTypical() {
	s := e.Typical
	e.Workload = s.Line.Series.Workload
	e.Scale = s.Line.Metric
	e.Part = s.Line.Part
	e.Before, e.After = s.Before, s.After
	e.Effect = finiteOrNil(s.Effect)
	e.Low, e.High = finiteOrNil(s.Low), finiteOrNil(s.High)
	e.Worse = s.Worse
	e.Drift = s.Rate
}

func finiteOrNil(v float64) *float64 {
	if math.IsInf(v, 0) || math.IsNaN(v) {
		return nil
	}
	return &v
}
