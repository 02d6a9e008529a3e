package explain

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

const (
	minRatio     = 1.2  // the smallest factor of change that is listed
	minWeight    = 0.05 // see signal.weight
	maxTopics    = 5
	maxRelated   = 2 // further metrics of a listed topic
	maxFunctions = 3
)

// Find returns the strongest findings, metrics before functions, and the number of signals
// that both sides have. It skips cases with too few repeats.
func Find(cases []Case) (found []Finding, compared int) {
	var metrics, functions []signal
	for i, c := range cases {
		if c.Enough() {
			metrics = append(metrics, metricsOf(i, c)...)
			functions = append(functions, functionsOf(i, c)...)
		}
	}
	return append(byTopic(changed(cases, metrics)), distinct(changed(cases, functions))...), len(metrics) + len(functions)
}

// changed tests a family of signals and returns those that changed, the strongest first.
func changed(cases []Case, signals []signal) []Finding {
	// Constant signals do not count in the correction. This filter ignores the sides, so it
	// keeps the test valid (Bourgon et al. 2010).
	signals = moreslices.Filter(signals, func(s signal) bool {
		all := slices.Concat(s.values[0], s.values[1])
		constant := slices.Max(all)+s.floor < minRatio*(slices.Min(all)+s.floor)
		return !constant
	})
	shifts := make([]shift, len(signals))
	p := make([]float64, len(signals))
	for i, s := range signals {
		shifts[i] = test(cases[s.of], s)
		p[i] = shifts[i].p
	}
	var found []Finding
	for i, adjusted := range stats.Adjust(p) {
		s := signals[i]
		moved := shifts[i]
		before, after := median(s.values[0]), median(s.values[1])
		mediansDisagree := (after-before)*moved.effect <= 0
		if adjusted > 1-stats.Confidence || math.Abs(moved.effect) < math.Log(minRatio) || mediansDisagree {
			continue
		}
		load := loadOf(cases[s.of])
		weight := s.weight(before, after, load)
		if weight < minWeight {
			continue
		}
		discount, consequence := s.discount(moved.effect, load)
		found = append(found, Finding{
			Case: s.of, Name: s.name, Topic: s.topic, Function: s.kind == function, Unit: s.unit, Before: before, After: after,
			P: adjusted, Consequence: consequence, Text: s.sentence(before, after),
			score: math.Log1p(moved.min) * weight * discount, // the logarithm damps large ratios, so that the weight matters more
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
		i := slices.IndexFunc(topics, func(finding Finding) bool { return finding.Topic == f.Topic })
		if i < 0 {
			topics = append(topics, f)
			continue
		}
		t := &topics[i]
		same := func(other Finding) bool { return other.Name == f.Name }
		isListed := same(*t) || slices.ContainsFunc(t.Related, same)
		if t.Case == f.Case && t.Consequence == f.Consequence && len(t.Related) < maxRelated && !isListed {
			t.Related = append(t.Related, f)
		}
	}
	return topics[:min(len(topics), maxTopics)]
}

// distinct drops each function that changed by about the same amount as a higher-ranked
// function. The dropped functions are usually callers of that function.
func distinct(ranked []Finding) []Finding {
	var kept []Finding
	for _, f := range ranked {
		if !slices.ContainsFunc(kept, func(finding Finding) bool {
			ratio := (f.After - f.Before) / (finding.After - finding.Before)
			return finding.Topic == f.Topic && (finding.Name == f.Name || ratio > 1/minRatio && ratio < minRatio)
		}) {
			kept = append(kept, f)
		}
	}
	return kept[:min(len(kept), maxFunctions)]
}
