package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Quote states results without ranking them: [Medians] or an [Anomaly].
type Quote interface {
	clause() string
}

func joinQuotes(quotes []Quote) (text string) {
	for _, q := range quotes {
		text = join("; ", text, q.clause())
	}
	return text
}

// Outage is the impact of faults.
type Outage struct {
	Periods []Medians // those that describe the faults better than the outage
	Outages Medians
}

// OutageClause precedes the length of an outage.
const OutageClause = "no write was accepted for"

// Unranked states the results without ordering the sides. `primary` has the results of the primary metric.
func (s *Findings) Unranked(primary Medians) string {
	if s.Impact != nil && len(s.Impact.Periods) == 0 {
		outages := s.Impact.Outages
		if len(outages.Results) == 1 && outages.Results[0].N > 0 && !outages.Results[0].AtLeast && !outages.Results[0].NoOutage {
			return OutageClause + " " + outages.format(outages.Results[0])
		}
		return outages.clause()
	}
	return cmp.Or(joinQuotes(s.Opening), primary.describe(true))
}

// Qualify adds the anomalies and failures to a statement of results that ranks nothing.
func (s *Findings) Qualify(results string) string {
	return s.noteMemory(results + prefix(", but ", s.writer().describeConcerns(nil, false)))
}

// After names the fault that the results are about, such as kill:leader. It may be empty.
func (m Medians) After(fault string) Medians {
	relation := " after "
	if m.Metric.Name == metric.Stall {
		relation = " caused by "
	}
	m.Quantity = m.Metric.Label + format.If(fault != "", relation+DescribeFault(fault))
	return m
}

// DescribeFault describes a fault in words that can follow "after".
func DescribeFault(fault string) string {
	action, target, _ := strings.Cut(fault, ":")
	verb := map[string]string{
		"kill":           "killing",
		"stop":           "stopping",
		"pause":          "pausing",
		"partition":      "partitioning",
		"defragment":     "defragmenting",
		"replace-member": "replacing",
	}[action]
	object := map[string]string{"leader": "the leader", "follower": "a follower", "all": "all nodes", "any": "a node", "each": "each node"}[target]
	if verb == "" || object == "" {
		return "the fault " + fault
	}
	return verb + " " + object
}

// Medians holds the results of one metric.
type Medians struct {
	Metric   metric.Metric
	Quantity string // replaces the metric's name for itself
	Results  []QuotedResult
}

// QuotedResult is a median that a sentence may quote.
type QuotedResult struct {
	Name  string // distinguishes it from the other results
	Store string // the store or the side, for a reader
	stats.Estimate
	NoFailover bool // it has no value because the store did not fail over
	Timeout    bool // the value is benchctl's own timeout
	NoOutage   bool // the value is an ordinary pause between writes
	UpTo       bool // the value is the longest outage, because the median would hide it
}

const didNotFailOver = "did not fail over"

// LacksFailovers reports whether some results have no value, all because their stores did not fail over.
func (m Medians) LacksFailovers() bool {
	return len(m.Unmeasured()) > 0 && !slices.ContainsFunc(m.Results, func(r QuotedResult) bool { return r.N == 0 && !r.NoFailover })
}

// Unmeasured names the results that have no value.
func (m Medians) Unmeasured() (names []string) {
	for _, r := range m.Results {
		if r.N == 0 {
			names = append(names, r.Name)
		}
	}
	return names
}

// bestFirst returns the results that have a value.
func (m Medians) bestFirst() []QuotedResult {
	measured := moreslices.Filter(m.Results, func(r QuotedResult) bool { return r.N != 0 })
	slices.SortStableFunc(measured, func(a, b QuotedResult) int { return metric.Order(m.Metric.Better, a.Value, b.Value) })
	return measured
}

func (m Medians) format(r QuotedResult) string {
	switch zero, unit := m.Metric.Phrasing().Zero, m.Metric.Unit; {
	case zero != "" && r.Value == 0:
		return zero
	case r.NoOutage:
		return "none"
	case r.UpTo:
		return "up to " + unit.Format(r.Value)
	case unit == metric.PerSecond:
		return format.If(r.AtLeast, "at least ") + unit.Format(r.Value) + "/s"
	case r.Timeout:
		return unit.Format(r.Value) + " (" + string(Timeout) + ")"
	default:
		return unit.Format(r.Value)
	}
}

// formatRanges gives the range of some results, for each of a few stores.
func (m Medians) formatRanges(measured []QuotedResult) string {
	groups := selection.Partition(measured, func(r QuotedResult) string { return r.Store })
	if len(groups) > maxNamed {
		groups = [][]QuotedResult{measured}
	}
	byValue := func(a, b QuotedResult) int { return cmp.Compare(a.Value, b.Value) }
	var texts []string
	for _, own := range groups {
		highest := slices.MaxFunc(own, byValue)
		text := m.format(highest)
		if low := m.format(slices.MinFunc(own, byValue)); low != text && !highest.UpTo {
			text = low + " to " + text
		}
		if len(groups) > 1 {
			text += " for " + own[0].Store
		}
		texts = append(texts, text)
	}
	return List(texts)
}

func (m Medians) clause() string { return m.describe(false) }

// describe lists a few results, or gives the range of many. A short one gives the range of a few too, unless that
// would hide which of them have no value.
func (m Medians) describe(short bool) string {
	words := m.Metric.Phrasing()
	subject := "the " + cmp.Or(m.Quantity, words.Quantity) + " is "
	measured := m.bestFirst()
	without := m.Unmeasured()
	if m.LacksFailovers() {
		words.Missing = "unknown without a failover"
		words.Unended = didNotFailOver
	}
	if len(measured) == 0 {
		return subject + words.Missing
	}
	if short { // the quantity may name a target
		subject = "the " + words.Quantity + " is "
	}
	namesMissing := len(without) > 0 && without[0] != ""
	if short && !namesMissing || !listable(len(m.Results), m.Results[0].Name) {
		others := format.If(len(without) > 0, " in some cases, and "+words.Missing+" in the others")
		return subject + m.formatRanges(measured) + others
	}
	var texts []string
	for _, r := range measured {
		texts = append(texts, m.format(r)+prefix(" for ", r.Name))
	}
	switch {
	case len(without) == 0:
		return subject + List(texts)
	case words.Unended != "":
		return subject + List(texts) + ", while " + List(without) + " " + words.Unended
	}
	return subject + List(append(texts, words.Missing+" for "+List(without)))
}
