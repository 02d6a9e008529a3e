package finding

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the few patterns in which every ranking is stated. They only repeat cells of its table.

// scoped holds some ranked cases, and the conditions under which they were measured.
type scoped struct {
	where     string // such as "on 3 nodes with 64 threads"
	essential string // a condition that even the first sentence must name, or ""
	cases     []Case
	all       []Case // the cases, and one with only a name for each result that has no ranking
}

// The limits of the first sentence of an answer.
const (
	mostCharacters = 100
	mostNumbers    = 2
)

var number = regexp.MustCompile(`\b\d+([.,]\d+)*`)

// IsShort reports whether a text can be a first sentence or a title. The settings in a side's name count as numbers, but
// a version such as 3.7.4 does not.
func IsShort(text string) bool {
	numbers := slices.DeleteFunc(number.FindAllString(text, -1), func(n string) bool { return strings.Count(n, ".") > 1 })
	return len(numbers) <= mostNumbers && utf8.RuneCountInString(text) <= mostCharacters
}

// answer returns a short sentence, and then its conditions. If the ratios do not fit it, or if the caller has
// a sentence to say `instead`, they follow with the conditions.
func (w writer) answer(s scoped, instead string) []string {
	clause, rest := w.state(s)
	s.essential = cmp.Or(s.essential, w.Swept)
	short := w.sentence(join(", ", s.essential, clause))
	unlike := format.If(w.Incomparable, notLikeForLike)
	if instead == "" && (IsShort(short) || every(s.cases, Case.AtTimer)) { // rates need their cause, which has a third number
		return slices.Concat([]string{short + unlike, prefix("Measured ", s.where)}, w.stateRest(s, rest))
	}
	first := cmp.Or(instead, join(", ", s.essential, w.statePlainly(s)))
	return append([]string{w.sentence(first) + unlike}, w.details(s)...)
}

// title states the first findings with their conditions.
func (w writer) title(s scoped) string {
	clause, _ := w.state(s)
	return w.sentence(join(", ", s.where, clause))
}

// details states all findings.
func (w writer) details(s scoped) []string {
	_, rest := w.state(s)
	return append([]string{w.title(s)}, w.stateRest(s, rest)...)
}

// stateRest gives each finding a sentence. It adds the measured ratio if a table has no interval to give it with.
func (w writer) stateRest(s scoped, rest []Finding) (sentences []string) {
	for _, f := range rest {
		sentences = append(sentences, w.sentence(w.stateScoped(f, s.all)))
	}
	first := w.findings(s.cases)[0]
	measured := func(c Case) bool {
		return c.Leader == first.Cases[0].Leader && c.Rivals[0].Ratio.lacksRepeats() && c.Rivals[0].Ratio.Known()
	}
	if len(first.Cases) == len(s.all) && every(first.Cases, measured) {
		sentences = append(sentences, "As measured, "+w.forCases(first.Cases).stateLead(first))
	}
	return sentences
}

// state returns a clause on the first findings, which has at most two ratios, and the findings that it omits.
func (w writer) state(s scoped) (clause string, rest []Finding) {
	findings := w.findings(s.cases)
	if !w.terse && len(s.cases) == len(s.all) {
		clause = cmp.Or(w.stateVersions(s.cases), w.stateWritesAndReads(findings[0]))
	}
	switch {
	case clause != "":
		return clause, nil
	case len(findings) == 1, w.terse:
		return w.stateScoped(findings[0], s.all), findings[1:]
	}
	w.terse = true
	clause = w.stateScoped(findings[0], s.all)
	w.plain = findings[1].Outcome != Differs
	return clause + "; " + w.stateScoped(findings[1], s.all), findings[2:]
}

// statePlainly states the findings without ratios or settings.
func (w writer) statePlainly(s scoped) string {
	w.plain = true
	findings := w.findings(s.cases)
	first := findings[0]
	switch {
	case Opposed(s.cases):
		return "the lead varies from row to row"
	case len(findings) > 1 && first.Outcome != Differs:
		return "there is no clear lead"
	}
	return w.forCases(first.Cases).stateFinding(first) + format.If(len(first.Cases) < len(s.all), " in some cases")
}

func (w writer) stateScoped(f Finding, all []Case) string {
	return join(", ", format.If(len(f.Cases) < len(all), w.scope(f.Cases, all)), w.forCases(f.Cases).stateFinding(f))
}

// stateFinding states a finding about the leading sides only.
func (w writer) stateFinding(f Finding) string {
	contenders := f.contenders()
	names := w.nameSides(contenders)
	switch {
	case f.Outcome == Differs:
		return w.stateLead(f)
	case f.Cases[0].AtTimer():
		return w.stateTimer(f)
	case f.Outcome == Inconclusive && !f.atCeiling() && flaw(f.Cases...) != "":
		return "there is no lead" + format.If(!w.plain, " between "+names) + " (" + flawReasons[flaw(f.Cases...)] + ")"
	case f.Outcome == Inconclusive:
		return w.obstacle(f) + format.If(!w.plain, " between "+names)
	case f.Outcome == NotTested && w.plain:
		return "the request rate is fixed"
	case f.Outcome == NotTested:
		return names + " keep up with the fixed request rate"
	case w.plain:
		return "there is a tie"
	case w.Opposed, len(contenders) > 2: // each contender was compared only with the best side
		return names + " are tied"
	}
	return fmt.Sprintf("%s are within %s %% of each other in %s", names, format.Exact(100*w.Margin), w.words.Noun)
}

// stateLead compares the leader with its closest rival.
func (w writer) stateLead(f Finding) string {
	leader := w.Sides[f.Cases[0].Leader]
	switch {
	case !w.plain && allKnown(f.leads()):
		return fmt.Sprintf("%s %s %s", leader, w.words.Verb, w.compareWith(w.nameRival(f), f.leads()...))
	case f.setsApart():
		return leader + " leads the sides that it can be compared with"
	}
	return leader + " " + w.words.Leads
}

func (w writer) nameRival(f Finding) string {
	closest := f.Cases[0].Rivals[0].Side
	switch {
	case !every(f.Cases, func(c Case) bool { return c.Rivals[0].Side == closest }):
		return "the " + format.If(f.setsApart(), "comparable ") + "runner-up"
	case f.setsApart(), len(f.Cases[0].Rivals) == 1:
		return w.Sides[closest]
	}
	return "the runner-up (" + w.Sides[closest] + ")"
}

// areWritesAndReads reports whether two cases are the throughput of writes and of reads. Their names are then verbs.
func (w writer) areWritesAndReads(cases []Case) bool {
	return len(cases) == 2 && cases[0].Name == Writes && cases[1].Name == Reads && w.metricOf(cases[0]).Additive
}

// stateWritesAndReads returns "" unless one side leads both.
func (w writer) stateWritesAndReads(f Finding) string {
	if f.Outcome != Differs || !w.areWritesAndReads(f.Cases) || !allKnown(f.leads()) {
		return ""
	}
	writes := f.leads()[0].Factor()
	reads := f.leads()[1].Factor()
	return join(" ", w.Sides[f.Cases[0].Leader], Writes, format.If(writes != reads, writes), "and", Reads, reads, "as fast as", w.nameRival(f))
}

// stateVersions says how the throughput of the newer of two versions differs. It returns "" for other cases, and
// if none differs.
func (w writer) stateVersions(cases []Case) string {
	single := len(cases) == 1 && w.metricOf(cases[0]).Additive
	differs := func(c Case) bool { return c.Outcome() == Differs }
	// A smaller change would be rounded to 0 %.
	visible := func(c Case) bool { return !differs(c) || c.Rivals[0].Ratio.Known() && c.Rivals[0].Ratio.Value > 1.01 }
	if len(w.Versions) != 2 || !single && !w.areWritesAndReads(cases) || !slices.ContainsFunc(cases, differs) || !every(cases, visible) {
		return ""
	}
	newer := 0
	if selection.Order([]string{"store-version"}, w.Versions[:1], w.Versions[1:]) < 0 {
		newer = 1
	}
	change := func(c Case) string {
		verb := cmp.Or(format.If(single, "is"), c.Name)
		switch lead := c.Rivals[0].Ratio.Value; {
		case c.Outcome() == Equivalent:
			return verb + " as fast"
		case !differs(c):
			return "shows no clear change for " + c.Name
		case c.Leader == newer:
			return verb + " " + format.Share(lead-1) + " faster"
		default:
			return verb + " " + format.Share(1-1/lead) + " slower"
		}
	}
	first := cases[0]
	last := cases[len(cases)-1]
	if !differs(first) || differs(last) && last.Rivals[0].Ratio.Value > first.Rivals[0].Ratio.Value {
		first, last = last, first
	}
	return fmt.Sprintf("%s %s than %s%s", w.Sides[newer], change(first), w.Versions[1-newer], format.If(!single, ", and "+change(last)))
}

// obstacle says that a finding is inconclusive, and why.
func (w writer) obstacle(f Finding) string {
	if f.atCeiling() {
		return "the search's ceiling is too low to decide"
	}
	var runs []int // of the sides whose ratio has no confidence interval
	for _, r := range f.Cases {
		for _, e := range r.Rivals {
			if e.Ratio.Undecided() && !e.Ratio.Bounded() {
				runs = append(runs, r.Runs, e.Runs)
			}
		}
	}
	if len(runs) == 0 {
		// A lead within the margin is inconclusive too if setups are compared, however precise it is.
		if _, bySetup := w.Claim.(Setups); bySetup || w.Opposed {
			return "there is no clear lead"
		}
		return "too much noise to decide"
	}
	noun := "runs"
	if f.Cases[0].Clusters {
		noun = "clusters"
	}
	return fmt.Sprintf("too few %s (%s each) to decide", noun, CountRange(runs))
}

// scope names some of the cases by a property that only they have, or else counts them.
func (w writer) scope(cases, all []Case) string {
	groups := exclusiveValues(cases, all, func(c Case) string { return c.Group })
	names := exclusiveValues(cases, all, func(c Case) string { return c.Name })
	switch {
	case groups != nil && len(names) != 1, len(groups) == 1 && len(cases) < len(all):
		return "for " + List(groups)
	case names != nil && (len(cases) < len(all) || len(cases) == len(names)):
		return "for " + List(names)
	case len(cases) == len(all):
		return "in all cases"
	}
	for i, key := range w.Keys {
		settings := exclusiveValues(cases, all, func(c Case) string { return selection.Name([]string{key}, c.Values[i:i+1]) })
		if settings != nil {
			return "with " + List(settings)
		}
	}
	if len(cases) == 1 {
		return "for " + cases[0].Name + " with " + cmp.Or(selection.Name(w.Keys, cases[0].Values), "the default settings")
	}
	return fmt.Sprintf("in %s of %s", format.Integer(len(cases)), format.Count(len(all), "case"))
}

// exclusiveValues returns the values of a property in some cases. It returns nil if there are too
// many values to name, if one is empty, or if any other case has one of them.
func exclusiveValues[T any](cases, all []T, property func(T) string) []string {
	var values []string
	for _, r := range cases {
		if v := property(r); !slices.Contains(values, v) {
			values = append(values, v)
			if len(values) > mostNamed {
				return nil
			}
		}
	}
	matching := 0
	for _, r := range all {
		if slices.Contains(values, property(r)) {
			matching++
		}
	}
	if matching != len(cases) || slices.Contains(values, "") {
		return nil
	}
	return values
}
