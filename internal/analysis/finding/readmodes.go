package finding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// ReadModes is the claim that gives each read mode's speed together with its stale reads.
type ReadModes struct {
	Metric  metric.Metric // measures the stale reads
	Cases   []ReadModeCase
	Omitted []Omission
}

// ReadModeCase compares a read mode with that of the baseline.
type ReadModeCase struct {
	Series, Phase  string // each is empty if there is only one
	Side, Baseline ReadMode
	Speedup        Ratio
}

// ReadMode holds the stale reads of one read consistency.
type ReadMode struct {
	Requested string
	Weakened  bool // the store gives a weaker guarantee
	Stale     AnomalyCase
}

func (m ReadMode) name() string {
	if m.Weakened {
		return "reads that were requested as " + m.Requested
	}
	return m.Requested + " reads"
}

func (r ReadModes) headline(w writer) string {
	stalest := slices.MaxFunc(r.Cases, func(a, b ReadModeCase) int { return cmp.Compare(a.Side.Stale.Worst(), b.Side.Stale.Worst()) })
	return w.qualifyHeadline(r.stateCase(w, stalest))
}

func (r ReadModes) statements(w writer) []Statement {
	var all []string
	const mostSentences = 6
	for _, c := range r.Cases[:min(len(r.Cases), mostSentences)] {
		all = append(all, r.stateCase(w, c))
	}
	all = slices.Insert(all, 1, w.stateUncovered())
	if more := len(r.Cases) - mostSentences; more > 0 {
		all = append(all, "The tables have "+format.Count(more, "more case"))
	}
	return withoutTopics(append(all, stateOmitted(r.Omitted)...)...)
}

func (r ReadModes) stateCase(w writer, c ReadModeCase) string {
	verb := "are"
	if c.Speedup.Outcome == Inconclusive {
		verb = "measured"
	}
	text := fmt.Sprintf("%s %s %s as fast as %s%s, and %s",
		c.Side.name(), verb, formatFactors(c.Speedup), c.Baseline.name(), w.formatInterval(c.Speedup), r.describeStale(c.Side.Stale, "them"))
	if c.Baseline.Stale.Worst() > 0 {
		text += "; " + r.describeStale(c.Baseline.Stale, "the "+c.Baseline.name())
	}
	return Capitalize(join(", ", prefix("on ", c.Series), prefix("in phase ", c.Phase), text))
}

// describeStale says how many of the named reads are stale. It gives the median, as the tables do,
// unless that would hide the stale reads.
func (r ReadModes) describeStale(c AnomalyCase, reads string) string {
	stale := " of " + reads + " are stale"
	switch median := stats.Summarize(c.Values).Value; {
	case c.Worst() == 0 && !c.Incomplete:
		return "none of " + reads + " was stale"
	case c.Worst() == 0:
		return "it is unknown how many" + stale
	case median > 0 && !c.Incomplete:
		return r.Metric.Unit.Format(median) + stale + c.formatExtent(r.Metric)
	}
	return "in some runs, " + c.formatWorst(r.Metric) + stale + c.formatExtent(r.Metric)
}
