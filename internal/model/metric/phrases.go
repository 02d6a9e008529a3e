package metric

import "cmp"

// Phrases holds the words with which sentences and charts state a metric. A registry entry sets
// only those that differ from the defaults of [Metric.Phrasing].
type Phrases struct {
	Noun      string // names the metric in a sentence
	ChartNoun string // names the metric in a chart, which has less context

	Verb, Than    string // "A" Verb "1.4×" Than "B"
	PluralVerb    string // "3 nodes" PluralVerb "1.4×" Than "1 node"
	Leads         string // "A" Leads
	Worse, Better string // "1.4×" Worse
	Ahead         string // "A is 1.4×" Ahead

	Quantity string // "The" Quantity "is 5 ms"
	Zero     string // if set, replaces a value of zero
	Missing  string // replaces a missing value
	Unended  string // if set, says of a setup without a value: "while A" Unended

	// These state a metric whose aggregation is [Worst].
	Occurred string // a clause in which %s stands for the value
	None     string // a clause for a value of zero in every run
}

// Phrasing returns the metric's phrases with their defaults.
func (m Metric) Phrasing() Phrases {
	p := m.Phrases
	p.Noun = cmp.Or(p.Noun, m.Label)
	p.ChartNoun, p.Quantity = cmp.Or(p.ChartNoun, p.Noun), cmp.Or(p.Quantity, p.Noun)

	than := "lower"
	best := "lowest"
	worse := "higher"
	better := "lower"
	switch {
	case m.Scope == Fault:
		than = "less"
		best = "shortest"
		worse = "longer"
		better = "shorter"
	case m.Better == Higher:
		than = "higher"
		best = "highest"
		worse = "lower"
		better = "higher"
	}
	p.Verb, p.PluralVerb = cmp.Or(p.Verb, "has"), cmp.Or(p.PluralVerb, "have")
	p.Than = cmp.Or(p.Than, than+" "+p.Noun+" than")
	p.Leads = cmp.Or(p.Leads, "has the "+best+" "+p.Noun)
	p.Worse, p.Better, p.Ahead = cmp.Or(p.Worse, worse), cmp.Or(p.Better, better), cmp.Or(p.Ahead, better)
	p.Missing = cmp.Or(p.Missing, "unknown")
	p.Occurred, p.None = cmp.Or(p.Occurred, p.Noun+" reached %s"), cmp.Or(p.None, "every run had zero "+p.Noun)
	return p
}
