package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
)

// Ranked is the claim that ranks the sides case by case.
type Ranked struct {
	Opening     Opening // may be nil
	Cases       []Case
	Omitted     []Omission
	Unrecovered []string // the setups whose outage did not end, and which therefore have no rank
}

// Omission is a primary result that could not be compared.
type Omission struct{ Name, Reason string }

// findings puts the finding with the most cases first, unless that would hide opposite leads.
func (r Ranked) findings() []Finding {
	if Opposed(r.Cases) {
		return leadersFirst(r.Cases)
	}
	return Group(r.Cases)
}

// Main returns the finding that the headline states.
func (r Ranked) Main() Finding { return r.findings()[0] }

func (r Ranked) undecided(*Summary) bool { return r.Main().Outcome == Inconclusive }

func (r Ranked) headline(w writer) string {
	findings := r.findings()
	main := findings[0]
	scope := w.scope(main.Cases, r.Cases).text
	reversal := slices.IndexFunc(findings[1:], func(f Finding) bool { return f.Outcome == Differs })
	if main.Outcome != Differs || reversal < 0 {
		return w.qualifyHeadline(main.open(scope, w.forHeadline().stateBriefly(main)) + r.stateUnrecovered())
	}
	// Another side leads in other cases. Each side gets one ratio, which leaves none for regressions.
	other, terse := findings[1+reversal], w.tersely()
	text := main.open(scope, terse.stateBriefly(main)) + "; " + w.scope(other.Cases, r.Cases).text + ", " + terse.stateBriefly(other)
	return text + r.stateUnrecovered() + prefix(", but ", w.describeConcerns(nil, false))
}

func (r Ranked) stateUnrecovered() string {
	switch names := r.Unrecovered; {
	case len(names) == 0:
		return ""
	case listable(len(names), names[0]):
		return "; " + List(names) + " did not recover within the run"
	default:
		return "; no recovery within the run in " + format.Count(len(names), "case")
	}
}

// statements gives the main finding in full, and the other findings briefly.
func (r Ranked) statements(w writer) []Statement {
	findings, bare := r.findings(), w.withoutIntervals()
	main := findings[0]
	where := w.scope(main.Cases, r.Cases)
	opening, scope := "", where.withSize(w.Size)
	if r.Opening != nil {
		opening, scope = Capitalize(join(", ", w.Size.String(), r.Opening.clause())), where.text
	}
	all := append([]string{opening, main.open(scope, bare.stateFully(main))}, r.stateOthers(bare, findings[1:])...)
	return withoutTopics(slices.Concat(all, []string{w.stateUncovered()}, stateOmitted(r.Omitted))...)
}

// stateOthers states the remaining findings in one sentence each. If many of them have a leader,
// these share one sentence.
func (r Ranked) stateOthers(w writer, findings []Finding) (sentences []string) {
	var led []Case
	var leaders []int
	for _, f := range findings {
		if f.Outcome == Differs {
			leaders, led = append(leaders, f.Cases[0].Leader), append(led, f.Cases...)
		}
	}
	many := len(leaders) > mostNamed
	if many {
		sentences = append(sentences, Capitalize(w.scope(led, r.Cases).text+", the lead goes to "+w.nameSides(leaders)))
	}
	for _, f := range findings {
		if f.Outcome != Differs || !many {
			sentences = append(sentences, Capitalize(w.scope(f.Cases, r.Cases).text+", "+w.stateBriefly(f)))
		}
	}
	return sentences
}

// stateOmitted returns a sentence about the omissions, if there are any.
func stateOmitted(all []Omission) []string {
	if len(all) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The comparison omits %s%s: %s", all[0].Name, countOthers(all), all[0].Reason)}
}

func countOthers(all []Omission) string {
	return textIf(len(all) > 1, " and "+format.Count(len(all)-1, "more result"))
}
