package historygate

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
)

// Topic is a part of a history that one chart can show: the series of a workload, or a table of its sizings.
type Topic struct {
	Workload string               // without its version
	Sizings  *history.ResultTable // nil for series

	change   int // the index of its first listed change
	repeated bool
	newest   time.Time // of the repeated results, if there are any
}

// Topics returns the topics in the order in which both text and charts show them. The workloads with a listed change come
// first, in the order of the list. Then come those in which something was measured twice, and then the others, each the newest first.
func (h *History) Topics() (topics []Topic) {
	for _, s := range h.Series {
		change := slices.IndexFunc(h.Changes, func(c *history.Change) bool { return c.Effects[0].Workload == s.Workload })
		if change < 0 {
			change = math.MaxInt
		}
		topics = append(topics, Topic{Workload: s.Workload, change: change, repeated: len(s.Points) > 1, newest: s.Newest().Time})
	}
	for _, t := range h.OverTime.Sizings() {
		name, _, _ := strings.Cut(t.Workload, "@")
		topics = append(topics, Topic{Workload: name, Sizings: t, change: math.MaxInt, repeated: len(t.Repeats()) > 0, newest: t.Newest().Started})
	}
	rank := func(t Topic) int {
		if t.repeated {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(topics, func(a, b Topic) int {
		return cmp.Or(cmp.Compare(a.change, b.change), rank(a)-rank(b), b.newest.Compare(a.newest))
	})
	var distinct []Topic
	for _, t := range topics {
		if !slices.ContainsFunc(distinct, func(other Topic) bool { return other.Workload == t.Workload && other.Sizings == t.Sizings }) {
			distinct = append(distinct, t)
		}
	}
	return distinct
}

// Repeated reports whether something in the topic was measured twice.
func (t Topic) Repeated() bool { return t.repeated }

// CompareWorkloads returns the order of [History.Topics] for the series of workloads.
func (h *History) CompareWorkloads() func(a, b string) int {
	topics := h.Topics()
	place := func(name string) int {
		return slices.IndexFunc(topics, func(t Topic) bool { return t.Workload == name && t.Sizings == nil })
	}
	return func(a, b string) int { return place(a) - place(b) }
}
