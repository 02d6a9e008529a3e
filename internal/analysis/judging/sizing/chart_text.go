package sizing

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the measures and the sentences of a sizing experiment's charts.

// untargetedLatency is the latency that the steps record if no target limits one.
var untargetedLatency = CapacityMeasure{Name: "p99", Metric: "p99", Unit: metric.Nanoseconds}

// Latency returns the measure of the first latency target, or else a percentile without a limit.
func (s *Sizing) Latency() CapacityMeasure {
	for _, m := range s.Measures {
		if metric.Of(m.Metric).Group == metric.Latency {
			return m
		}
	}
	return untargetedLatency
}

// Failovers returns a sentence on the outages. One on the failed nodes that each cluster size survives
// follows, if that is known and equal for all stores.
// If the clients were observed, it returns the finding about them, and the client settings that help.
func (s *Sizing) Failovers() []string {
	if found := s.FailoverFinding(); len(found.Stores) > 0 {
		return slices.DeleteFunc([]string{found.Headline(), found.Remedies()}, func(s string) bool { return s == "" })
	}
	var all Candidate
	byStore := map[string][]targetcheck.Outage{}
	survives := map[int]int{}
	alike := true
	for _, c := range s.Candidates {
		if len(c.Outages) > 0 {
			all.Outages = append(all.Outages, c.Outages...)
			byStore[c.StoreLabel()] = append(byStore[c.StoreLabel()], c.Outages...)
		}
		other, seen := survives[c.Nodes]
		agrees := c.Survives != nil && (!seen || other == *c.Survives)
		alike = alike && agrees && c.sharedHosts() == ""
		if alike {
			survives[c.Nodes] = *c.Survives
		}
	}
	var stores []finding.Failover
	for _, store := range slices.Sorted(maps.Keys(byStore)) {
		stores = append(stores, finding.Failover{Store: store, Outages: (&Candidate{Outages: byStore[store]}).FormatOutages()})
	}
	sentences := []string{finding.StateFailovers(stores, all.FormatOutages(), s.Pooled)}
	if !alike {
		return sentences
	}
	sizes := slices.Sorted(maps.Keys(survives))
	failures := make([]int, len(sizes))
	for i, nodes := range sizes {
		failures[i] = survives[nodes]
	}
	return append(sentences, finding.StateSurvival(sizes, failures))
}

// LikeForLike reports whether the candidates have the same guarantees. Guarantees has the details.
func (s *Sizing) LikeForLike() bool { return s.unlikeIn == "" }

// StateUnlike returns a clause on candidates that are not like for like.
func (s *Sizing) StateUnlike() string {
	return "not like for like: the candidates differ in their " + s.unlikeIn
}

// SetsApart reports whether a candidate needs a mark, because only some are not like for like.
func (s *Sizing) SetsApart(c *Candidate) bool {
	return c.Unlike && slices.ContainsFunc(s.Candidates, func(other *Candidate) bool { return !other.Unlike })
}

// Doubt is a reason not to rely on the result of a candidate, or of all if that is nil.
type Doubt struct {
	Candidate *Candidate
	Text      string
}

// StateDoubts says each doubt once, after the candidates that it concerns.
func StateDoubts(doubts []Doubt) (texts []string) {
	for _, alike := range selection.Partition(doubts, func(d Doubt) string { return d.Text }) {
		var labels []string
		for _, d := range alike {
			if d.Candidate != nil {
				labels = append(labels, d.Candidate.Label())
			}
		}
		text := alike[0].Text
		if labels != nil {
			text = finding.List(labels) + ": " + text
		}
		texts = append(texts, text)
	}
	return texts
}

// OutageDoubts returns the reasons for which an outage may not be the store's failover time.
func (s *Sizing) OutageDoubts() (doubts []Doubt) {
	for _, c := range s.Candidates {
		for _, doubt := range c.outageDoubts() {
			doubts = append(doubts, Doubt{c, doubt})
		}
	}
	return doubts
}
