// Package explain finds the server metrics and functions that changed most between two
// groups of runs. It has no side effects.
//
// A signal is a quantity with one value per run, such as a counter's increase per
// operation. A signal is evidence if its change is statistically significant and is large
// in both relative and absolute terms.
package explain

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/execution/profiles"
)

// Fewest is the number of repeats that each side needs.
const Fewest = 4

const (
	leastRatio    = 1.2  // the smallest factor of change that is listed
	leastWeight   = 0.05 // see signal.weight
	mostTopics    = 5
	mostRelated   = 2 // further metrics of a listed topic
	mostFunctions = 3
)

// Run is one measured phase of one run.
type Run struct {
	Block              int // runs with the same block were measured close together
	Ops, Reads, Writes float64
	Seconds            float64
	Mean, P99          float64 // latency in seconds; P99 is that of the slowest operation

	Catalog  []record.ServerMetric
	Readings []record.ServerPhase
	Cost     record.Cost
	Profiles map[string]profiles.Table // by kind
}

// Case holds the runs of one configuration and phase. Every run must have at least one
// completed operation.
type Case struct {
	Sides [2][]Run // the baseline first
}

// Enough reports whether both sides have enough repeats.
func (c Case) Enough() bool {
	for _, runs := range c.Sides {
		blocks := map[int]bool{}
		for _, r := range runs {
			blocks[r.Block] = true
		}
		if len(blocks) < Fewest {
			return false
		}
	}
	return true
}

// Finding is a signal that changed.
type Finding struct {
	Case          int // index of the case
	Name, Topic   string
	Function      bool
	Unit          string  // seconds, bytes, or empty for a count
	Before, After float64 // medians over the repeats
	P             float64 // corrected for the number of signals
	Consequence   bool    // the change in throughput alone could explain this finding
	Text          string
	Related       []Finding // other metrics of the topic that changed in the same case

	score float64
}

// Find returns the strongest findings, metrics before functions, and the number of signals
// that both sides have. It skips cases with too few repeats.
func Find(cases []Case) (found []Finding, compared int) {
	var metrics, functions []signal
	for i, c := range cases {
		if c.Enough() {
			metrics, functions = append(metrics, metricsOf(i, c)...), append(functions, functionsOf(i, c)...)
		}
	}
	return append(byTopic(changed(cases, metrics)), distinct(changed(cases, functions))...), len(metrics) + len(functions)
}

// changed tests a family of signals and returns those that changed, the strongest first.
func changed(cases []Case, signals []signal) []Finding {
	// Constant signals do not count in the correction. This filter ignores the sides, so it
	// keeps the test valid (Bourgon et al. 2010).
	signals = slices.DeleteFunc(slices.Clone(signals), func(s signal) bool {
		all := slices.Concat(s.values[0], s.values[1])
		return slices.Max(all)+s.floor < leastRatio*(slices.Min(all)+s.floor)
	})
	shifts, p := make([]shift, len(signals)), make([]float64, len(signals))
	for i, s := range signals {
		shifts[i] = test(cases[s.of], s)
		p[i] = shifts[i].p
	}
	var found []Finding
	for i, adjusted := range stats.Adjust(p) {
		s, moved := signals[i], shifts[i]
		before, after := median(s.values[0]), median(s.values[1])
		if adjusted > 1-stats.Confidence || math.Abs(moved.effect) < math.Log(leastRatio) || (after-before)*moved.effect <= 0 {
			continue
		}
		load := loadOf(cases[s.of])
		weight := s.weight(before, after, load)
		if weight < leastWeight {
			continue
		}
		discount, consequence := s.discount(moved.effect, load)
		found = append(found, Finding{
			Case: s.of, Name: s.name, Topic: s.topic, Function: s.kind == function, Unit: s.unit, Before: before, After: after,
			P: adjusted, Consequence: consequence, Text: s.sentence(before, after),
			score: math.Log1p(moved.least) * weight * discount, // the logarithm damps large ratios, so that the weight matters more
		})
	}
	slices.SortStableFunc(found, func(a, b Finding) int { return cmp.Compare(b.score, a.score) })
	slices.SortStableFunc(found, func(a, b Finding) int { return cmp.Compare(rank(a), rank(b)) })
	return found
}

func rank(f Finding) int {
	if f.Consequence {
		return 1
	}
	return 0
}

// byTopic folds ranked findings into one entry per topic.
func byTopic(ranked []Finding) []Finding {
	var topics []Finding
	for _, f := range ranked {
		i := slices.IndexFunc(topics, func(t Finding) bool { return t.Topic == f.Topic })
		if i < 0 {
			topics = append(topics, f)
			continue
		}
		t, same := &topics[i], func(other Finding) bool { return other.Name == f.Name }
		if t.Case == f.Case && t.Consequence == f.Consequence && len(t.Related) < mostRelated && !same(*t) && !slices.ContainsFunc(t.Related, same) {
			t.Related = append(t.Related, f)
		}
	}
	return topics[:min(len(topics), mostTopics)]
}

// distinct drops each function that changed by about the same amount as a higher-ranked
// function. The dropped functions are usually callers of that function.
func distinct(ranked []Finding) []Finding {
	var kept []Finding
	for _, f := range ranked {
		if !slices.ContainsFunc(kept, func(k Finding) bool {
			ratio := (f.After - f.Before) / (k.After - k.Before)
			return k.Topic == f.Topic && (k.Name == f.Name || ratio > 1/leastRatio && ratio < leastRatio)
		}) {
			kept = append(kept, f)
		}
	}
	return kept[:min(len(kept), mostFunctions)]
}

func median(values []float64) float64 { return stats.Summarize(values).Value }
