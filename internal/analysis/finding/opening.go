package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// Opening quotes results before any ranking: [Quantities], [Outage] or [Search].
type Opening interface{ clause() string }

// Quantities quotes the medians of one or more metrics.
type Quantities []Medians

func (q Quantities) clause() string {
	clauses := make([]string, len(q))
	for i, m := range q {
		clauses[i] = fmt.Sprintf("the %s is %s", m.Metric.Phrasing().Quantity, m.quote())
	}
	return strings.Join(clauses, "; ")
}

// Search quotes the results of a rate search.
type Search struct {
	Target string // the latency target, if all runs have the same
	Rates  Medians
}

func (s Search) clause() string {
	return fmt.Sprintf("the highest rate that meets %s is %s", cmp.Or(s.Target, "the latency target"), s.Rates.quote())
}

// Outage quotes the impact of faults.
type Outage struct {
	Fault    string    // such as kill:leader; empty if there are several kinds
	Periods  []Medians // those that describe the faults better than the outage
	Outages  Medians
	Recovery *Medians // nil if no phase waits for throughput to recover
	// LeaderChanges holds the highest count of each series and fault, or nil where it is unknown.
	LeaderChanges []*int
}

func (o Outage) clause() string {
	text := o.lead() + textIf(len(o.Periods) > 0, "; the outage is "+o.Outages.quote())
	if o.Recovery != nil {
		text += "; " + describeRecovery(*o.Recovery)
	}
	return join("; ", text, o.describeLeaderChanges())
}

// lead quotes the metrics that fit the faults best.
func (o Outage) lead() string {
	if len(o.Periods) == 0 {
		return fmt.Sprintf("the outage after %s is %s", describeFault(o.Fault), o.Outages.quote())
	}
	var clauses []string
	for _, m := range o.Periods {
		relation := " after "
		if m.Metric.Name == metric.Stall {
			relation = " caused by "
		}
		clauses = append(clauses, "the "+m.Metric.Label+textIf(o.Fault != "", relation+describeFault(o.Fault))+" is "+m.quote())
	}
	return strings.Join(clauses, "; ")
}

// describeLeaderChanges returns "" unless all counts are known. The table of faults shows which are not.
func (o Outage) describeLeaderChanges() string {
	if len(o.LeaderChanges) == 0 || slices.Contains(o.LeaderChanges, nil) {
		return ""
	}
	most := *slices.MaxFunc(o.LeaderChanges, func(a, b *int) int { return *a - *b })
	if most == 0 {
		return "the leader did not change"
	}
	return "a phase had " + textIf(most > 1, "up to ") + format.Count(most, "leader change")
}

// LeadingHeadline is [Summary.Headline], preceded by the impact of the faults if the headline ranks by
// another metric.
func (s *Summary) LeadingHeadline() string {
	_, quotes := s.Claim.(Unranked)
	if s.Impact == nil || quotes || len(s.Impact.Periods) == 0 && s.Metric.Scope == metric.Fault {
		return s.Headline()
	}
	return s.Impact.lead() + "; " + s.Headline()
}

// describeFault describes a fault in words that can follow "after".
func describeFault(fault string) string {
	action, target, _ := strings.Cut(fault, ":")
	verb := map[string]string{"kill": "killing", "stop": "stopping", "pause": "pausing", "partition": "partitioning", "defragment": "defragmenting", "replace-member": "replacing"}[action]
	object := map[string]string{"leader": "the leader", "follower": "a follower", "all": "all nodes", "any": "a node", "each": "each node"}[target]
	if verb == "" || object == "" {
		return cmp.Or(prefix("the fault ", fault), "a fault")
	}
	return verb + " " + object
}

// describeRecovery gives the range of recovery times in a clause.
func describeRecovery(m Medians) string {
	times := m.bestFirst()
	if len(times) == 0 {
		return "throughput was not seen to recover"
	}
	best, worst := times[0], times[len(times)-1]
	text := "throughput recovers in " + m.format(best) + textIf(worst.Value > best.Value, " to "+m.format(worst))
	switch without := m.Unmeasured(); {
	case len(without) == 1 && !hasComma(without[0]):
		text += ", except for " + without[0]
	case len(without) > 0:
		text += ", except in " + format.Count(len(without), "case")
	}
	return text
}

// Medians holds the results of one metric.
type Medians struct {
	Metric  metric.Metric
	Results []Result
}

// Result is a median that a sentence may quote.
type Result struct {
	Name string // distinguishes it from the other results
	stats.Estimate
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
func (m Medians) bestFirst() []Result {
	measured := slices.DeleteFunc(slices.Clone(m.Results), func(r Result) bool { return r.N == 0 })
	slices.SortStableFunc(measured, func(a, b Result) int { return metric.Order(m.Metric.Better, a.Value, b.Value) })
	return measured
}

func (m Medians) format(r Result) string {
	switch zero, unit := m.Metric.Phrasing().Zero, m.Metric.Unit; {
	case zero != "" && r.Value == 0:
		return zero
	case unit == metric.PerSecond:
		return textIf(r.AtLeast, "at least ") + unit.Format(r.Value) + "/s"
	default:
		return unit.Format(r.Value)
	}
}

// quote lists a few results, or gives the range of many.
func (m Medians) quote() string {
	words, measured, without := m.Metric.Phrasing(), m.bestFirst(), m.Unmeasured()
	if len(measured) == 0 {
		return words.Missing
	}
	if !listable(len(m.Results), m.Results[0].Name) {
		best, worst := measured[0], measured[len(measured)-1]
		text := fmt.Sprintf("between %s (%s) and %s (%s)", m.format(best), best.Name, m.format(worst), worst.Name)
		if best.AtLeast && m.format(best) == m.format(worst) {
			text = m.format(best) + " in " + format.Count(len(measured), "case")
		}
		return text + textIf(len(without) > 0, ", and "+words.Missing+" in "+format.Count(len(without), "case"))
	}
	var texts []string
	for _, r := range measured {
		texts = append(texts, m.format(r)+prefix(" for ", r.Name))
	}
	switch {
	case len(without) == 0:
		return List(texts)
	case words.Unended != "":
		return List(texts) + ", while " + List(without) + " " + words.Unended
	}
	return List(append(texts, words.Missing+" for "+List(without)))
}
