package kinds

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/hint"
)

// ErrBy marks errors for keys that runs cannot be compared by.
var ErrBy = errors.New("compared by")

// verdict plots the differences from the comparison tables, with their confidence intervals,
// around a zero line. It has a panel for each metric.
func verdict(l *comparison.Workload, o Options) (chart.Figure, error) {
	keys := strings.Split(o.By, ",")
	if o.By == "" {
		keys = []string{l.Contrast()}
	}
	if keys[0] == "" {
		return chart.Figure{}, errkind.Errorf(ErrBy, "the selected runs differ only in when they ran: there is nothing to compare them by")
	}
	for _, name := range keys {
		if key, known := selection.Lookup(name); !known || key.Of == selection.Operations {
			return chart.Figure{}, hint.With(hint.ChangeBy, errkind.Errorf(ErrBy, "cannot compare: %s", selection.NoKeyOfRuns(name)))
		}
	}
	criteria, err := comparison.WithMargin(o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	all, err := (&comparison.Comparison{Workloads: []*comparison.Workload{l}}).By(keys, o.Versus)
	if err != nil {
		return chart.Figure{}, err
	}
	d := all[0]
	judged := criteria.Judge(all)
	f := figure("Differences from "+sideOf(keys, d.Sides[0].Name), "each group compared with the baseline", l)
	s := newSides(l, d, keys)
	f.Series = s.legend
	for _, table := range d.Tables {
		if panel, some := s.panel(table); some {
			f.Panels = append(f.Panels, panel)
		}
	}
	if len(f.Panels) == 0 && s.nothing == 0 {
		return f, errkind.Errorf(ErrBy, "no two groups have a measurement in common: the runs also differ in %s; compare by that as well, or narrow the selection", strings.Join(d.Keys, ", "))
	}
	f.Notes = []string{"hollow: too few repeats to show a difference"}
	if judged > 0 {
		f.Notes = judgement(d)
	}
	var said []string
	for _, v := range verdictNames {
		if n := s.verdicts[v]; n > 0 {
			said = append(said, fmt.Sprintf("%s %s", format.Integer(n), v))
		}
	}
	if len(said) > 0 {
		f.Notes = append(f.Notes, "verdicts: "+strings.Join(said, ", "))
	}
	if s.incomparable[comparison.UnequalGuarantees] {
		f.Notes = append(f.Notes, "different: the guarantees differ, so neither group is better")
	}
	if s.incomparable[comparison.DifferentTransports] {
		f.Notes = append(f.Notes, "different: one group runs in-process and the other over sockets, so neither is better")
	}
	if len(d.Gaps) > 0 {
		g := d.Gaps[0]
		f.Missing = append(f.Missing, fmt.Sprintf("%s not compared, such as %s of %s: %s", format.Count(len(d.Gaps), "result"), g.Metric, g.Name, g.Reason))
	}
	if s.nothing > 0 {
		f.Missing = append(f.Missing, format.Count(s.nothing, "difference")+" from or to zero: no percentage to show")
	}
	f.Warnings = append(slices.Clone(f.Warnings), d.Warnings...)
	return f, nil
}

// verdictNames lists the possible results of [verdictName], in the order in which a chart
// lists their counts.
var verdictNames = []string{
	string(comparison.Better), string(comparison.Worse), string(comparison.Different), string(comparison.Equivalent),
	string(comparison.Inconclusive), string(comparison.TooFew), string(comparison.NotTested),
}

// verdictName returns the more specific of a cell's verdict and its outcome.
func verdictName(c comparison.Cell) string {
	if c.Verdict == comparison.Same {
		return string(c.Outcome)
	}
	return string(c.Verdict)
}

// judgement explains the markers, and gives the confidence levels of the intervals.
func judgement(d *comparison.Differences) []string {
	var levels []string
	for _, c := range d.Compared() {
		if !cmp.Or(c.Absolute, c.Difference).Known() {
			continue
		}
		level := format.Confidence(c.Confidence) + " for secondary metrics"
		if c.Primary {
			level = format.Confidence(c.Confidence) + " for " + d.Primary
		}
		if !slices.Contains(levels, level) {
			levels = append(levels, level)
		}
	}
	notes := []string{fmt.Sprintf("filled: different; circled: worse; hollow: equivalent if the interval is within the dashed lines (±%s %%), otherwise inconclusive", format.Exact(100*d.Margin))}
	if len(levels) > 0 {
		notes = append(notes, "confidence, corrected for the number of tests: "+strings.Join(levels, ", "))
	}
	return notes
}

// sideOf formats a side's name like a series name.
func sideOf(keys []string, name string) string {
	values := strings.Split(name, ",")
	if len(values) != len(keys) {
		return name
	}
	return selection.Name(keys, values)
}

// sides holds the series of a verdict chart: one for each non-baseline side and each combination
// of the keys that vary within sides.
type sides struct {
	values [][]string // the combinations of values of Differences.Keys
	legend []chart.Series
	margin float64

	verdicts     map[string]int
	incomparable map[string]bool // the reasons for the verdict comparison.Different
	nothing      int             // the number of differences that cannot be plotted because a median is zero
}

func newSides(l *comparison.Workload, d *comparison.Differences, keys []string) *sides {
	s := &sides{margin: d.Margin, verdicts: map[string]int{}, incomparable: map[string]bool{}}
	for _, table := range d.Tables {
		for _, row := range table.Rows {
			if !slices.ContainsFunc(s.values, func(v []string) bool { return slices.Equal(v, row.Values) }) {
				s.values = append(s.values, row.Values)
			}
		}
	}
	for _, side := range d.Sides[1:] {
		of := strings.Split(side.Name, ",")
		for _, values := range s.values {
			store := l.Runs[0].Store
			if i := slices.Index(d.Keys, "store"); i >= 0 {
				store = values[i]
			}
			if i := slices.Index(keys, "store"); i >= 0 && len(of) == len(keys) {
				store = of[i]
			}
			s.legend = append(s.legend, chart.Series{Words: append([]string{sideOf(keys, side.Name)}, words(d.Keys, values)...), Store: store})
		}
	}
	return s
}

// steep is the spread of ratios at which the axis becomes logarithmic. On a logarithmic
// axis, halving and doubling are equally far from the baseline.
const steep = 4

// panel shows the differences in a metric, and counts the verdicts.
func (s *sides) panel(table comparison.Table) (panel chart.Panel, some bool) {
	name, margin, absolute := table.Name, s.margin, table.Unit == comparison.Fraction
	switch m := metric.Of(name); {
	case absolute:
		name, margin = m.Label+" in percentage points", 0 // the margin is relative, so it does not apply to absolute differences
	case m.Group == metric.Resources:
		name = m.Label
	}
	panel.YLabel = name + ", " + map[string]string{"higher": "more", "lower": "less"}[table.Better] + " is better"
	placeOf := map[string]int{}
	for _, row := range table.Rows {
		if _, known := placeOf[row.Name]; !known {
			placeOf[row.Name] = len(panel.Groups)
			panel.Groups = append(panel.Groups, row.Name)
		}
	}
	mark := chart.Differences{Shown: chart.Flags{}, Worse: chart.Flags{}, Margin: margin}
	for range s.legend {
		n := len(panel.Groups)
		mark.Estimates = append(mark.Estimates, make([]stats.Estimate, n))
		mark.Shown, mark.Worse = append(mark.Shown, make([]bool, n)), append(mark.Worse, make([]bool, n))
	}
	least, greatest := 1.0, 1.0 // the range of ratios to the baseline
	for _, row := range table.Rows {
		place := placeOf[row.Name]
		of := slices.IndexFunc(s.values, func(v []string) bool { return slices.Equal(v, row.Values) })
		for side, cell := range row.Cells[1:] {
			if cell.Difference == nil {
				continue
			}
			s.verdicts[verdictName(cell)]++
			if cell.Verdict == comparison.Different {
				s.incomparable[cell.Incomparable()] = true
			}
			d := cmp.Or(cell.Absolute, cell.Difference)
			if math.IsNaN(d.Effect) || math.IsInf(d.Effect, 0) || d.Effect <= -1 && !absolute {
				s.nothing++
				continue
			}
			i := side*len(s.values) + of
			some = true
			mark.Estimates[i][place] = stats.Estimate{Value: d.Effect, Low: d.Low, High: d.High, N: d.B}
			mark.Shown[i][place] = slices.Contains([]comparison.Verdict{comparison.Better, comparison.Worse, comparison.Different}, cell.Verdict)
			mark.Worse[i][place] = cell.Verdict == comparison.Worse
			least, greatest = min(least, 1+d.Effect), max(greatest, 1+d.Effect)
		}
	}
	panel.Y.Unit = chart.Percent
	if greatest/least >= steep && !absolute {
		panel.Y = chart.Scale{Unit: chart.Ratio, Log: true}
		mark.Zero = 1
		for _, values := range mark.Estimates {
			for j, e := range values {
				values[j] = ratio(e)
			}
		}
	}
	panel.Marks = []chart.Mark{mark}
	return panel, some
}

// ratio converts a relative difference to a ratio.
func ratio(e stats.Estimate) stats.Estimate {
	if e.N == 0 {
		return e
	}
	const tiny = 1e-9 // stands in for zero, which has no logarithm
	return stats.Estimate{Value: 1 + e.Value, Low: max(1+e.Low, tiny), High: 1 + e.High, N: e.N}
}
