package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file states the findings that change the meaning of the headline about a main setup.

const topicLimit = "Limit"

// Qualifiers returns the sentences that every view of the headline must show, however little room it has.
func (s *Summary) Qualifiers() (sentences []string) {
	m, _ := s.Claim.(Setups)
	for _, st := range m.qualifiers() {
		sentences = append(sentences, st.Text+".")
	}
	return sentences
}

func (m Setups) qualifiers() (all []Statement) {
	for _, text := range nonEmpty(append([]string{m.StateRising()}, m.stateGeneratorLeads()...)...) {
		all = append(all, Statement{topicLimit, text})
	}
	return all
}

// RisingStores returns the stores of [Setups.Rising].
func (m Setups) RisingStores() []string { return storesOf(m.Rising) }

// StateRising says which stores were not at their limit, without a full stop. It returns "" if none is known.
func (m Setups) StateRising() string {
	if len(m.Rising) == 0 {
		return ""
	}
	stores, operations := nameWithOperations(m.Rising, func(p Pair) string { return m.StoreNames.Name(p.At[Stores]) })
	claim := "were probably not at their limit"
	if len(stores) == 1 {
		claim = "was probably not at its limit"
	}
	step := m.Rising[0]
	return fmt.Sprintf("%s: throughput still rose %s from %s to %s",
		join(" ", List(stores), claim, operations), formatFactors(ratiosOfPairs(m.Rising)...), step.Behind, Threads.Name(step.Ahead))
}

// stateGeneratorLeads returns a sentence for each leader in [Setups.GeneratorLeads].
func (m Setups) stateGeneratorLeads() (sentences []string) {
	for _, leader := range m.Stores {
		leads := slices.DeleteFunc(slices.Clone(m.GeneratorLeads), func(p Pair) bool { return p.Ahead != leader })
		if len(leads) == 0 {
			continue
		}
		rivals, operations := nameWithOperations(leads, func(p Pair) string { return m.StoreNames.Name(p.Behind) })
		clients := "their clients need"
		if len(rivals) == 1 {
			clients = m.StoreNames.Name(leads[0].Behind) + "'s client needs"
		}
		sentences = append(sentences, fmt.Sprintf("The load generator explains most of %s's lead over %s: %s %s as much CPU time per operation",
			m.StoreNames.Name(leader), join(" ", List(rivals), operations), clients, formatFactors(ratiosOfPairs(leads)...)))
	}
	return sentences
}

// nameWithOperations returns the distinct names of some pairs, and a phrase such as "for reads" if all
// names have the same operations. Otherwise each name carries its own.
func nameWithOperations(pairs []Pair, nameOf func(Pair) string) (names []string, shared string) {
	operations := map[string][]string{}
	for _, p := range pairs {
		name := nameOf(p)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		operations[name] = nonEmpty(append(operations[name], p.Operation)...)
	}
	first := operations[names[0]]
	if !slices.ContainsFunc(names, func(name string) bool { return !slices.Equal(operations[name], first) }) {
		return names, prefix("for ", List(first))
	}
	for i, name := range names {
		names[i] += phrase.If(len(operations[name]) > 0, " (for "+List(operations[name])+")")
	}
	return names, ""
}

func ratiosOfPairs(pairs []Pair) (ratios []Ratio) {
	for _, p := range pairs {
		ratios = append(ratios, p.Ratio)
	}
	return ratios
}
