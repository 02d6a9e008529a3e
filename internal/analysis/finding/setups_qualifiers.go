package finding

// This file states the findings that change the meaning of the headline about a main setup.

const topicLimit = "Limit"

// Qualifiers returns the sentences that every view of the headline must show, however little room it has.
func (s *Summary) Qualifiers() (sentences []string) {
	for _, st := range s.Setups().qualifiers() {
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

func ratiosOfPairs(pairs []Pair) (ratios []Ratio) {
	for _, p := range pairs {
		ratios = append(ratios, p.Ratio)
	}
	return ratios
}
