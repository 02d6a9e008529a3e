package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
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
		return w.qualifyHeadline(m.StoreNames.Name(m.Stores[0]) + ": " + strings.Join(clauses, "; "))
	}
	if m.Hardware != nil {
		return w.qualifyHeadline(m.Hardware.state(w) + m.stateAbsent())
	}
	return w.qualifyHeadline(m.title(w.forHeadline()))
}

// ListedHeadline replaces the clause on shared connections by the condition of the answer's first sentence, for a
// list of experiments. It returns "" if the headline cannot be shortened in this way.
func (s *Summary) ListedHeadline() string {
	m := s.Setups()
	if len(m.Stores) < 2 || m.Hardware != nil || s.Impact != nil || m.stateDependence() != "" {
		return ""
	}
	main := m.scopedMain()
	if main.essential == "" {
		return ""
	}
	main.where = main.essential
	w := s.writer().withoutIntervals()
	return s.noteMemory(w.qualifyHeadline(w.forHeadline().title(main) + m.stateAbsent()))
}

func (m Setups) title(w writer) string {
	text := w.title(m.scopedMain())
	if m.Sharing.compares() {
		text += "; " + lowerUnlessNamed(w.title(m.Sharing.scoped()), nil)
	}
	text += m.stateAbsent()
	if changes := m.changesOfOrder(); len(changes) > 0 && changes[0].ofLeader {
		text += "; " + changes[0].text
	}
	return text
}

func (s Setup) scoped() scoped {
	own := scoped{where: s.String(), cases: s.Cases()}
	for _, r := range s.Results {
		own.all = append(own.all, *cmp.Or(r.Case, &Case{Name: r.Name, Values: own.cases[0].Values}))
	}
	if len(Group(own.cases)) == 1 && len(own.cases) == len(own.all) {
		own.where = join(", ", own.where, prefix("for ", s.Subject))
	}
	return own
}

// scopedMain returns the cases of the main setup. It names their connections if others were measured too.
func (m Setups) scopedMain() scoped {
	main := m.MainSetup()
	if !m.Sharing.compares() {
		return main.scoped()
	}
	own := main.scoped()
	size := join(" and ", main.Size.describe(main.Voters), m.Sharing.NameOwnConnections())
	own.where = join(", ", size, main.Settings, main.Shared, prefix("for ", main.Subject))
	own.essential = format.If(m.Sharing.shrinks(main), "with separate connections")
	return own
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
			absent = append(absent, m.StoreNames.Name(name))
		}
	}
	return prefix("; there is no result for ", List(absent))
}

func (m Setups) statements(w writer) []Statement {
	var scalings []Statement
	for _, s := range m.Scalings {
		scalings = append(scalings, Statement{s.Dimension.Topic(), s.Title(w.Summary)})
	}
	cautions := append(m.qualifiers(), withTopic(topicConcerns, w.Concerns.stateShortfalls()...)...)
	cautions = append(cautions,
		Statement{topicConcerns, w.stateConcerns(w.Concerns.Regressions)},
		Statement{topicOrder, m.stateOrder(w)},
		Statement{topicOmitted, m.stateOmissions()},
	)
	if len(m.Stores) == 1 {
		first := Statement{scalings[0].Topic, w.sentence(m.Scalings[0].stateOrder(w, m.StoreNames.Name(m.Stores[0])))}
		return slices.Concat([]Statement{first}, scalings, cautions)
	}
	texts := w.answer(m.scopedMain(), m.stateDependence())
	if m.Sharing.compares() {
		texts = append(texts, w.title(m.Sharing.scoped()))
	}
	all := withTopic(Stores.Topic(), texts...)
	if m.Hardware != nil {
		all = append(all, Statement{topicHardware, m.Hardware.state(w)})
	}
	return slices.Concat(all, cautions, scalings)
}

// Omissions returns a sentence on the results that are missing, or "".
func (m Setups) Omissions() string {
	text := m.stateOmissions()
	return format.If(text != "", text+".")
}

func (m Setups) stateOmissions() string {
	var clauses []string
	if m.Planned != (Position{}) {
		clauses = append(clauses, "there are too few results "+m.Planned.String()+", so the finding describes another setup")
	}
	for store, name := range m.Stores {
		lacks := func(p place) bool { return p.result.Estimates[store].N == 0 && p.setup.expects(store) }
		if slices.ContainsFunc(m.places(), lacks) {
			clauses = append(clauses, join(" ", "there is no result for "+m.StoreNames.Name(name), m.describe(lacks, lacks)))
		}
	}
	return format.Capitalize(joinClauses(clauses))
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
