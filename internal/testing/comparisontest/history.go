package comparisontest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Nightly generates an archive with one experiment per night.
type Nightly struct {
	Nights, Repeats int
	Series          int // up to 18: three stores, two node counts and three thread counts
	Ops             []string
	Seed            uint64
	// Noise returns the logarithm of a factor for one metric of one run. It defaults to a spread of 3 %.
	Noise func(rng *rand.Rand, night, series int) float64
	// Plant changes the record of one operation, or omits it by clearing its Run.
	Plant func(night int, r *Record)
}

// FirstNight is the start time of the first experiment of a [Nightly].
var FirstNight = time.Date(2026, 11, 1, 2, 0, 0, 0, time.UTC)

// Records returns the runs of all nights.
func (n Nightly) Records() (all []Record) {
	rng, run := rand.New(rand.NewPCG(n.Seed, 44)), int64(0)
	if n.Noise == nil {
		n.Noise = func(rng *rand.Rand, _, _ int) float64 { return 0.03 * rng.NormFloat64() }
	}
	if n.Ops == nil {
		n.Ops = []string{"set"}
	}
	series := max(n.Series, 1)
	for night := range n.Nights {
		for position := range max(n.Repeats, 1) * series {
			run++
			s := position % series
			noisy := func(v float64) float64 { return v * math.Exp(n.Noise(rng, night, s)) }
			for _, op := range n.Ops {
				r := Record{
					Run: run, Experiment: int64(night + 1), Position: position, Repeat: position / series,
					Started: FirstNight.AddDate(0, 0, night).Add(time.Duration(position) * time.Second),
					Store:   []string{"etcd", "nats", "zookeeper"}[s/6], Nodes: []int{1, 3}[s/3%2], Threads: []int{1, 10, 50}[s%3], StoreVersion: "3.5.15",
					Phase: "load", Op: op, Ops: 10000, Throughput: noisy(1000), P50: time.Duration(noisy(5e6)), P99: time.Duration(noisy(17e6)),
				}
				if n.Plant != nil {
					n.Plant(night, &r)
				}
				if r.Run != 0 {
					all = append(all, r)
				}
			}
		}
	}
	return all
}

// History returns the history of all nights, judged by some thresholds.
func (n Nightly) History(t *testing.T, thresholds ...string) *historygate.History {
	t.Helper()
	return HistoryOf(t, Measured(t, n.Records()), difference.Criteria{}, thresholds...)
}

// HistoryOf returns the history of some runs, judged by the criteria and by further thresholds.
func HistoryOf(t *testing.T, m comparison.Measured, c difference.Criteria, thresholds ...string) *historygate.History {
	t.Helper()
	c.Thresholds = append(c.Thresholds, Thresholds(t, thresholds...)...)
	h, err := historygate.OfMeasured(c, m, "")
	testenv.Must(t, err)
	return h
}

// SlowTail multiplies a record's p99 latency.
func SlowTail(r *Record, factor float64) {
	r.P99 = time.Duration(float64(r.P99) * factor)
}

// DescribeChange reduces a change to its night, first effect, number of series and event keys.
func DescribeChange(c *history.Change) string {
	var text strings.Builder
	fmt.Fprintf(&text, "night %d %s×%d", int(c.Time.Sub(FirstNight).Hours()/24), c.Effects[0].Name, len(c.Effects[0].Series))
	for _, e := range c.Events {
		text.WriteString(" " + e.Key)
	}
	switch {
	case c.Conditions:
		return text.String() + ": conditions"
	case c.Regression:
		return text.String() + ": regression"
	}
	return text.String() + ": improvement"
}
