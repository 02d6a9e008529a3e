package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// phrasing holds the words that compare two sides in a metric.
type phrasing struct {
	verb, than    string // "A" verb "1.4×" than "B"
	leads         string // "A" leads
	worse, better string // "1.4×" worse
	short         string // "A is 1.4×" short
}

func (m Metric) phrasing() phrasing {
	switch name := m.noun(); {
	case m.Name == string(workload.FigureThroughput):
		return phrasing{"is", "as fast as", "is fastest", "slower", "faster", "as fast"}
	case m.Name == string(workload.FigureRate):
		return phrasing{"sustains", "the rate of", "sustains the highest rate", "lower", "higher", "higher"}
	case m.Name == string(workload.FigureOutage):
		return phrasing{"resumes writes", "as fast as", "resumes writes first", "longer", "shorter", "as fast"}
	case m.fault:
		return phrasing{"has", "less " + name + " than", "has the shortest " + name, "longer", "shorter", "shorter"}
	case m.Better == metric.Higher:
		return phrasing{"has", "higher " + name + " than", "has the highest " + name, "lower", "higher", "higher"}
	default:
		return phrasing{"has", "lower " + name + " than", "has the lowest " + name, "higher", "lower", "lower"}
	}
}

// noun names the metric in a sentence.
func (m Metric) noun() string {
	if m.called != "" {
		return m.called
	}
	if of := metric.Of(m.Name); of.Group != metric.Throughput && of.Group != metric.Search {
		return m.Label()
	}
	return m.Name
}

// Gap describes a ratio in the metric's terms, such as "1.38× slower". It also returns the
// ratio in the direction of those words, which is at least 1.
//
// Deprecated: use [Metric.Lead], which has the same direction as a summary.
func (m Metric) Gap(r Ratio) (string, Ratio) {
	word := m.phrasing().worse
	if r.Value < 1 {
		r, word = r.Inverse(), m.phrasing().better
	}
	if !r.Known() {
		return word, r
	}
	return atLeast(r) + r.Factor() + " " + word, r
}

// finding is a set of cases that have the same outcome and, if it is [Differs], the same leader.
type finding struct {
	outcome Outcome
	cases   []Ranking
}

// findings groups the cases. The finding with the most cases comes first, and a decided
// finding precedes an undecided one of the same size.
func (s *Summary) findings() []finding {
	type kind struct {
		outcome Outcome
		leader  int
	}
	var all []finding
	known := map[kind]int{}
	for _, r := range s.Ranking {
		k := kind{outcome: r.outcome()}
		if k.outcome == Differs {
			k.leader = r.Entries[0].side
		}
		if _, is := known[k]; !is {
			known[k], all = len(all), append(all, finding{outcome: k.outcome})
		}
		all[known[k]].cases = append(all[known[k]].cases, r)
	}
	order := []Outcome{Differs, Equivalent, Inconclusive, NotTested}
	slices.SortStableFunc(all, func(a, b finding) int {
		return cmp.Or(len(b.cases)-len(a.cases), slices.Index(order, a.outcome)-slices.Index(order, b.outcome))
	})
	return all
}

// conclude writes the sentences about the rankings. The first gives the main finding in
// full, and the second gives the other findings briefly.
func (s *Summary) conclude(l *Workload) {
	stated := *s
	stated.Ranking = s.statedCases(l)
	findings := stated.findings()
	w := writer{Summary: &stated, words: s.Metric.phrasing()}
	lead, scope := s.lead(l), w.scope(findings[0].cases)
	if lead == "" {
		scope = withSize(scope, l)
	} else if size := withSize("", l); size != "" {
		lead = capitalize(size) + ", " + strings.ToLower(lead[:1]) + lead[1:]
	}
	main, rest := joinNames(scope, w.full(findings[0])), w.others(findings[1:])
	switch {
	case lead != "" && rest != "":
		s.Sentences = []string{lead + ".", capitalize(main) + "; " + rest + "."}
	case lead != "":
		s.Sentences = []string{lead + ".", capitalize(main) + "."}
	case rest != "":
		s.Sentences = []string{capitalize(main) + ".", capitalize(rest) + "."}
	default:
		s.Sentences = []string{capitalize(main) + "."}
	}
	s.Guarantees = w.guarantees()
	s.unlike, s.headlined = w.unlike, findings[0].cases
	s.Brief = capitalize(w.scoped(findings[0], w.brief(findings[0]))) + s.unrecovered(l) + "."
	w.bare = true
	s.Headline = capitalize(w.scoped(findings[0], w.brief(findings[0]))) + s.unrecovered(l)
	for _, r := range s.Ranking {
		for _, e := range r.rivals() {
			if e.Ratio.repeats > 0 {
				s.RepeatsNeeded = max(s.RepeatsNeeded, e.Ratio.repeats, stats.Enough) // enough for the medians' intervals too
			}
		}
	}
}

// capitalize capitalizes a clause if it starts with an ordinary word such as "in" or "the".
// The names of stores and setups keep their case.
func capitalize(clause string) string {
	if word, _, _ := strings.Cut(clause, " "); slices.Contains([]string{"in", "on", "for", "with", "the", "too", "others"}, word) {
		return strings.ToUpper(clause[:1]) + clause[1:]
	}
	return clause
}

// writer puts the findings of a summary into words.
type writer struct {
	*Summary
	words phrasing
	bare  bool // omit confidence intervals
}

// name returns a side's name as the subject of a sentence. A setting such as "3 nodes"
// cannot be a subject, so the store's name precedes it.
func (w writer) name(side int) string {
	d := w.Differences
	key, s := d.By, d.Sides[side]
	if s.label == "" || len(key) != 1 || key[0] == "store" || key[0] == "workload" || selection.Varies(s.runs, "store") {
		return d.Label(side)
	}
	if key[0] == selection.LabelPrefix+selection.SetupLabel {
		return s.Name
	}
	return s.runs[0].Store + " with " + s.label
}

// standing is how one side compares with the first entry in the cases of a finding.
type standing struct {
	side   int
	ratios []Ratio
}

// standings collects the ratios of the rivals that satisfy `keep`, the closest rival first.
func (f finding) standings(keep func(Ratio) bool) []standing {
	var all []standing
	known := map[int]int{}
	for _, r := range f.cases {
		for _, e := range r.rivals() {
			if !keep(*e.Ratio) {
				continue
			}
			if _, is := known[e.side]; !is {
				known[e.side], all = len(all), append(all, standing{side: e.side})
			}
			all[known[e.side]].ratios = append(all[known[e.side]].ratios, *e.Ratio)
		}
	}
	slices.SortStableFunc(all, func(a, b standing) int {
		return cmp.Compare(slices.MinFunc(a.ratios, byValue).Value, slices.MinFunc(b.ratios, byValue).Value)
	})
	return all
}

func byValue(a, b Ratio) int { return cmp.Compare(a.Value, b.Value) }

func notBehind(r Ratio) bool { return !r.Behind() }

func anyRatio(Ratio) bool { return true }

// leader returns the side that comes first in all cases of the finding, if there is one.
func (f finding) leader() (side int, ok bool) {
	side = f.cases[0].Entries[0].side
	return side, !slices.ContainsFunc(f.cases, func(r Ranking) bool { return r.Entries[0].side != side })
}

// contenders returns the sides that come first, or are not behind, in some case of the finding.
func (f finding) contenders() []int {
	var sides []int
	for _, r := range f.cases {
		sides = append(sides, r.Entries[0].side)
	}
	for _, s := range f.standings(notBehind) {
		sides = append(sides, s.side)
	}
	slices.Sort(sides)
	return slices.Compact(sides)
}

// full states a finding with its ratios, including those of the sides that are behind.
func (w writer) full(f finding) string {
	leader, steady := f.leader()
	switch {
	case f.outcome == Differs:
		return w.ahead(leader, f.standings(anyRatio))
	case f.outcome == Inconclusive && f.atCeiling():
	case f.outcome == Inconclusive && steady:
		measured := strings.ReplaceAll(w.ahead(leader, f.standings(notBehind)), noInterval, "")
		return f.obstacle() + " to decide; as measured, " + measured + w.trailing(f)
	case f.outcome == Inconclusive:
		text := w.brief(f)
		if ratios := pooled(f.standings(notBehind)); len(ratios) > 0 && known(ratios) {
			text += ": they measured up to " + slices.MaxFunc(ratios, byValue).Factor() + " apart, and the order varies"
		}
		return text + w.trailing(f)
	}
	return w.brief(f) + w.trailing(f)
}

// brief states a finding about the leading sides only.
func (w writer) brief(f finding) string {
	leader, _ := f.leader()
	switch f.outcome {
	case Differs:
		rivals := f.standings(anyRatio)
		if len(rivals) == 1 {
			return w.ahead(leader, rivals)
		}
		var next []Ratio
		for _, r := range f.cases {
			next = append(next, *r.rivals()[0].Ratio)
		}
		if !known(next) {
			return w.name(leader) + " " + w.words.leads
		}
		return fmt.Sprintf("%s %s %s", w.name(leader), w.words.verb, w.than(next, "the runner-up"))
	case Equivalent:
		if len(f.contenders()) > 2 { // each contender was compared only with the best side
			return fmt.Sprintf("the leaders are tied, within %s %% of the best %s", format.Exact(100*w.Margin), w.Metric.noun())
		}
		return fmt.Sprintf("%s are within %s %% of each other in %s", w.names(f.contenders()), format.Exact(100*w.Margin), w.Metric.noun())
	case NotTested:
		return w.names(f.contenders()) + " keep up with the fixed request rate"
	}
	return f.obstacle() + " to decide between " + w.names(f.contenders())
}

// atCeiling reports whether the ceiling of a rate search keeps the finding from being decided.
func (f finding) atCeiling() bool {
	return slices.ContainsFunc(pooled(f.standings(Ratio.undecided)), func(r Ratio) bool { return r.atCeiling })
}

// obstacle gives the reason why a finding is inconclusive.
func (f finding) obstacle() string {
	if f.atCeiling() {
		return "the search's ceiling is too low"
	}
	var runs []int // of the sides whose ratio has no confidence interval
	for _, r := range f.cases {
		for _, e := range r.rivals() {
			if e.Ratio.undecided() && !e.Ratio.Bounded() {
				runs = append(runs, r.Entries[0].Estimate.N, e.Estimate.N)
			}
		}
	}
	if len(runs) == 0 {
		return "too much noise"
	}
	least, most := slices.Min(runs), slices.Max(runs)
	noun := "runs"
	if slices.ContainsFunc(f.cases[0].row.Cells, func(c Cell) bool { return c.merged }) {
		noun = "clusters"
	}
	return fmt.Sprintf("too few %s (%s%d each)", noun, nameIf(least < most, fmt.Sprintf("%d to ", least)), most)
}

// others states the remaining findings in one clause each. If several of these findings
// have a leader, they share the single clause "others lead".
func (w writer) others(findings []finding) string {
	var clauses []string
	var led []Ranking
	leaders := 0
	for _, f := range findings {
		if f.outcome == Differs {
			leaders, led = leaders+1, append(led, f.cases...)
		}
	}
	if leaders > 1 {
		clauses = append(clauses, w.scoped(finding{cases: led}, "others lead"))
	}
	for _, f := range findings {
		if f.outcome != Differs || leaders == 1 {
			clauses = append(clauses, w.scoped(f, w.brief(f)))
		}
	}
	return strings.Join(append(clauses, w.gaps()...), "; ")
}

// gaps returns a clause that names the primary metric's results that could not be
// compared, if there are any. Outages that never ended are reported by [Summary.lead]
// instead.
func (w writer) gaps() []string {
	gaps := slices.DeleteFunc(slices.Clone(w.Differences.Gaps), func(g Gap) bool {
		phases := w.Differences.Workload.Answers.Phases
		return g.Metric != w.Metric.Name || len(phases) > 0 && !slices.Contains(phases, g.Phase)
	})
	if len(gaps) == 0 || w.Metric.fault {
		return nil
	}
	more := nameIf(len(gaps) > 1, " and "+format.Count(len(gaps)-1, "more result"))
	return []string{fmt.Sprintf("the comparison omits %s (%s)%s", gaps[0].Name, gaps[0].Reason, more)}
}

// ahead compares a side with its rivals. If there are more than two rivals, it names only
// the closest.
func (w writer) ahead(side int, rivals []standing) string {
	if !known(pooled(rivals)) { // a side measured zero
		return w.name(side) + " " + w.words.leads
	}
	first, last := rivals[0], rivals[len(rivals)-1]
	text := fmt.Sprintf("%s %s %s", w.name(side), w.words.verb, w.than(first.ratios, w.name(first.side)))
	switch {
	case len(rivals) == 2:
		text += " and " + w.than(last.ratios, w.name(last.side))
	case len(rivals) > 2:
		text += " and " + w.than(pooled(rivals[1:]), fmt.Sprintf("the other %d", len(rivals)-1))
	}
	if strings.Count(text, noInterval) > 1 {
		text = strings.Replace(text, noInterval, "", 1)
	}
	return text
}

// trailing returns a clause that names the sides that are behind in every case of the
// finding, or "". The finding is undecided or tied.
func (w writer) trailing(f finding) string {
	contenders := f.contenders()
	behind := slices.DeleteFunc(f.standings(Ratio.Behind), func(s standing) bool { return slices.Contains(contenders, s.side) })
	ratios := pooled(behind)
	if len(behind) == 0 || !known(ratios) {
		return ""
	}
	subject := w.name(behind[0].side) + " is"
	if len(behind) > 1 {
		subject = fmt.Sprintf("the other %d are", len(behind))
	}
	return fmt.Sprintf("; %s %s behind%s", subject, factors(ratios), w.interval(ratios))
}

// than formats a comparison such as "1.38× as fast as b (95 % CI 1.13 to 1.68)".
func (w writer) than(ratios []Ratio, other string) string {
	return fmt.Sprintf("%s %s %s%s", factors(ratios), w.words.than, other, w.interval(ratios))
}

// factors formats the range of some ratios.
func factors(ratios []Ratio) string {
	first := slices.MinFunc(ratios, byValue) // this ratio sets the precision of both ends of the range
	least, most := first.Factor(), first.format(slices.MaxFunc(ratios, byValue).Value)+"×"
	if least == most {
		return atLeast(ratios...) + least
	}
	return atLeast(ratios...) + least + " to " + most
}

// atLeast returns the words that precede the ratios if a higher ceiling could widen the lead.
func atLeast(ratios ...Ratio) string {
	return nameIf(slices.ContainsFunc(ratios, func(r Ratio) bool { return r.atCeiling && r.Outcome == Differs }), "at least ")
}

const noInterval = " (too few repeats for a confidence interval)"

// interval formats, in parentheses, the range that holds the ratios' confidence intervals.
func (w writer) interval(ratios []Ratio) string {
	all := ratios[0]
	for _, r := range ratios {
		all.Low, all.High, all.Confidence = min(all.Low, r.Low), max(all.High, r.High), min(all.Confidence, r.Confidence)
	}
	switch {
	case w.bare, all.atCeiling:
		return ""
	case !all.Bounded() && all.Outcome == Inconclusive:
		return noInterval
	case !all.Bounded():
		return ""
	case all.TooWide():
		return " (" + format.NotEnoughData + ")"
	case len(ratios) > 1 && all.Low > 1, all.onlyLowerBound():
		return fmt.Sprintf(" (at least %s× with %s confidence)", lowerBound(all.Low), format.Confidence(all.Confidence))
	case len(ratios) > 1:
		return fmt.Sprintf(" (the %s CIs span %s)", format.Confidence(all.Confidence), all.Interval())
	}
	return fmt.Sprintf(" (%s CI %s)", format.Confidence(all.Confidence), all.Interval())
}

func pooled(standings []standing) []Ratio {
	var all []Ratio
	for _, s := range standings {
		all = append(all, s.ratios...)
	}
	return all
}

// known reports whether there are ratios, and all of them are numbers.
func known(ratios []Ratio) bool {
	return len(ratios) > 0 && !slices.ContainsFunc(ratios, func(r Ratio) bool { return !r.Known() })
}
