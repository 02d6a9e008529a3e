package results_test

import (
	"fmt"
	"html"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// judgedPair is what a view may say about two sides.
type judgedPair struct {
	ratio  finding.Ratio
	unlike string
}

func (p judgedPair) equals(other judgedPair) bool {
	near := func(a, b float64) bool { return a == b || math.Abs(a/b-1) < 1e-6 || math.IsNaN(a) && math.IsNaN(b) }
	a, b := p.ratio, other.ratio
	sameNumbers := near(a.Value, b.Value) && near(a.Low, b.Low) && near(a.High, b.High) && a.Confidence == b.Confidence
	return sameNumbers && a.Outcome == b.Outcome && a.Repeats == b.Repeats && a.Unknown() == b.Unknown() && p.unlike == other.unlike
}

// pairIn looks up the row of a ranking in a table that was judged apart from it.
func pairIn(d *difference.Differences, r summary.Ranking, versus, side string) (judgedPair, error) {
	index := func(name string) int {
		return slices.IndexFunc(d.Sides, func(s *difference.Side) bool { return s.Name == name })
	}
	t := d.Table(d.Primary)
	for _, row := range t.AllRows() {
		if row.Part() == r.Row.Part() && slices.Equal(row.Values, r.Values) {
			return judgedPair{row.Ratio(t.RunMetric, index(versus), index(side)), row.Pair(index(versus), index(side)).Incomparable()}, nil
		}
	}
	return judgedPair{}, fmt.Errorf("the table has no row for %s", r.Case)
}

// The rankings fill JSON, the table `leads` and the stopping rule. `compare` judges a table of its own.
func TestLawRankingsHaveTheCellsOfEveryComparison(t *testing.T) {
	checked := 0
	lawtest.Check(t, lawInputs, func(r *rapid.T) {
		drawn := drawContest(r, len(storeNames))
		w := drawn.compare(t).Workloads[0]
		s := w.Summary
		baseline := rapid.SampledFrom(storeNames[:len(drawn.Slowdowns)]).Draw(r, "baseline")
		asked, err := w.Sides([]string{"store"}, baseline, "")
		testenv.Must(t, err)
		for _, ranking := range slices.Concat(s.Ranking, s.Setups) {
			pairs := slices.Clone(ranking.Pairs)
			for _, e := range ranking.Entries {
				if e.Ratio != nil {
					pairs = append(pairs, summary.Rivalry{Side: e.Side, Versus: e.Versus, Ratio: *e.Ratio})
				}
			}
			for _, rivalry := range pairs {
				own, err := pairIn(s.Differences, ranking, rivalry.Versus, rivalry.Side)
				testenv.Must(t, err)
				other, err := pairIn(asked, ranking, rivalry.Versus, rivalry.Side)
				testenv.Must(t, err)
				if !own.equals(judgedPair{rivalry.Ratio, own.unlike}) {
					r.Fatalf("%s, %s against %s: ranked as %+v, but its cell is %+v", ranking.Case, rivalry.Side, rivalry.Versus, rivalry.Ratio, own)
				}
				// A margin and percentage points are relative to the baseline.
				if baseline != storeNames[0] && (own.ratio.Outcome != finding.Differs || drawn.inPoints()) {
					continue
				}
				if !own.equals(other) {
					r.Fatalf("%s, %s against %s: %+v, but %+v with the baseline %s", ranking.Case, rivalry.Side, rivalry.Versus, own, other, baseline)
				}
				checked++
			}
		}
	})
	if checked == 0 {
		t.Error("no pair was checked")
	}
}

func (c contest) inPoints() bool { return metric.Of(c.Metric).Unit == metric.Fraction }

func TestLawEveryViewShowsTheCellOfAPair(t *testing.T) {
	checked := 0
	lawtest.Check(t, lawInputs/2, func(r *rapid.T) {
		drawn := drawContest(r, 3)
		c := drawn.compare(t)
		w := c.Workloads[0]
		var text, web, chart strings.Builder
		testenv.Must(t, compose.Printer{}.Print(&text, c))
		report, err := page.New(page.Review{Comparison: c, Draw: func(*concluded.Workload, string) ([]page.Chart, error) { return nil, nil }})
		testenv.Must(t, err)
		testenv.Must(t, report.WriteHTML(&web))
		kind, _ := plot.Find("verdict")
		figure, err := kind.Make(w, plot.Options{By: "store"})
		testenv.Must(t, err)
		fmt.Fprint(&chart, figure.Tables)
		for _, cell := range w.Summary.Differences.Compared() {
			lead := cell.Ratio()
			if lead.Value < 1 {
				lead = lead.Inverse()
			}
			if !cell.Primary || cell.Absolute != nil || !lead.HasInterval() || lead.IsEven() {
				continue
			}
			for view, want := range map[*strings.Builder][]string{
				&text:  {lead.Factor(), strings.TrimSpace(lead.ShortInterval()), lead.Unknown().String()},
				&web:   {lead.Factor(), strings.TrimSpace(lead.ShortInterval()), lead.Unknown().String()},
				&chart: {lead.Factor(), lead.Interval(), lead.Unknown().String()},
			} {
				for _, part := range want {
					if !strings.Contains(html.UnescapeString(view.String()), part) {
						r.Fatalf("%s against the baseline lacks %q:\n%s", cell.Of.Label(cell.Side), part, view)
					}
				}
			}
			checked++
		}
	})
	if checked == 0 {
		t.Error("no pair was checked")
	}
}
