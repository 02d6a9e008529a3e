package plot

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// fairness shows two things for each operation: each thread's successful operations
// relative to an equal share, and each thread's p99 latency.
func fairness(w *concluded.Workload, _ Options) (chart.Figure, error) {
	w, alone := multiThreaded(w)
	axis, starts := threadAxis(w)
	var shares, slowest []chart.Panel
	var drawn []comparison.Part
	var without missing
	relative := chart.Scale{Of: "ratio"}
	fair := chart.Rules{Y: []chart.Rule{{At: 1}}}
	for _, part := range w.Executed() {
		share, p99 := chart.Points{}, chart.Points{}
		empty := true
		for i, s := range w.Series {
			threads := threadsOf(w, s, part, starts[i])
			share.Series, p99.Series = append(share.Series, threads.share), append(p99.Series, threads.p99)
			empty = empty && len(threads.share) == 0
			if len(threads.p99) < len(threads.share) {
				without.sparse = []string{"the p99 of some threads"}
			}
		}
		if empty {
			without.latency(w, "threads of "+part.Name, part)
			continue
		}
		drawn = append(drawn, part)
		shares = append(shares, chart.Panel{YLabel: part.Name + ", share (1 = even split)", X: axis, Y: relative, Marks: []chart.Mark{fair, share}})
		slowest = append(slowest, chart.Panel{YLabel: part.Name + ", p99 latency", X: axis, Y: chart.Scale{Unit: chart.Time}, Marks: []chart.Mark{p99}})
		slowest[len(slowest)-1].Results = resultsOf(workload.FigureP99, part)
		addTargets(&slowest[len(slowest)-1], w, workload.FigureP99, part)
	}
	chart.Align(shares)
	chart.Match(slowest)
	if !slices.ContainsFunc(slowest, hasThreadP99) {
		slowest, without.sparse = nil, nil
		without.few = append(without.few, "per-thread p99")
	}
	f := figure("", "each point is one thread", w)
	if mayStateValues(w) && w.Series[0].Runs > 1 {
		f.Title = stateShares(shares)
	}
	f.Series, f.XLabel, f.Missing = legend(w), "client thread number", without.lines()
	f.Panels, f.Columns = arrangeInRows(shares, slowest)
	stateJain(&f, w, drawn)
	addNotes(&f, "latency is "+measuredFrom(w, drawn))
	if alone > 0 {
		addNotes(&f, format.Count(alone, "setup")+" with one thread omitted: nothing to compare")
	}
	return f, nil
}

// stateShares returns a title with the least and the greatest share of any thread, or "".
func stateShares(panels []chart.Panel) string {
	var all []float64
	for _, p := range panels {
		for _, point := range slices.Concat(p.Marks[len(p.Marks)-1].(chart.Points).Series...) {
			all = append(all, point.Y)
		}
	}
	if all == nil {
		return ""
	}
	low, high := format.Share(slices.Min(all)), format.Share(slices.Max(all))
	return "Threads get " + format.If(low != high, low+" to ") + high + " of an even share of the operations"
}

// severalThreads rejects a workload whose runs all have one thread.
func severalThreads(w *concluded.Workload) error {
	if wl, _ := multiThreaded(w); len(wl.Series) == 0 {
		err := usererr.Errorf(ErrOneThread, "all selected runs have one thread, but fairness needs runs with several threads")
		return usererr.With(usererr.RunThreadCounts, err)
	}
	return nil
}

// ErrOneThread marks errors for a selection whose runs all have one thread.
var ErrOneThread = errors.New("one thread")

// multiThreaded returns the workload without its single-threaded series, and the number of series
// removed.
func multiThreaded(w *concluded.Workload) (some *concluded.Workload, alone int) {
	of := w.Copy()
	of.Series = moreslices.Filter(w.Series, func(s *comparison.Series) bool {
		return slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return r.Threads > 1 })
	})
	return of, len(w.Series) - len(of.Series)
}

func hasThreadP99(p chart.Panel) bool {
	return slices.ContainsFunc(p.Marks[0].(chart.Points).Series, func(points []chart.Point) bool { return len(points) > 0 })
}

// threadAxis gives each series its own stretch of the axis with one label, so that no series hides another. It returns
// the position of each series' first thread.
func threadAxis(w *concluded.Workload) (axis *chart.Axis, starts []float64) {
	lasts := make([]int, len(w.Series))
	for i, s := range w.Series {
		for _, r := range s.Rows {
			lasts[i] = max(lasts[i], r.Threads-1, len(w.Details.Threads[r])-1)
		}
	}
	gap := max(slices.Max(lasts)/3, 1)
	axis = &chart.Axis{}
	start := 0
	for _, last := range lasts {
		starts = append(starts, float64(start))
		axis.Places = append(axis.Places, float64(start)+float64(last)/2)
		axis.Names = append(axis.Names, "0–"+format.Integer(last))
		axis.High = float64(start + last)
		start += last + gap
	}
	return axis, starts
}

// byThread holds a series' per-thread results, as medians over its runs.
type byThread struct{ share, p99 []chart.Point }

// threadsOf computes a series' per-thread points. The first thread is at `start`.
func threadsOf(w *concluded.Workload, s *comparison.Series, of comparison.Part, start float64) byThread {
	var shares, p99s [][]float64 // by thread, and then by run
	for _, totals := range totalsOf(w, s, of) {
		ops := int64(0)
		for _, t := range totals {
			ops += t.Ops
		}
		for i, t := range totals {
			if i == len(shares) {
				shares, p99s = append(shares, nil), append(p99s, nil)
			}
			shares[i] = append(shares[i], float64(t.Ops)*float64(len(totals))/float64(ops))
			if t.P99NS > 0 {
				p99s[i] = append(p99s[i], float64(t.P99NS))
			}
		}
	}
	var by byThread
	for i := range shares {
		x := start + float64(i)
		by.share = append(by.share, chart.Point{X: x, At: float64(i), Y: stats.Summarize(shares[i]).Value})
		if len(p99s[i]) == len(shares[i]) { // slow runs lack a p99, so a median of the others would be biased
			by.p99 = append(by.p99, chart.Point{X: x, At: float64(i), Y: stats.Summarize(p99s[i]).Value})
		}
	}
	return by
}

// totalsOf returns the per-thread totals of each run in which any operation succeeded.
func totalsOf(w *concluded.Workload, s *comparison.Series, of comparison.Part) [][]comparison.ThreadTotal {
	o := s.Operation(of)
	if o == nil {
		return nil
	}
	var all [][]comparison.ThreadTotal
	for _, r := range o.Rows {
		if totals := w.Details.Threads[r]; slices.ContainsFunc(totals, func(t comparison.ThreadTotal) bool { return t.Ops > 0 }) {
			all = append(all, totals)
		}
	}
	return all
}

// jain returns the fairness index of Jain, Chiu and Hawe. It is 1 if all threads did equal work,
// and 1/n if one of n threads did everything.
func jain(totals []comparison.ThreadTotal) float64 {
	sum, squares := 0.0, 0.0
	for _, t := range totals {
		x := float64(t.Ops)
		sum, squares = sum+x, squares+x*x
	}
	return min(sum*sum/(float64(len(totals))*squares), 1)
}

// stateJain puts the lowest Jain fairness index into the subtitle, and that of each series into the caption.
func stateJain(f *chart.Figure, w *concluded.Workload, parts []comparison.Part) {
	type index struct {
		name  string
		value float64
	}
	var all []index
	for _, s := range w.Series {
		least := index{s.Label, 2} // no index exceeds 1, so 2 means that there is none
		for _, p := range parts {
			var values []float64
			for _, totals := range totalsOf(w, s, p) {
				values = append(values, jain(totals))
			}
			if len(values) > 0 {
				least.value = min(least.value, stats.Summarize(values).Value)
			}
		}
		if least.value <= 1 {
			all = append(all, least)
		}
	}
	slices.SortStableFunc(all, func(a, b index) int { return cmp.Compare(a.value, b.value) })
	var said []string
	for _, i := range all {
		said = append(said, fmt.Sprintf("%s %.3f", i.name, i.value))
	}
	if len(all) > 0 {
		f.Subtitle += fmt.Sprintf(". The lowest of Jain's fairness indexes is %.3f (1 = even)", all[0].value)
		f.Caption = append(f.Caption, "Jain's fairness index of the least fair operation: "+strings.Join(said, "; "))
	}
}
