package finding

import (
	"slices"
	"strings"
)

// The topics of the statements about setups, in addition to those of the dimensions.
const (
	topicOrder    = "Other setups"
	topicConcerns = "Caution"
	topicOmitted  = "Missing"
	topicHardware = "Hardware"
)

// Topic names the findings about a dimension.
func (dim Dimension) Topic() string { return [...]string{"Stores", "Replication", "Threads"}[dim] }

func (m Setups) headline(w writer) string {
	if len(m.Stores) == 1 {
		var clauses []string
		for _, s := range m.Scalings {
			clauses = append(clauses, s.clause(w))
		}
		if len(w.Concerns.Regressions) > 0 {
			clauses = clauses[:1]
		}
		return w.qualifyHeadline(m.Stores[0] + ": " + strings.Join(clauses, "; "))
	}
	if m.Hardware != nil {
		return w.qualifyHeadline(m.Hardware.state(w) + m.stateAbsent())
	}
	if Opposed(m.MainSetup().Cases()) {
		return m.title(w) + prefix(", but ", w.describeConcerns(nil, false)) // the two leaders take both ratios
	}
	return w.qualifyHeadline(m.title(w.forHeadline()))
}

// TitleOf states the finding about a key of [MatrixKeys], or about "hardware", without confidence
// intervals or a full stop. It returns "" if there is no such finding.
func (s *Summary) TitleOf(key string) string {
	m, _ := s.Claim.(Setups)
	w := s.writer().withoutIntervals()
	for _, scaling := range m.Scalings {
		if MatrixKeys[scaling.Dimension] == key {
			return s.noteMemory(scaling.Title(s))
		}
	}
	switch {
	case key == MatrixKeys[Stores] && len(m.Stores) > 1:
		return s.noteMemory(m.title(w))
	case key == "hardware" && m.Hardware != nil:
		return s.noteMemory(m.Hardware.state(w))
	}
	return ""
}

func (m Setups) title(w writer) string {
	text := m.titleOfMain(w) + m.stateAbsent()
	if changes := m.changesOfOrder(); len(changes) > 0 && changes[0].ofLeader {
		text += "; " + changes[0].text
	}
	return text
}

// Title states the order of the stores in one setup, without confidence intervals or a full stop.
// The setup must have a ranking.
func (s Setup) Title(of *Summary) string { return s.title(of.writer().withoutIntervals()) }

func (s Setup) title(w writer) string {
	if s.ranksWritesAndReads() {
		return s.titleWritesAndReads(w)
	}
	findings := leadersFirst(s.Cases())
	first := findings[0]
	scope := join(", ", s.String(), s.nameOperations(first))
	switch {
	case Opposed(s.Cases()):
		w = w.tersely()
		return first.open(scope, w.stateBriefly(first)) + "; " + s.nameOperations(findings[1]) + ", " + w.stateBriefly(findings[1])
	case first.Outcome == Differs && !w.terse:
		return first.open(scope, w.stateFully(first))
	}
	return first.open(scope, w.stateBriefly(first))
}

// nameOperations returns a phrase such as "for create and set", or "" if the finding covers all
// results of a setup that has no subject.
func (s Setup) nameOperations(f Finding) string {
	var names []string
	for _, c := range f.Cases {
		names = append(names, c.Name)
	}
	if len(names) < len(s.Results) || s.SplitsWritesAndReads() {
		return "for " + List(names)
	}
	return prefix("for ", s.Subject)
}

// stateAbsent returns a clause on the stores that the main setup lacks, which may be the best.
func (m Setups) stateAbsent() string {
	var absent []string
	for store, name := range m.Stores {
		measured := func(r SetupResult) bool { return r.Estimates[store].N > 0 }
		if !slices.ContainsFunc(m.MainSetup().Results, measured) {
			absent = append(absent, name)
		}
	}
	return prefix("; there is no result for ", List(absent))
}

func (m Setups) statements(w writer) []Statement {
	all := m.MainSetup().statements(w)
	if m.Sharing.compares() {
		all = []Statement{{Stores.Topic(), m.titleOfMain(w)}}
	}
	if m.Hardware != nil {
		all = append(all, Statement{topicHardware, m.Hardware.state(w.withoutIntervals())})
	}
	var scalings []Statement
	for _, s := range m.Scalings {
		scalings = append(scalings, Statement{s.Dimension.Topic(), s.Title(w.Summary)})
	}
	cautions := []Statement{
		{topicConcerns, w.stateConcerns(w.Concerns.Regressions)},
		{topicOrder, m.stateOrder()},
		{topicOmitted, m.stateOmissions()},
	}
	if len(m.Stores) == 1 {
		return slices.Concat(scalings, m.qualifiers(), cautions)
	}
	return slices.Concat(all, m.qualifiers(), cautions, scalings)
}

// statements gives the first finding in full, and those about other operations briefly.
func (s Setup) statements(w writer) (all []Statement) {
	if s.ranksWritesAndReads() {
		return s.stateWritesAndReads(w)
	}
	for i, f := range leadersFirst(s.Cases()) {
		text := f.open(s.nameOperations(f), w.withoutIntervals().stateBriefly(f))
		if i == 0 {
			w.bare = len(f.Cases) > 1 || len(f.Cases[0].Rivals) > 1 || !f.Cases[0].Rivals[0].Ratio.Bounded()
			text = f.open(join(", ", s.String(), s.nameOperations(f)), w.stateFully(f))
		}
		all = append(all, Statement{Stores.Topic(), text})
	}
	return all
}

// Omissions returns a sentence on the results that are missing, or "".
func (m Setups) Omissions() string {
	text := m.stateOmissions()
	return textIf(text != "", text+".")
}

func (m Setups) stateOmissions() string {
	var clauses []string
	if m.Planned != (Position{}) {
		clauses = append(clauses, "there are too few results "+m.Planned.String()+", so the finding describes another setup")
	}
	for store, name := range m.Stores {
		lacks := func(p place) bool { return p.result.Estimates[store].N == 0 && p.setup.expects(store) }
		if slices.ContainsFunc(m.places(), lacks) {
			clauses = append(clauses, join(" ", "there is no result for "+name, m.describe(lacks, lacks)))
		}
	}
	return Capitalize(joinClauses(clauses))
}

// joinClauses joins as many clauses as make a readable sentence, and refers to the table for the rest.
func joinClauses(clauses []string) (text string) {
	const longest = 210
	for i, clause := range clauses {
		if i > 0 && len(text+clause) > longest {
			return text + "; the table has more"
		}
		text = join("; ", text, clause)
	}
	return text
}

// StateMeasured states one ratio without its outcome and confidence interval.
func (s *Summary) StateMeasured(dim Dimension, p Pair) string {
	w := s.writer().withoutIntervals()
	verb := w.words.Verb
	if dim != Stores && p.Ahead != "1" {
		verb = w.words.PluralVerb
	}
	return dim.Name(p.Ahead) + " " + verb + " " + w.compareWith(dim.Name(p.Behind), p.Ratio)
}

// BesideHeadline returns the sentences that the headline does not summarize, including the [Summary.Qualifiers].
func (s *Summary) BesideHeadline() (sentences []string) {
	claim, bySetup := s.Claim.(Setups)
	if !bySetup {
		return nil
	}
	inHeadline := []string{Stores.Topic(), Nodes.Topic(), Threads.Topic(), topicConcerns, topicHardware}
	if changes := claim.changesOfOrder(); len(changes) > 0 {
		inHeadline = append(inHeadline, topicOrder) // it has any change of the leader, and the table has the rest
	}
	for _, st := range s.Statements() {
		if !slices.Contains(inHeadline, st.Topic) {
			sentences = append(sentences, st.Text)
		}
	}
	return sentences
}
