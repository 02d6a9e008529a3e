package matrix

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// This file has the rules for comparing the stores in each setup separately.

// Size describes a setup by what is known before it runs.
type Size struct {
	Nodes, Threads int
	Stores         int // the number of stores for which the setup was planned
}

// MainFirst orders setups by their claim to the headline. Among those that the most stores share,
// the one most like production comes first: three nodes or else the nearest replicated size, with
// the most threads.
func MainFirst(a, b Size) int {
	const usual = 3
	replicas := func(s Size) int { return min(s.Nodes, 2) }
	distance := func(s Size) int { return max(s.Nodes-usual, usual-s.Nodes) }
	return cmp.Or(
		b.Stores-a.Stores,
		replicas(b)-replicas(a),
		distance(a)-distance(b),
		b.Nodes-a.Nodes,
		b.Threads-a.Threads,
	)
}

// WithMargin returns a ratio whose outcome names a leader only if the measured difference exceeds
// the margin.
func WithMargin(r finding.Ratio, margin float64) finding.Ratio {
	within := func(x float64) bool { return max(x, 1/x) <= 1+margin }
	switch {
	case r.Outcome != finding.Differs || !within(r.Value):
	case within(r.Low) && within(r.High):
		r.Outcome = finding.Equivalent
	default:
		r.Outcome = finding.Inconclusive
	}
	return r
}

// Similar reports whether the results of some operations are close enough for one number to stand
// for all of them.
func Similar(values []float64) bool {
	const mostFactor = 1.5
	return slices.Min(values) > 0 && slices.Max(values) <= mostFactor*slices.Min(values)
}

// Agree reports whether the ratio over all operations describes each of them: the ratios are
// similar, and no operation's verdict contradicts it.
func Agree(combined finding.Ratio, operations []finding.Ratio) bool {
	var values []float64
	for _, r := range operations {
		values = append(values, r.Value)
		opposite := r.Outcome == finding.Differs && (r.Value > 1) != (combined.Value > 1)
		decided := r.Outcome != finding.Inconclusive && combined.Outcome != finding.Inconclusive
		if opposite || decided && r.Outcome != combined.Outcome {
			return false
		}
	}
	return Similar(values)
}

// LevelElsewhere returns the significance level for the other setups, while two stores have not been
// shown to differ. The test of the main setup is conservative, and the other setups get what it
// leaves of the false positive rate.
func LevelElsewhere(main stats.Difference) float64 {
	half := stats.LevelAfter([]stats.Sizes{{A: main.A, B: main.B}}, main.Paired, significance)
	return min(2*half, significance)
}
