package finding

import (
	"fmt"
	"strings"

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

// Main returns the finding that the headline states.
func (r Ranked) Main() Finding { return Group(r.Cases)[0] }

func (r Ranked) undecided(*Summary) bool { return r.Main().Outcome == Inconclusive }

func (r Ranked) headline(w writer) string {
	f := r.Main()
	text := f.open(w.scope(f.Cases, r.Cases).text, w.stateBriefly(f))
	switch names := r.Unrecovered; {
	case len(names) == 0:
		return text
	case listable(len(names), names[0]):
		return text + "; " + List(names) + " did not recover within the run"
	default:
		return text + "; no recovery within the run in " + format.Count(len(names), "case")
	}
}

// sentences gives the main finding in full, and the other findings briefly.
func (r Ranked) sentences(w writer) []string {
	findings := Group(r.Cases)
	main, rest := findings[0], r.stateOthers(w, findings[1:])
	where := w.scope(main.Cases, r.Cases)
	if r.Opening == nil {
		return nonEmpty(w.qualify(main.open(where.withSize(w.Size), w.stateFully(main))), Capitalize(rest))
	}
	return []string{
		Capitalize(join(", ", w.Size.String(), r.Opening.clause())),
		w.qualify(join("; ", main.open(where.text, w.stateFully(main)), rest)),
	}
}

// stateOthers states the remaining findings in one clause each. If several of these findings
// have a leader, they share the single clause "others lead".
func (r Ranked) stateOthers(w writer, findings []Finding) string {
	var clauses []string
	var led []Case
	leaders := 0
	for _, f := range findings {
		if f.Outcome == Differs {
			leaders, led = leaders+1, append(led, f.Cases...)
		}
	}
	if leaders > 1 {
		clauses = append(clauses, w.scope(led, r.Cases).text+", others lead")
	}
	for _, f := range findings {
		if f.Outcome != Differs || leaders == 1 {
			clauses = append(clauses, w.scope(f.Cases, r.Cases).text+", "+w.stateBriefly(f))
		}
	}
	if len(r.Omitted) > 0 {
		clauses = append(clauses, fmt.Sprintf("the comparison omits %s (%s)%s", r.Omitted[0].Name, r.Omitted[0].Reason, countOthers(r.Omitted)))
	}
	return strings.Join(clauses, "; ")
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
