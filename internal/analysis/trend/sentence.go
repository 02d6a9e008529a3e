package trend

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// Subject names the metric and the operation within a sentence, as in "writes" or "p99 latency of put".
func (l *Line) Subject() string {
	m := metric.Of(l.Metric.Name)
	if m.Group == metric.Throughput && l.Operation.Name == finding.AccessOf(l.Operation.Op) {
		return l.Operation.Name
	}
	if l.listed != nil && m.Name == "" {
		return l.listed.Subject()
	}
	return m.Phrasing().Noun + " of " + l.Operation.Name
}

// Describe returns some wordings of a title, the best first. The first group also gets a remark on the lines that did not change.
func (t *Trends) Describe(g Group, first bool) (titles []string, remark string) {
	switch {
	case g.largestChange() > 0:
		return g.stateChanges(), phrase.If(first, t.stateSteadyOperations())
	case g.isSteady():
		return []string{stateSteady(g[0].Subject())}, ""
	case !first || t.Changed():
		return nil, ""
	case slices.ContainsFunc(g, func(l *Line) bool { return l.Tested }):
		return nil, "No change exceeds the noise, but some lines have too few results to find one"
	}
	return nil, phrase.If(g.laterResults() > 0, "There are too few results to find a change")
}

func stateSteady(subject string) string { return "No change of the " + subject + " exceeds the noise" }

// isSteady reports whether all lines with a history were tested, and none changed.
func (g Group) isSteady() bool {
	untested := func(l *Line) bool { return !l.Tested && l.results() > 1 }
	return g.laterResults() > 0 && g.largestChange() == 0 && !slices.ContainsFunc(g, untested)
}

// stateSteadyOperations names the operations that changed in no metric and with no settings.
func (t *Trends) stateSteadyOperations() string {
	const most = 3
	var subjects []string
	for _, g := range t.Groups {
		doubts := func(other Group) bool {
			return overlap(other[0].Operation, g[0].Operation) && other.laterResults() > 0 && !other.isSteady()
		}
		if g.isSteady() && !slices.ContainsFunc(t.Groups, doubts) && !slices.Contains(subjects, g[0].Subject()) {
			subjects = append(subjects, g[0].Subject())
		}
	}
	return phrase.If(len(subjects) > 0 && len(subjects) <= most, stateSteady(finding.List(subjects)))
}

// movement is the steps of one store in one direction.
type movement struct {
	store  string
	kind   stepKind
	setups map[overtime.Setup]bool
}

var verbs = map[stepKind]string{
	rose:               "rose",
	fell:               "fell",
	movedRelatively:    "did not follow the others",
	followedConditions: "changed under new conditions",
}

func (m movement) state(subject string) string {
	return storename.Label(m.store) + "'s " + phrase.If(subject != "", subject+" ") + verbs[m.kind]
}

// stateChanges names the stores, the directions and the numbers of setups, as far as they fit a title.
func (g Group) stateChanges() []string {
	var moves []movement
	var times []time.Time
	setups := map[overtime.Setup]bool{}
	for _, line := range g {
		for _, s := range line.Steps {
			i := slices.IndexFunc(moves, func(m movement) bool { return m.store == line.Series.Store && m.kind == s.kind })
			if i < 0 {
				i = len(moves)
				moves = append(moves, movement{line.Series.Store, s.kind, map[overtime.Setup]bool{}})
			}
			moves[i].setups[line.Setup] = true
			setups[line.Setup] = true
			times = append(times, line.Series.Points[s.At].Time)
		}
	}
	subject := g[0].Subject()
	general := "The " + subject + " changed in " + CountSetups(len(setups), "")
	a, b := moves[0], moves[len(moves)-1]
	claim := a.state(subject) + " in " + CountSetups(len(a.setups), "")
	switch {
	case len(moves) > 2:
		return []string{general}
	case len(moves) == 1:
	case a.store == b.store:
		claim += ", and " + verbs[b.kind] + " in " + spell(len(b.setups))
	case len(a.setups) == len(b.setups):
		claim = a.state(subject) + " and " + b.state("") + ", each in " + CountSetups(len(a.setups), "")
	default:
		claim += ", and " + b.state("") + " in " + spell(len(b.setups))
	}
	month := calendar.Local(times[0]).Format("January 2006")
	if slices.ContainsFunc(times, func(t time.Time) bool { return calendar.Local(t).Format("January 2006") != month }) {
		return []string{claim, general}
	}
	return []string{"In " + calendar.Local(times[0]).Month().String() + ", " + claim, claim, general}
}

// CountSetups returns a phrase such as "three setups" or "one other setup".
func CountSetups(n int, adjective string) string {
	return spell(n) + " " + phrase.If(adjective != "", adjective+" ") + "setup" + phrase.If(n != 1, "s")
}

func spell(n int) string {
	words := []string{"no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	if n < len(words) {
		return words[n]
	}
	return format.Integer(n)
}

// HasHistory reports whether any series has a second result.
func HasHistory(series []*comparison.HistorySeries) bool {
	return slices.ContainsFunc(series, func(s *comparison.HistorySeries) bool { return len(s.Points) > 1 })
}
