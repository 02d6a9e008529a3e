package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file has the one rule that writes a headline. It only repeats cells of the judged table, in this order:
//
//  1. If the workload asks for values, such as the cost of a fault, it gives those.
//  2. If a side clearly leads in one case and is clearly behind in another, it says what the lead depends on.
//  3. It gives the outcome of the main cases: a lead, an equivalence, or why the lead is not known.

// Headline states the answer in one line, with its conditions and concerns, and without confidence intervals or a full stop.
func (s *Findings) Headline() string {
	w := s.writer().withoutIntervals()
	regressions := s.uncoveredRegressions()
	var clauses []string
	switch {
	case len(s.Cases) > 0:
		if len(s.Opening) > 0 {
			clauses = append(clauses, s.Opening[0].clause())
		}
		stated := w.statedFindings()
		w.terse = len(stated) > 1 || len(regressions) > 0
		if len(stated) > 1 && stated[1].Outcome == Differs { // a line has room for two ratios
			regressions = nil
		}
		if s.BySetup.All != nil {
			stated[0].where = s.Where
		}
		clauses = append(clauses, w.StateDependence())
		for _, f := range stated[:min(2, len(stated))] {
			clauses = append(clauses, w.stateScoped(f))
		}
		clauses = append(clauses, w.stateElsewhere(), s.BySetup.stateAbsent(), s.stateUnrecovered())
	case len(s.BySetup.Scalings) > 0:
		for _, scaling := range s.BySetup.Scalings {
			clauses = append(clauses, scaling.clause(w))
		}
	default:
		clauses = append(clauses, joinQuotes(s.Opening))
	}
	text := join("; ", clauses...) + prefix(", but ", w.describeConcerns(regressions, false))
	if s.Series != "" {
		return s.noteMemory(s.Series + ": " + text)
	}
	return s.noteMemory(w.sentence(text))
}

// Marked adds to a headline that stands alone that its sides are not like for like, if so.
func (s *Findings) Marked(headline string) string {
	if s.Incomparable {
		return headline + notLikeForLike
	}
	return headline
}

// answer returns the sentences of the headline's rule. The first is short, and the conditions follow.
func (w writer) answer() (all []Statement) {
	add := func(topic, clause string) { all = append(all, Statement{topic, w.sentence(clause)}) }
	for i, q := range w.Opening {
		if i > 0 {
			add(TopicValues, q.clause())
			continue
		}
		add(Stores.Topic(), q.clause())
		if w.LostNoWrite {
			add(Stores.Topic(), "no acknowledged write was lost")
		}
	}
	if len(w.Cases) == 0 {
		return all
	}
	dependence := w.StateDependence()
	add(Stores.Topic(), dependence)
	stated := w.statedFindings()
	inFirstClause := dependence != "" && len(w.allCases()) > len(w.Cases) // a lead would mislead without its setup
	if inFirstClause {
		stated[0].where = w.Where
	}
	for i, f := range stated {
		clause := w.stateScoped(f)
		if i == 0 && w.Incomparable && (f.Outcome != Inconclusive || f.Cases[0].AtTimer()) {
			clause += notLikeForLike
		}
		add(Stores.Topic(), clause)
		if f.Outcome == Inconclusive {
			add(Stores.Topic(), prefix("as measured, ", w.stateMeasuredLead(f.Cases)))
		}
		if i == len(w.findings(w.Cases))-1 && !inFirstClause {
			add(TopicConditions, prefix("measured ", w.Where))
		}
	}
	leader := w.Cases[0].Leader
	if len(w.Elsewhere) > 0 && every(w.allCases(), func(c Case) bool { return c.ledBy(leader) && len(c.Outsiders) == 0 && !c.Incomplete }) {
		add(topicOrder, w.Sides[leader]+" leads in every setup")
	}
	add(topicOrder, w.stateElsewhere())
	return all
}

// Provisional returns the ratio behind the headline as measured so far, whether or not it is decided.
func (s *Findings) Provisional() string {
	w := s.writer()
	text := w.stateMeasuredLead(s.Cases)
	if text == "" || s.Incomparable {
		return s.Headline()
	}
	if shared := s.BySetup.Sharing; shared.compares() {
		text += prefix("; "+shared.describe()+", ", w.stateMeasuredLead(shared.Cases()))
	}
	return text
}

// findings groups cases in the order of their sentences: leads first, and latency before throughput.
func (s *Findings) findings(cases []Case) []Finding { return leadersFirst(s.latencyFirst(cases)) }

// scopedFinding is a finding among all cases of one setup.
type scopedFinding struct {
	Finding
	all   []Case
	where string // a condition that its clause must name, or ""
}

// statedFindings returns the findings of the main cases, and then those on shared connections.
func (s *Findings) statedFindings() (stated []scopedFinding) {
	for _, f := range s.findings(s.Cases) {
		stated = append(stated, scopedFinding{Finding: f, all: s.Cases})
	}
	stated[0].where = s.Essential
	if shared := s.BySetup.Sharing; shared.compares() {
		for _, f := range s.findings(shared.Cases()) {
			stated = append(stated, scopedFinding{f, shared.Cases(), shared.describe()})
		}
	}
	return stated
}

// stateScoped states a finding, and names its cases unless they are all.
func (w writer) stateScoped(f scopedFinding) string {
	scope := describePlaces(w.Axes, placesOf(f.Cases), append(placesOf(f.all), w.placesWithoutCase()...))
	return join(", ", f.where, scope, w.forCases(f.Cases).stateFinding(f.Finding))
}

// placesWithoutCase returns the places of the main setup's results that are not ranked.
func (s *Findings) placesWithoutCase() (places []Place) {
	if s.BySetup.All == nil {
		return nil
	}
	for _, r := range s.BySetup.MainSetup().Results {
		if r.Case == nil {
			place := slices.Clone(s.Cases[0].Place)
			place[slices.Index(s.Axes, OperationAxis)] = r.Name
			places = append(places, place)
		}
	}
	return places
}

// stateFinding states a finding about the leading sides only.
func (w writer) stateFinding(f Finding) string {
	contenders := f.contenders()
	names := w.nameSides(contenders)
	switch {
	case f.Outcome == Differs:
		return w.stateLead(f.Cases)
	case f.Cases[0].AtTimer():
		return w.stateTimer(f)
	case f.Outcome == NotTested:
		return names + " keep up with the fixed request rate"
	case f.Outcome == Equivalent && len(contenders) > 2: // each contender was compared only with the best side
		return names + " are equivalent in " + w.words.Noun
	case f.Outcome == Equivalent:
		return fmt.Sprintf("%s are within %s %% of each other in %s", names, format.Exact(100*w.Margin), w.words.Noun)
	}
	subject := "the lead in " + w.words.Noun
	if len(contenders) < len(w.Sides) {
		subject += " between " + names
	}
	unknown := f.Cases[0].Unknown()
	return subject + " is " + unknown.Word + ", because " + explanations[unknown.Reason]
}

// stateLead compares the common leader of some cases with its closest rival in each.
func (w writer) stateLead(cases []Case) string {
	var leads []Ratio
	for _, c := range cases {
		leads = append(leads, c.Rivals[0].Ratio)
	}
	first := cases[0]
	leader := w.Sides[first.Leader]
	setsApart := slices.ContainsFunc(cases, Case.omitsASide)
	if !allKnown(leads) {
		return w.stateLeader(cases)
	}
	rival := w.Sides[first.Rivals[0].Side]
	switch sameRival := every(cases, func(c Case) bool { return c.Rivals[0].Side == first.Rivals[0].Side }); {
	case !sameRival && setsApart:
		rival = "the comparable runner-up"
	case !sameRival:
		rival = "the runner-up"
	case !setsApart && len(first.Rivals) > 1:
		rival = "the runner-up (" + rival + ")"
	}
	factors := formatFactors(leads...)
	if least := slices.MinFunc(leads, byValue); w.terse && factors != formatFactors(least) {
		factors = "at least " + least.Factor()
	}
	text := join(" ", leader, w.words.Verb, factors, w.words.Than, rival)
	if len(leads) == 1 {
		text += w.formatInterval(leads[0])
	}
	return text
}

// stateLeader names the common leader of some cases, without a factor.
func (w writer) stateLeader(cases []Case) string {
	leader := w.Sides[cases[0].Leader]
	if slices.ContainsFunc(cases, Case.omitsASide) {
		return leader + " leads the sides that it can be compared with"
	}
	return leader + " " + w.words.Leads
}

func (c Case) omitsASide() bool { return c.Incomplete || len(c.Outsiders) > 0 }

// stateMeasuredLead gives the lead whatever its outcome. It returns "" unless one side measured best in all
// cases, by a ratio that may be shown.
func (w writer) stateMeasuredLead(cases []Case) string {
	hasLead := func(c Case) bool {
		lead := c.Rivals[0].Ratio
		return c.Leader == cases[0].Leader && flaw(c) == "" && !lead.AtCeiling && lead.Known() && lead.Value > 1 && !lead.IsEven()
	}
	if len(cases) == 0 || !every(cases, hasLead) {
		return ""
	}
	w.bare = false
	return w.forCases(cases).stateLead(cases)
}

func (s *Findings) allCases() []Case {
	if shared := s.BySetup.Sharing; shared != nil {
		return slices.Concat(s.Cases, shared.Cases(), s.Elsewhere)
	}
	return slices.Concat(s.Cases, s.Elsewhere)
}

// StateDependence says what the lead depends on, if a side leads in one case and is clearly behind one of those rivals
// in another. Otherwise it returns "".
func (s *Findings) StateDependence() string {
	all := s.allCases()
	var nouns []string
	opposed := false
	for side := range s.Sides {
		beaten := map[int]bool{}
		for _, c := range moreslices.Filter(all, func(c Case) bool { return c.ledBy(side) }) {
			for _, rival := range c.Rivals {
				beaten[rival.Side] = true
			}
		}
		lost := moreslices.Filter(all, func(c Case) bool { return c.putsBehind(side) && beaten[c.Leader] })
		opposed = opposed || len(lost) > 0
		nouns = append(nouns, s.decidingAxes(moreslices.Filter(s.Cases, func(c Case) bool { return c.ledBy(side) }), lost)...)
	}
	if !opposed {
		return ""
	}
	slices.Sort(nouns)
	return "the lead depends on " + cmp.Or(List(slices.Compact(nouns)), "the setup")
}

// decidingAxes names each axis that is the only difference between a case in `led` and one in `lost`.
// Two client groups also differ in their operations, so that counts as a difference in the group alone.
func (s *Findings) decidingAxes(led, lost []Case) (nouns []string) {
	for _, a := range led {
		for _, b := range lost {
			axes := a.Place.differingAxes(b.Place)
			decides := len(axes) == 1 || len(axes) == 2 && s.Axes[axes[0]] == GroupAxis
			if decides && !slices.Contains(nouns, s.Axes[axes[0]].Noun) {
				nouns = append(nouns, s.Axes[axes[0]].Noun)
			}
		}
	}
	return nouns
}

// stateElsewhere names the leaders of other setups that do not lead the same result of the main setup.
func (w writer) stateElsewhere() string {
	all := w.allCases()
	var clauses []string
	for side, name := range w.Sides {
		leadsMain := func(other Case) bool {
			return slices.ContainsFunc(w.Cases, func(c Case) bool { return c.Leader == side && c.Outcome() == Differs && c.overlaps(other) })
		}
		bestInMain := slices.ContainsFunc(w.Cases, func(c Case) bool { return c.Leader == side })
		for _, news := range []struct {
			verb  string
			holds func(Case) bool
		}{
			{"leads", func(c Case) bool { return c.ledBy(side) && !leadsMain(c) }},
			{"is behind", func(c Case) bool { return c.putsBehind(side) && c.Outcome() != Differs && leadsMain(c) }},
			{"is ahead in single runs", func(c Case) bool { return c.ShowsTrend && c.Leader == side && !bestInMain && c.isAheadUntested() }},
		} {
			cases := moreslices.Filter(w.Elsewhere, news.holds)
			if len(cases) > 0 {
				clauses = append(clauses, join(" ", name, news.verb, describePlaces(w.Axes, placesOf(cases), placesOf(all))))
			}
		}
	}
	return strings.Join(clauses, "; ")
}

// forCases returns a writer with the phrases of the cases' metric. If the cases use different
// percentiles, its noun lists them all.
func (w writer) forCases(cases []Case) writer {
	var names []string
	for _, c := range cases {
		if name := w.metricOf(c).Short; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	m := w.metricOf(cases[0])
	if len(names) > 1 {
		m.Phrases.Noun = strings.Join(names, " or ") + " latency"
	}
	w.words = m.Phrasing()
	return w
}
