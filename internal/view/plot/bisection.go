package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// A Bisection is the data of a bisection's chart. Outcome, Reason, State and Skipped have the values
// of the bisection's JSON output, such as "culprit", "spread", "like-good" and "does-not-build".
type Bisection struct {
	Store, Workload string // the workload with its version
	Metric          comparison.RunMetric
	Part            string // the phase or operation, such as set; may be empty
	Binaries        bool   // the revisions are ready binaries instead of commits

	Revisions []BisectionRevision // all revisions from the good to the bad end, including those not measured

	Outcome, Reason string
	Good, Bad       int               // indexes in Revisions; the change lies after Good, up to and including Bad
	Ends, Effect    *stats.Difference // the changes between the ends, and from Good to Bad; nil if not measured
}

// A BisectionRevision is one commit or binary of a [Bisection].
type BisectionRevision struct {
	Name, Subject  string
	State, Skipped string
	Level          stats.Estimate // N is the number of rounds, and 0 if the revision was not measured
}

// Figure draws the metric over the measured revisions. It returns [chart.ErrEmpty] if there are none.
//
// The revisions are evenly spaced, because on a true scale most would crowd around the culprit.
func (b Bisection) Figure() (chart.Figure, error) {
	places := b.places()
	series, points := b.points(places)
	if len(series) == 0 {
		return chart.Figure{}, usererr.Errorf(chart.ErrEmpty, "there is nothing to draw: no %s was measured", b.noun())
	}
	first, last := b.Revisions[0], b.Revisions[len(b.Revisions)-1]
	axis, ticks := b.axis(places)
	marks, rules := b.backdrop(places)
	for _, end := range []struct {
		label string
		level stats.Estimate
	}{{"good end", first.Level}, {"bad end", last.Level}} {
		if hasLevel(end.level) {
			rules.Y = append(rules.Y, chart.Rule{At: end.level.Value, Label: end.label})
		}
	}
	measured := slices.Concat(points...)
	scale := scaleOf(b.Metric.Unit)
	scale.Log = spansWidely(heights([]curve{{points: measured}}))
	claim, details := b.finding()
	f := chart.Figure{
		Title:    slide.Title(claim, "Which "+b.noun()+" made the difference?"),
		Subtitle: details,
		Conditions: []string{fmt.Sprintf("%s ran %s on %s of the %s from %s to %s.",
			storename.Label(b.Store), b.Workload, format.Integer(len(measured)), b.count(len(b.Revisions)), first.Name, last.Name)},
		Series: series,
		XLabel: ticks + ", oldest first, evenly spaced",
		Panels: []chart.Panel{{
			YLabel: strings.TrimPrefix(b.Part+", "+cmp.Or(b.Metric.Label(), b.Metric.Name), ", "),
			X:      axis, Y: scale, Marks: append(marks, rules, chart.Points{Series: points}),
		}},
		Missing:    b.skipped(),
		Provenance: chart.Provenance{Kind: "bisect", Workload: b.Workload},
	}
	if f.Title != claim {
		f.Subtitle = strings.TrimSpace(claim + ". " + details)
	}
	method := "Each point is one run."
	if f.Intervals() {
		corrected := !slices.ContainsFunc(measured, func(p chart.Point) bool { return p.Y <= 0 })
		method = "Whiskers are 95 % confidence intervals." + format.If(corrected, " The ends' runs correct the values for drift.")
	}
	f.Notes = []string{method}
	return f, nil
}

func (b Bisection) is(outcome culprit.Outcome) bool { return b.Outcome == string(outcome) }

// located reports whether Good and Bad enclose a change.
func (b Bisection) located() bool { return b.is(culprit.Culprit) || b.is(culprit.Range) }

func (b Bisection) noun() string {
	if b.Binaries {
		return "binary"
	}
	return "commit"
}

func (b Bisection) count(n int) string {
	if b.Binaries && n != 1 {
		return format.Integer(n) + " binaries"
	}
	return format.Count(n, b.noun())
}

// bisectionReasons says why a bisection names no culprit.
var bisectionReasons = map[culprit.Reason]string{
	culprit.DoesNotBuild: "some do not build",
	culprit.NotMeasured:  "some could not be measured",
	culprit.Unfinished:   "the search is unfinished",
	culprit.Spread:       "several of them contribute",
	culprit.TooNoisy:     "the runs are too noisy",
	culprit.NotConfirmed: "the suspect was not confirmed",
}

// finding returns the answer in one line, and its details.
func (b Bisection) finding() (claim, details string) {
	subject := strings.TrimSpace(b.Part + " " + cmp.Or(metric.Of(b.Metric.Name).Short, b.Metric.Name))
	var by string
	if hasEffect(b.Effect) {
		by = " by " + format.Change(b.Effect.Effect)
	}
	effect := effectAfter("the estimate is ", b.Ends)
	if b.located() {
		effect = effectAfter("the change is ", b.Effect)
	}
	var place string
	switch {
	case b.is(culprit.Culprit):
		claim = b.Revisions[b.Bad].Name + " changed " + subject + by
		place = format.If(b.Revisions[b.Bad].Subject != "", fmt.Sprintf("“%.100s”", b.Revisions[b.Bad].Subject))
	case b.is(culprit.NoDifference):
		claim = "The ends do not differ in " + subject
	case b.is(culprit.Range):
		claim = "A range of " + b.count(b.Bad-b.Good) + " changed " + subject + by
		place = "it begins after " + b.Revisions[b.Good].Name + " and ends with " + b.Revisions[b.Bad].Name
	case b.Reason == string(culprit.Invalid):
		return "Do the ends differ in " + subject + "?", "Not judged: the runs are failing, invalid or too few."
	default:
		claim = "Do the ends differ in " + subject + "?"
		place = "inconclusive"
	}
	facts := []string{place, bisectionReasons[culprit.Reason(b.Reason)], effect}
	return claim, asSentence(strings.Join(slices.DeleteFunc(facts, func(fact string) bool { return fact == "" }), "; "))
}

func hasEffect(d *stats.Difference) bool {
	return d != nil && !math.IsNaN(d.Effect) && !math.IsInf(d.Effect, 0)
}

// effectAfter returns a prefix and an effect with its interval, or nothing if the effect is unknown.
func effectAfter(prefix string, d *stats.Difference) string {
	switch {
	case !hasEffect(d):
		return ""
	case !d.Known():
		return prefix + format.Change(d.Effect)
	}
	return prefix + format.Change(d.Effect) + " " + format.Changes(d.Low, d.High)
}

func hasLevel(e stats.Estimate) bool {
	return e.N > 0 && !math.IsNaN(e.Value) && !math.IsInf(e.Value, 0)
}

// places returns the revisions that have a position on the x axis: the ends, the bounds of the
// change, the measured revisions, and the first of each series of skipped revisions between those.
func (b Bisection) places() (places []int) {
	skipping := false
	for i, r := range b.Revisions {
		isEnd := i == 0 || i == len(b.Revisions)-1
		boundsChange := b.located() && (i == b.Good || i == b.Bad)
		beginsSkip := r.Skipped != "" && !skipping
		if isEnd || boundsChange || beginsSkip || hasLevel(r.Level) {
			places = append(places, i)
			skipping = r.Skipped != ""
		}
	}
	return places
}

// points returns a series for each state that a measured revision has.
func (b Bisection) points(places []int) (series []chart.Series, points [][]chart.Point) {
	states := []struct {
		state culprit.State
		name  string
		hue   int
	}{{culprit.LikeGood, "like good", 1}, {culprit.LikeBad, "like bad", 2}, {culprit.Between, "in between", 3}, {culprit.Unknown, "inconclusive", chart.Grey}}
	byState := make([][]chart.Point, len(states))
	for x, i := range places {
		r := b.Revisions[i]
		entry := len(states) - 1 // any other state counts as inconclusive
		for j, s := range states {
			if r.State == string(s.state) {
				entry = j
			}
		}
		if hasLevel(r.Level) {
			byState[entry] = append(byState[entry], chart.Point{X: float64(x), Y: r.Level.Value, Up: r.Level, Flagged: b.is(culprit.Culprit) && i == b.Bad})
		}
	}
	for j, s := range states {
		if len(byState[j]) > 0 {
			series = append(series, chart.Series{Words: []string{s.name}, Store: b.Store, Hue: s.hue})
			points = append(points, byState[j])
		}
	}
	return series, points
}

// axis returns the x axis, and says what its ticks are: names if they fit, and otherwise positions.
func (b Bisection) axis(places []int) (axis *chart.Axis, ticks string) {
	const (
		room   = 76 // characters of all names
		digits = 7  // of a commit's hash
	)
	axis = &chart.Axis{Low: -0.5, High: float64(len(places)) - 0.5}
	longest := 0
	for x, i := range places {
		name := []rune(b.Revisions[i].Name)
		if !b.Binaries {
			name = name[:min(len(name), digits)]
		}
		longest = max(longest, len(name))
		axis.Places, axis.Names = append(axis.Places, float64(x)), append(axis.Names, string(name))
	}
	if longest*len(places) <= room {
		return axis, b.noun()
	}
	for x, i := range places {
		axis.Names[x] = format.Integer(i)
	}
	return axis, b.noun() + " number (0 is the good end)"
}

// backdrop marks the culprit or the range, and the skipped revisions.
func (b Bisection) backdrop(places []int) (marks []chart.Mark, rules chart.Rules) {
	if b.located() {
		from, to := float64(slices.Index(places, b.Good))+0.5, float64(slices.Index(places, b.Bad))+0.5
		label := "range of " + b.count(b.Bad-b.Good)
		if b.is(culprit.Culprit) {
			label = b.Revisions[b.Bad].Name
		}
		marks = append(marks, chart.Bands{{From: from, To: to}})
		rules.X = []chart.Rule{{At: from, Label: label}}
	}
	for x, i := range places {
		if b.Revisions[i].Skipped != "" { // a mark of its own, because Spans shades only every other span
			marks = append(marks, chart.Spans{{From: float64(x) - 0.35, To: float64(x) + 0.35, Label: "skipped"}})
		}
	}
	return marks, rules
}

// skipped returns a note about the skipped revisions, if there are any.
func (b Bisection) skipped() []string {
	var unbuilt, unmeasured int
	for _, r := range b.Revisions {
		if r.Skipped == string(culprit.DoesNotBuild) {
			unbuilt++
		} else if r.Skipped != "" {
			unmeasured++
		}
	}
	var counts []string
	if unbuilt > 0 {
		counts = append(counts, b.count(unbuilt)+" did not build")
	}
	if unmeasured > 0 {
		counts = append(counts, b.count(unmeasured)+" could not be measured")
	}
	if counts == nil {
		return nil
	}
	return []string{"skipped: " + strings.Join(counts, ", ")}
}
