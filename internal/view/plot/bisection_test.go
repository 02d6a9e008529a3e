package plot

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func bisectedMetric(name string) comparison.RunMetric {
	m, _ := comparison.FindMetric(name)
	return m
}

// bisected returns a bisection whose p99 grows by a factor at the revision `at`.
func bisected(revisions, at int, factor float64, measured ...int) Bisection {
	effect := &stats.Difference{Effect: factor - 1, Low: factor*0.97 - 1, High: factor*1.03 - 1}
	b := Bisection{Store: "etcd", Workload: "compact-under-load@1", Metric: bisectedMetric("p99"), Part: "set", Outcome: "culprit", Good: at - 1, Bad: at, Ends: effect, Effect: effect}
	for i := range revisions {
		sum := sha256.Sum256([]byte{byte(i), byte(i >> 8)})
		r := BisectionRevision{Name: fmt.Sprintf("%x", sum[:6]), Subject: "Merge pull request #18514 from someone/sleep-interval", State: "like-good"}
		value := 12e6 * (0.99 + 0.02*float64(sum[7])/255)
		if i >= at {
			r.State, value = "like-bad", value*factor
		}
		if i == 0 || i == revisions-1 || slices.Contains(measured, i) {
			r.Level = stats.Estimate{Value: value, Low: value * 0.97, High: value * 1.03, N: 6}
		}
		b.Revisions = append(b.Revisions, r)
	}
	return b
}

func (b Bisection) skipping(why string, revisions ...int) Bisection {
	for _, i := range revisions {
		b.Revisions[i].State, b.Revisions[i].Skipped = "skipped", why
	}
	return b
}

// TestBisectionPictures also draws the figures into the directory CHART_PICTURES, if that is set.
func TestBisectionPictures(t *testing.T) {
	long := bisected(2000, 1337, 9, 250, 500, 750, 1000, 1125, 1250, 1281, 1312, 1320, 1328, 1332, 1334, 1335, 1336, 1337, 1338, 1340, 1343, 1375, 1437, 1500, 1750, 1875).
		skipping("does-not-build", 1001, 1002, 1003).skipping("not-measured", 1600)
	long.Revisions[1337].Subject = "fix `a` $(b) <c> & \"d\" | *e* 日本語 \x1b[2J " + strings.Repeat("and a very long subject ", 20)

	gap := bisected(22, 12, 0.9, 5, 8, 9, 13, 16).skipping("does-not-build", 10, 11, 12)
	gap.Outcome, gap.Reason, gap.Good, gap.Bad, gap.Metric = "range", "does-not-build", 9, 13, bisectedMetric("throughput")

	spread := bisected(2000, 1500, 1.2, 500, 750, 1000, 1250, 1500, 1750)
	spread.Outcome, spread.Reason, spread.Good, spread.Effect = "range", "spread", 750, nil
	spread.Revisions[1000].State, spread.Revisions[1000].Level = "between", stats.Estimate{Value: 13e6, Low: 12.7e6, High: 13.3e6, N: 9}
	spread.Revisions[1250].State, spread.Revisions[1250].Level = "unknown", stats.Estimate{Value: 13.6e6, Low: 2e6, High: 90e6, N: 2}

	same := bisected(22, 22, 1.002)
	same.Outcome, same.Good, same.Bad = "no-difference", 0, 21

	single := bisected(22, 21, 1.3)
	single.Outcome, single.Reason, single.Ends = "ends-undecided", "unfinished", nil
	for _, i := range []int{0, 21} {
		r := &single.Revisions[i]
		r.State, r.Level.N, r.Level.Low, r.Level.High = "unknown", 1, math.Inf(-1), math.Inf(1)
	}

	zero := bisected(3, 1, 2, 1)
	zero.Binaries, zero.Metric, zero.Effect = true, bisectedMetric("error-rate"), &stats.Difference{Effect: math.Inf(1)}
	for i, level := range []float64{0, 0.02, 0.02} {
		zero.Revisions[i].Name, zero.Revisions[i].Subject = fmt.Sprintf("v3.5.%d", 14+i), ""
		zero.Revisions[i].Level = stats.Estimate{Value: level, Low: level * 0.9, High: level * 1.1, N: 5}
	}

	for name, c := range map[string]struct {
		b                      Bisection
		points, ringed, shaded int
		band                   []float64
		title                  string
	}{
		"culprit":       {bisected(22, 19, 1.1, 10, 13, 16, 18, 19, 20), 8, 1, 0, []float64{4.5, 5.5}, "+10"},
		"long":          {long, 25, 1, 2, []float64{15.5, 16.5}, long.Revisions[1337].Name},
		"gap":           {gap, 7, 0, 1, []float64{3.5, 5.5}, "4 commits"},
		"spread":        {spread, 8, 0, 0, []float64{2.5, 5.5}, "750 commits"},
		"no-difference": {same, 2, 0, 0, nil, "do not differ"},
		"single-runs":   {single, 2, 0, 0, nil, "Do the ends differ"},
		"binaries":      {zero, 3, 1, 0, []float64{0.5, 1.5}, "v3.5.15"},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := c.b.Figure()
			if err != nil {
				t.Fatal(err)
			}
			var points, ringed, shaded int
			var band []float64
			for _, m := range f.Panels[0].Marks {
				switch m := m.(type) {
				case chart.Points:
					all := slices.Concat(m.Series...)
					points, ringed = len(all), len(slices.DeleteFunc(all, func(p chart.Point) bool { return !p.Flagged }))
				case chart.Spans:
					shaded++
				case chart.Bands:
					band = []float64{m[0].From, m[0].To}
				case chart.Rules:
					if len(m.Y) != 2 || m.Y[0].At != c.b.Revisions[0].Level.Value {
						t.Errorf("the ends' levels are %v", m.Y)
					}
				}
			}
			if points != c.points || ringed != c.ringed || shaded != c.shaded || !slices.Equal(band, c.band) || !strings.Contains(f.Title, c.title) {
				t.Errorf("%q has %d points, %d rings, %d skipped columns and the band %v", f.Title, points, ringed, shaded, band)
			}
			checkFrame(t, f)
			format, dir := chart.SVG, os.Getenv("CHART_PICTURES")
			if dir != "" {
				format = chart.PNG
			}
			for size, theme := range map[string]chart.Theme{"slide": chart.Slide, "column": chart.ColumnPreset} {
				var file bytes.Buffer
				if err := f.Render(&file, format, theme); err != nil {
					t.Fatal(err)
				}
				if dir != "" {
					if err := os.WriteFile(filepath.Join(dir, "bisection-"+name+"-"+size+".png"), file.Bytes(), 0o644); err != nil {
						t.Fatal(err)
					}
				}
			}
		})
	}
}

func TestBisectionWithoutMeasurements(t *testing.T) {
	for _, b := range []Bisection{{}, {Outcome: "no-difference", Revisions: make([]BisectionRevision, 2)}} {
		if _, err := b.Figure(); !errors.Is(err, chart.ErrEmpty) {
			t.Errorf("got %v", err)
		}
	}
}
