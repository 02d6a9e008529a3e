package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Statement is a finding in one sentence.
type Statement struct {
	Topic string
	Text  string
}

// The topics of statements, in addition to those of the dimensions.
const (
	TopicConditions = "Conditions"
	TopicValues     = "Further values"
	topicOrder      = "Other setups"
	topicLimit      = "Limit"
	topicConcerns   = "Caution"
	TopicOmitted    = "Missing"
	topicPrecision  = "Precision"
)

// Topic names the findings about a dimension.
func (dim Dimension) Topic() string { return [...]string{"Stores", "Replication", "Threads"}[dim] }

// Statements states all findings in full: the answer, what qualifies it, and the effects of nodes and threads.
func (s *Findings) Statements() []Statement {
	w := s.writer().withoutIntervals()
	all := w.answer()
	add := func(topic string, texts ...string) {
		for _, text := range texts {
			all = append(all, Statement{topic, w.sentence(text)})
		}
	}
	addScalings := func() {
		for _, scaling := range s.BySetup.Scalings {
			add(scaling.Dimension.Topic(), scaling.clause(w)+scaling.stateSharedCores()+scaling.statePeaks(s.StoreNames))
		}
	}
	if len(all) == 0 { // they are the answer about one store
		addScalings()
	}
	if len(s.Cases) == 0 && len(s.Opening) > 0 {
		add(TopicConditions, "measured in "+join(" ", format.Count(s.Runs, "run"), prefix("for ", s.Series), s.Where))
	}
	add(topicLimit, s.BySetup.qualifiers()...)
	add(topicConcerns, s.stateUnrecovered(), w.stateConcerns(s.uncoveredRegressions()))
	add(topicConcerns, s.Concerns.stateShortfalls()...)
	add(TopicOmitted, prefix("nothing is ranked, because ", s.NotRanked), s.stateGaps(), s.BySetup.stateOmissions())
	if len(s.Cases) > 0 {
		addScalings()
	}
	add(topicPrecision, s.StateMissedGoal())
	for _, a := range s.Absent {
		add("", a.clause())
	}
	if s.Stopping != nil {
		add("", s.Stopping.Sentence())
	}
	all = slices.DeleteFunc(all, func(st Statement) bool { return st.Text == "" })
	for i := range all {
		if i == 0 {
			all[i].Text = s.noteMemory(all[i].Text)
		}
		all[i].Text += "."
	}
	return all
}

// Sentences returns the texts of the statements.
func (s *Findings) Sentences() (sentences []string) {
	for _, st := range s.Statements() {
		sentences = append(sentences, st.Text)
	}
	return sentences
}

// Qualifiers returns the sentences that every view of the headline must show, however little room it has.
func (s *Findings) Qualifiers() []string { return withFullStops(s.BySetup.qualifiers()) }

func (s Setups) qualifiers() []string {
	return nonEmpty(append([]string{s.StateRising()}, s.stateGeneratorLeads()...)...)
}

func (s *Findings) stateUnrecovered() string {
	if len(s.Unrecovered) == 0 {
		return ""
	}
	outcome := "did not recover within the run"
	if s.NoFailover {
		outcome = didNotFailOver
	}
	return listOrCount(s.Unrecovered, "setup") + " " + outcome
}

// Omission is a primary result that could not be compared.
type Omission struct{ Name, Reason string }

func (s *Findings) stateGaps() string {
	if len(s.Omitted) == 0 {
		return ""
	}
	name := s.Omitted[0].Name
	if len(s.Omitted) > 1 {
		name += " and " + format.Count(len(s.Omitted)-1, "more result")
	}
	return fmt.Sprintf("the comparison omits %s: %s", name, s.Omitted[0].Reason)
}

// Omissions returns a sentence on the results that are missing, or "".
func (s Setups) Omissions() string {
	text := s.stateOmissions()
	if text == "" {
		return ""
	}
	return format.Capitalize(text) + "."
}

func (s Setups) stateOmissions() string {
	var clauses []string
	if s.Planned != (Position{}) {
		clauses = append(clauses, "there are too few results "+s.Planned.String()+", so the finding describes another setup")
	}
	for store, name := range s.Stores {
		var all, missing []Place
		for _, setup := range s.All {
			for _, r := range setup.Results {
				place := Place{setup.Size.With(Threads, "").String(), setup.Size.With(Nodes, "").String(), setup.Settings, r.Name}
				all = append(all, place)
				if r.Estimates[store].N == 0 && setup.expects(store) {
					missing = append(missing, place)
				}
			}
		}
		if len(missing) > 0 {
			where := describePlaces([]Axis{{}, {}, {}, OperationAxis}, missing, all)
			clauses = append(clauses, join(" ", "there is no result for", s.StoreNames.Name(name), where))
		}
	}
	return join("; ", clauses...)
}

// stateAbsent returns a clause on the stores that the main setup lacks, which may be the best.
func (s Setups) stateAbsent() string {
	var absent []string
	for store, name := range s.Stores {
		measured := func(r SetupResult) bool { return r.Estimates[store].N > 0 }
		if !slices.ContainsFunc(s.MainSetup().Results, measured) {
			absent = append(absent, s.StoreNames.Name(name))
		}
	}
	return prefix("there is no result for ", List(absent))
}
