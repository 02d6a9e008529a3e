package gate_test

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestGateStatus(t *testing.T) {
	for _, c := range []struct {
		name      string
		factor    float64
		threshold string
		want      gate.Status
	}{
		{"equal", 1, "throughput<-5%", gate.Passed},
		{"faster", 2, "throughput<-5%", gate.Passed},
		{"slower within the threshold", 0.98, "throughput<-5%", gate.Passed},
		{"at the threshold", 0.95, "throughput<-5%", gate.Inconclusive},
		{"lower throughput", 0.8, "throughput<-5%", gate.Regressed},
		{"higher latency", 0.5, "set p99>+25%", gate.Regressed},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := comparisontest.GateOf(t, comparisontest.Blocks(6, c.factor), c.threshold)
			if len(g.Results) != 1 || g.Results[0].Status != c.want || len(g.Unjudged) > 0 {
				t.Errorf("got %v, not judged %q; want one %s", g.Results, g.Unjudged, c.want)
			}
		})
	}
}

// Each interval includes the threshold.
func TestAClearLossIsARegression(t *testing.T) {
	for name, c := range map[string]struct {
		candidate []float64
		want      gate.Status
	}{
		"significant and beyond":      {[]float64{2400, 2100, 3700, 2000}, gate.Regressed},
		"beyond, but not significant": {[]float64{2400, 2100, 4200, 2000}, gate.Inconclusive},
		"significant, but within":     {[]float64{3700, 3750, 3650, 3720}, gate.Inconclusive},
	} {
		values := map[string][]float64{"etcd": {4000, 4300, 3800, 4100}, "zookeeper": c.candidate}
		records := comparisontest.Blocks(4, 1, func(r *comparisontest.Record) {
			r.Throughput = values[r.Store][r.Repeat]
			if r.Store == "zookeeper" {
				r.Experiment = 2
			}
		})
		g := comparisontest.GateOf(t, records, "throughput<-10%")
		r := g.Results[0]
		if unsure := len(g.Checked[0].Unsure) > 0; unsure != (r.Difference.High > 0) {
			t.Errorf("%s: %+v", name, g.Checked[0])
		}
		if r.Status != c.want || r.Difference.Low > -0.1 || r.Difference.High < -0.1 {
			t.Errorf("%s: %s is %s, want %s", name, r, r.Status, c.want)
		}
	}
}

func TestGateSuspectsOnlySignificantChangesTowardsTheThreshold(t *testing.T) {
	for factor, want := range map[float64]bool{0.95: true, 0.8: false, 1: false, 1.05: false} {
		if r := comparisontest.GateOf(t, comparisontest.Blocks(6, factor), "throughput<-5%").Results[0]; r.Suspect() != want {
			t.Errorf("%s: suspect is %v", r, !want)
		}
	}
}

// The values are p99 latencies in milliseconds, measured during compactions of two etcd
// releases. In two of the eight baseline runs, the server had to read its data from disk.
func TestGateFindsARegressionDespiteOutliers(t *testing.T) {
	p99 := map[string][]time.Duration{"etcd": {20, 25, 23, 23, 328, 29, 336, 21}, "zookeeper": {107, 199, 427, 179, 199, 106, 453, 166}}
	for _, repeats := range []int{8, 16} {
		records := comparisontest.Blocks(repeats, 1, func(r *comparisontest.Record) {
			r.P99 = p99[r.Store][r.Repeat%8]*time.Millisecond + time.Duration(r.Repeat)*time.Microsecond
		})
		if r := comparisontest.GateOf(t, records, "p99>+100%").Results[0]; r.Status != gate.Regressed {
			t.Errorf("%d repeats: %s is %s", repeats, r, r.Status)
		}
	}
}

func TestGateReportsMissingResults(t *testing.T) {
	if g := comparisontest.GateOf(t, comparisontest.Blocks(2, 0.5), "throughput<-5%"); len(g.Results) > 0 || len(g.Unjudged) != 1 {
		t.Errorf("two repeats: got %v, not judged %q", g.Results, g.Unjudged)
	}
	if g := comparisontest.GateOf(t, comparisontest.Blocks(6, 1), "throughput<-5%", "absent@1"); len(g.Unjudged) != 1 || !strings.HasPrefix(g.Unjudged[0], "absent@1") {
		t.Errorf("absent workload: not judged %q", g.Unjudged)
	}
}

// With a threshold of zero, only the correction prevents false alarms. Without it, about one
// in four of these gates would fail.
func TestGateControlsFalseAlarmsOverAllWorkloads(t *testing.T) {
	const gates = 60
	noise, alarms := rand.New(rand.NewPCG(1, 2)), 0
	for range gates {
		var records []comparisontest.Record
		for name := range strings.SplitSeq("abcdefghijkl", "") {
			records = append(records, comparisontest.Blocks(8, 1, func(r *comparisontest.Record) {
				r.Workload = name
				r.Throughput *= math.Exp(0.2 * noise.NormFloat64())
			})...)
		}
		g := comparisontest.GateOf(t, records, "throughput<-0%")
		if want := 1 - 0.1/12; len(g.Results) != 12 || math.Abs(g.Confidence-want) > 1e-9 {
			t.Fatalf("%d results at confidence %v, want 12 at %v", len(g.Results), g.Confidence, want)
		}
		alarms += min(1, len(g.With(gate.Regressed)))
	}
	if alarms > gates/10 {
		t.Errorf("%d of %d gates failed for identical stores", alarms, gates)
	}
}
