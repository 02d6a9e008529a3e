package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
)

// headline states the ranking of the stores or, for a single store, the other effects.
func (m Matrix) headline(w writer) string {
	if m.Stores != nil {
		return m.title(w, m.Effects[0])
	}
	var clauses []string
	for _, e := range m.Effects {
		clauses = append(clauses, m.stateCounts(w, e))
	}
	return m.Best + ": " + strings.Join(clauses, "; ")
}

func (m Matrix) sentences(w writer) (all []string) {
	for _, e := range m.Effects {
		all = append(all, join(". ", m.stateEffect(w, e), m.stateExceptions(w, e)))
	}
	all = slices.Insert(all, 1, prefix("But ", w.describeConcerns(w.Concerns.Regressions)))
	return nonEmpty(append(all, m.stateOmissions())...)
}

// Title states one effect briefly, without confidence intervals or a full stop.
func (m Matrix) Title(s *Summary, e Effect) string { return m.title(s.writer().withoutIntervals(), e) }

func (m Matrix) title(w writer, e Effect) string {
	switch {
	case e.Dimension != Stores:
		return Capitalize(m.stateCounts(w, e))
	case m.dependsOnSetup():
		return Capitalize(w.stateDependence(e))
	}
	overall, state := m.overall(), w.stateBriefly
	if overall.Outcome == Differs {
		state = w.stateFully
	}
	return overall.open(e.Scope(), state(overall)) + m.stateQualifiers(w, e)
}

// stateEffect states an effect with its most important departures.
func (m Matrix) stateEffect(w writer, e Effect) string {
	qualify := func(clause string) string { return join(", ", e.Scope(), clause) + m.stateQualifiers(w, e) }
	switch e.Dimension {
	case Stores:
		if m.dependsOnSetup() {
			return "Stores: " + w.stateDependence(e)
		}
		return "Stores: " + qualify(w.stateFully(m.overall()))
	case Nodes:
		clauses := make([]string, len(e.Pairs))
		for i, p := range e.Pairs {
			clauses[i] = w.statePair(Nodes, p, "")
		}
		return "Replication: " + qualify(strings.Join(clauses, "; "))
	}
	text := "Threads: " + qualify(w.statePair(Threads, e.Widest(), textIf(e.PerThread != nil, " in total")))
	if peak, found := e.peak(); found {
		text += "; at the peak, " + w.statePair(Threads, peak, "")
	}
	if e.PerThread != nil {
		w.explained = !e.Widest().Ratio.Bounded()
		text += "; per thread, " + w.statePair(Threads, *e.PerThread, "")
	}
	return text
}

// stateCounts compares the highest count of nodes or threads with the lowest.
func (m Matrix) stateCounts(w writer, e Effect) string {
	p := e.Widest()
	clause := w.statePair(e.Dimension, p, "")
	if p.Ratio.Outcome == Inconclusive {
		clause = stateNoLead(e.Dimension, p)
	}
	return join(", ", e.Scope(), clause) + m.stateQualifiers(w, e)
}

func (w writer) stateDependence(e Effect) string {
	reversals := e.Reversals()
	return "the order depends on the setup: " + w.stateDeparture(Stores, reversals[0]) + ", but " + w.stateDeparture(Stores, reversals[1])
}

// stateQualifiers returns a clause on the qualifiers of an effect, or "".
func (m Matrix) stateQualifiers(w writer, e Effect) string {
	var clauses []string
	for _, p := range m.Qualifiers(e) {
		clauses = append(clauses, w.stateDeparture(e.Dimension, p))
	}
	return prefix(", but ", strings.Join(clauses, ", and "))
}

// stateExceptions returns a sentence on the departures that are not qualifiers, or "".
func (m Matrix) stateExceptions(w writer, e Effect) string {
	named := m.Qualifiers(e)
	rest := slices.DeleteFunc(slices.Clone(e.Departures), func(p Pair) bool { return slices.Contains(named, p) })
	switch len(rest) {
	case 0:
		return ""
	case 1:
		return "The ratio differs in one case: " + w.stateDeparture(e.Dimension, rest[0])
	}
	return fmt.Sprintf("The ratio differs in %d cases; at the extreme, %s", len(rest), w.stateDeparture(e.Dimension, rest[0]))
}

func (w writer) stateDeparture(dim Dimension, p Pair) string {
	if p.Ratio.Outcome == Inconclusive {
		return p.At.String() + " " + stateNoLead(dim, p) + w.formatInterval(p.Ratio)
	}
	return p.At.String() + textIf(dim != Stores, ",") + " " + w.statePair(dim, p, "")
}

func stateNoLead(dim Dimension, p Pair) string {
	return fmt.Sprintf("neither %s nor %s is clearly ahead", dim.Name(p.Ahead), dim.Name(p.Behind))
}

// statePair states one ratio with its outcome. The suffix follows the value that is behind.
func (w writer) statePair(dim Dimension, p Pair, suffix string) string {
	unlike := textIf(dim != Stores, prefix(", with ", p.Incomparable))
	measured := w.withoutExplanation().stateMeasured(dim, p, suffix) + unlike
	switch {
	case p.Ratio.Outcome == Differs:
		return measured
	case p.Ratio.Outcome == Equivalent:
		return fmt.Sprintf("%s and %s are within %s %% of each other%s", dim.Name(p.Ahead), dim.Name(p.Behind), format.Exact(100*w.Margin), unlike)
	case p.Ratio.Bounded():
		return "too much noise to decide; as measured, " + measured
	}
	return textIf(!w.explained, "too few runs to decide; as measured, ") + measured
}

// StateMeasured states one ratio of a matrix without its outcome and confidence interval.
func (s *Summary) StateMeasured(dim Dimension, p Pair) string {
	return s.writer().withoutIntervals().stateMeasured(dim, p, "")
}

func (w writer) stateMeasured(dim Dimension, p Pair, suffix string) string {
	verb := w.words.Verb
	if dim != Stores && p.Ahead != "1" {
		verb = w.words.PluralVerb
	}
	return fmt.Sprintf("%s %s %s", dim.Name(p.Ahead), verb, w.compareWith(dim.Name(p.Behind)+suffix, p.Ratio))
}

// Method returns the sentences that say how the effects are averaged.
func (m Matrix) Method(s *Summary) string {
	return fmt.Sprintf("The findings are geometric means over the operations and %s%s, from %s. Results of single operations are medians.",
		format.Count(m.Cells, "setup"), prefix(" ", s.Size.String()), format.Count(m.Rounds, "repeat"))
}

// Omissions returns a sentence on the results that the effects omit, or "".
func (m Matrix) Omissions() string {
	text := m.stateOmissions()
	return textIf(text != "", text+".")
}

func (m Matrix) stateOmissions() string {
	var omitted []string
	if n := len(m.Missing); n > 0 {
		more := textIf(n > 1, ", or for "+format.Count(n-1, "more setup"))
		omitted = append(omitted, fmt.Sprintf("setups that lack a counterpart (there is no complete run %s%s)", m.Missing[0], more))
	}
	for _, dim := range m.Unmatched {
		omitted = append(omitted, fmt.Sprintf("the effect of %s (no setup ran with every count)", MatrixKeys[dim]))
	}
	if m.OmittedRuns > 0 {
		omitted = append(omitted, format.Count(m.OmittedRuns, "run")+" of incomplete repeats")
	}
	return prefix("The findings omit ", List(omitted))
}
