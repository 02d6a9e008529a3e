package overtime

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// mostStated is the number of dates for which the sentences state a move. The newest are stated.
const mostStated = 3

// describe writes the sentences and the notes.
func (t *Table) describe() {
	moves := t.MainMoves()
	dates := byRow(moves)
	t.Headline = t.opening() + t.stateNoMove()
	var details []string
	if len(dates) > 0 {
		newest := dates[0]
		t.Headline = t.opening() + t.stateMoves(newest) + t.stateWhen(newest)
		details = append(details, t.stateOwnValues(newest[0]), t.stateAlso(newest))
		for _, together := range dates[1:min(len(dates), mostStated)] {
			details = append(details, "before that, "+t.stateMoves(together)+t.stateWhen(together))
		}
		if len(dates) > mostStated {
			details = append(details, "the table shows "+format.Count(len(dates)-mostStated, "earlier change"))
		}
		details = append(details, t.stateUnmoved(moves))
	}
	sentences := []string{t.Headline, t.stateFailures(), t.stateUncompared()}
	sentences = append(sentences, details...)
	sentences = append(sentences, t.stateElsewhere(moves))
	sentences = append(sentences, t.stateMachine(moves)...)
	for _, s := range sentences {
		if s != "" {
			t.Sentences = append(t.Sentences, t.capitalize(s)+".")
		}
	}
	t.Headline = t.capitalize(t.Headline)
	t.SincePrevious = t.stateSincePrevious(dates)
	t.addNotes()
}

// capitalize leaves the name of a side as it is.
func (t *Table) capitalize(sentence string) string {
	if slices.ContainsFunc(t.Sides, func(side string) bool { return strings.HasPrefix(sentence, side) }) {
		return sentence
	}
	return finding.Capitalize(sentence)
}

func (t *Table) opening() string { return phrase.If(t.Setup.String() != "", t.Setup.String()+", ") }

// byRow groups the moves that happened together, the newest first.
func byRow(moves []Move) (dates [][]Move) {
	for _, m := range moves {
		i := slices.IndexFunc(dates, func(d []Move) bool { return d[0].Row == m.Row && d[0].Gradual == m.Gradual })
		if i < 0 {
			dates = slices.Insert(dates, 0, []Move{m})
		} else {
			dates[i] = append(dates[i], m)
		}
	}
	return dates
}

// stateMoves returns a clause such as "beta's lead in writes fell from 2.0× to 1.5×".
func (t *Table) stateMoves(together []Move) string {
	const mostSubjects = 2
	type statement struct{ subject, change string }
	var subjects []string
	changes := map[string][]string{}
	operations := map[statement][]string{}
	for _, m := range together {
		subject, change := t.stateMove(m)
		s := statement{subject, change}
		if changes[subject] == nil {
			subjects = append(subjects, subject)
		}
		if operations[s] == nil {
			changes[subject] = append(changes[subject], change)
		}
		operations[s] = append(operations[s], m.Name)
	}
	named := t.inOperation(together[0].Operation) != ""
	var clauses []string
	for _, subject := range subjects[:min(len(subjects), mostSubjects)] {
		var parts []string
		for _, change := range changes[subject] {
			parts = append(parts, change+phrase.If(named, " in "+finding.List(operations[statement{subject, change}])))
		}
		clauses = append(clauses, subject+" "+finding.List(parts))
	}
	return strings.Join(clauses, ", and ")
}

func (t *Table) inOperation(op Operation) string {
	return phrase.If(len(t.Operations) > 1 || !t.Operations[0].Is(op), " in "+op.Name)
}

// stateMove returns the subject and the verb, and then the sizes.
func (t *Table) stateMove(m Move) (subject, change string) {
	verb := "rose"
	if m.After < m.Before {
		verb = "fell"
	}
	if m.Rival == "" {
		return fmt.Sprintf("%s's %s %s", m.Side, t.Metric.Phrasing().Noun, verb), "from " + t.formatValue(m.Before) + " to " + t.formatValue(m.After)
	}
	was, before := leaderOf(m.before, m.Side, m.Rival)
	is, after := leaderOf(m.after, m.Side, m.Rival)
	if was == "" || was != is {
		return t.nameLead("", m.Side, m.Rival) + " went", "from " + stateLeader(was, before) + " to " + stateLeader(is, after)
	}
	verb = "grew"
	if after.Value < before.Value {
		verb = "fell"
	}
	from, to := factor(before), factor(after)
	if from == to {
		from, to = fmt.Sprintf("%.2f×", before.Value), fmt.Sprintf("%.2f×", after.Value)
	}
	return t.nameLead(is, m.Side, m.Rival) + " " + verb, "from " + from + " to " + to
}

// factor formats a ratio for a sentence, which has no interval to justify a second decimal place.
func factor(r finding.Ratio) string {
	r.High = math.Inf(1)
	return r.Factor()
}

// leaderOf returns the side that is clearly ahead, or "", and the ratio in its favour.
func leaderOf(r finding.Ratio, side, rival string) (string, finding.Ratio) {
	if r.Value < 1 {
		r = r.Inverse()
		side = rival
	}
	return phrase.If(r.Outcome == finding.Differs, side), r
}

func stateLeader(leader string, r finding.Ratio) string {
	if leader == "" {
		return "no clear leader"
	}
	return factor(r) + " for " + leader
}

// nameLead names the lead between two sides. `leader` is empty unless the same side leads throughout.
func (t *Table) nameLead(leader, side, rival string) string {
	of := phrase.If(!t.ofSpeed(), " in "+t.Metric.Phrasing().Noun)
	if leader == "" {
		return "the lead" + of + phrase.If(len(t.Sides) > 2, " between "+side+" and "+rival)
	}
	if leader == rival {
		rival = side
	}
	return leader + "'s lead" + phrase.If(len(t.Sides) > 2, " over "+rival) + of
}

func (t *Table) ofSpeed() bool { return t.Metric.Group == metric.Throughput }

func (t *Table) formatValue(value float64) string {
	return t.Metric.Unit.Format(value) + phrase.If(t.Metric.Unit == metric.PerSecond, "/s")
}

// stateWhen returns the date of some moves, and what else changed then.
func (t *Table) stateWhen(together []Move) string {
	m := together[0]
	if m.Gradual {
		return ", gradually from " + t.Date(m.from) + " to " + t.Date(m.Row)
	}
	return " on " + t.Date(m.Row) + stateCause(changesOf(together))
}

func changesOf(together []Move) (changes []Change) {
	for _, m := range together {
		changes = addChanges(changes, m.Changed...)
	}
	return changes
}

func stateCause(changes []Change) string {
	if len(changes) == 0 {
		return ", when nothing recorded changed"
	}
	return ", when " + listChanges(changes)
}

func listChanges(changes []Change) string {
	const most = 2
	var texts []string
	for _, c := range changes[:min(len(changes), most)] {
		texts = append(texts, c.Text)
	}
	if len(changes) > most {
		texts = append(texts, format.Count(len(changes)-most, "other thing")+" changed")
	}
	return finding.List(texts)
}

func (t *Table) stateNoMove() string {
	lines := t.mainLines()
	if len(lines) == 0 {
		return "too few of the " + format.Count(len(t.Rows), "experiment") + " have a valid " + t.followed() + " with enough runs to tell a change from noise"
	}
	first, last := len(t.Rows), 0
	for _, l := range lines {
		first = min(first, l.points[0].row)
		last = max(last, l.lastRow())
	}
	period := " from " + t.Date(first) + " to " + t.Date(last)
	scattered := slices.IndexFunc(lines, (*line).isScattered)
	if scattered >= 0 {
		return t.stateRange(lines[scattered]) + period + ", which is too much to tell a change from noise"
	}
	text := t.nameLines(lines) + " did not clearly change" + period
	changes := slices.DeleteFunc(t.changedIn(first, last), func(c Change) bool { return c.Store == "" })
	if len(changes) > 0 {
		text += ", although " + listChanges(changes)
	}
	return text
}

// followed names what the main lines follow.
func (t *Table) followed() string {
	if t.Reference == "" {
		return "result"
	}
	return "lead"
}

// isScattered reports whether the results of a line are so far apart that no single figure describes them.
func (l *line) isScattered() bool { return l.scatter > square(4*assumedVariation) }

// stateRange returns a clause such as "beta's lead in writes varied between 1.4× and 2.5×".
func (t *Table) stateRange(l *line) string {
	byValue := func(a, b point) int { return cmp.Compare(a.value, b.value) }
	low := clearRatio(slices.MinFunc(l.points, byValue).value)
	high := clearRatio(slices.MaxFunc(l.points, byValue).value)
	varied := t.inOperation(l.op) + " varied between "
	if l.rival == "" {
		return l.side + "'s " + t.Metric.Phrasing().Noun + varied + t.formatValue(low.Value) + " and " + t.formatValue(high.Value)
	}
	first, low := leaderOf(low, l.side, l.rival)
	second, high := leaderOf(high, l.side, l.rival)
	if first == second {
		return t.nameLead(first, l.side, l.rival) + varied + factor(low) + " and " + factor(high)
	}
	return t.nameLead("", l.side, l.rival) + varied + stateLeader(first, low) + " and " + stateLeader(second, high)
}

// nameLines returns a subject such as "beta's lead of 2.0× in writes and 1.9× in reads".
func (t *Table) nameLines(lines []*line) string {
	first := lines[0]
	if first.rival == "" {
		return "the " + t.Metric.Phrasing().Noun + " of " + finding.List(t.Sides)
	}
	var leaders, sizes []string
	for _, l := range lines {
		leader, r := leaderOf(t.levelOf(l, 0, len(l.points)), l.side, l.rival)
		leaders = append(leaders, leader)
		sizes = append(sizes, factor(r)+t.inOperation(l.op))
	}
	switch {
	case slices.ContainsFunc(lines, func(l *line) bool { return l.rival != first.rival }):
		return "the ratios between " + finding.List(t.Sides)
	case leaders[0] == "" || len(slices.Compact(leaders)) > 1:
		return "the ratio of " + first.side + " to " + first.rival
	}
	return t.nameLead(leaders[0], first.side, first.rival) + " of " + finding.List(sizes)
}

// stateUnmoved names the operations in which nothing moved.
func (t *Table) stateUnmoved(moves []Move) string {
	var names []string
	for _, op := range t.Operations {
		searched := slices.ContainsFunc(t.mainLines(), func(l *line) bool { return l.op.Is(op) })
		if searched && !slices.ContainsFunc(moves, func(m Move) bool { return m.Is(op) }) {
			names = append(names, op.Name)
		}
	}
	return phrase.If(len(names) > 0, "there was no clear change in "+finding.List(names))
}

// stateAlso counts the other setups in which the first of some moves happened too.
func (t *Table) stateAlso(together []Move) string {
	m := together[0]
	same, others := 0, 0
	for _, l := range t.lines {
		if m.Gradual || l.setup == t.Setup || !l.op.Is(m.Operation) || l.side != m.Side || l.rival != m.Rival {
			continue
		}
		shift, significant, known := l.shiftAt(m)
		if known {
			others++
		}
		if significant && shift > 0 == (m.After > m.Before) {
			same++
		}
	}
	if others == 0 {
		return ""
	}
	subject := "the change" + t.inOperation(m.Operation)
	switch same {
	case 0:
		return subject + " shows in no other setup"
	case others:
		return subject + " also shows in every other setup"
	}
	return fmt.Sprintf("%s also shows in %d of the %d other setups", subject, same, others)
}

// movesElsewhere returns the moves that the table's setup and operations do not have.
func (t *Table) movesElsewhere(main []Move) []Move {
	return t.movesWhere(func(m Move) bool {
		alike := func(other Move) bool {
			return other.Gradual || other.Row == m.Row && other.After > other.Before == (m.After > m.Before)
		}
		return !t.shows(m.line) && !slices.ContainsFunc(main, alike)
	})
}

// stateElsewhere states the newest of those moves.
func (t *Table) stateElsewhere(main []Move) string {
	moves := t.movesElsewhere(main)
	if len(moves) == 0 {
		return ""
	}
	others := len(moves) - len(newestInOneSetup(moves))
	return t.stateNewest(moves) + phrase.If(others > 0, "; the table omits "+format.Count(others, "further change")+" too")
}

// newestInOneSetup returns the last of some moves, and those that happened with it in its setup.
func newestInOneSetup(moves []Move) []Move {
	last := moves[len(moves)-1]
	isApart := func(m Move) bool {
		return m.Setup != last.Setup || m.Row != last.Row || m.Gradual != last.Gradual
	}
	return slices.DeleteFunc(slices.Clone(moves), isApart)
}

func (t *Table) stateNewest(moves []Move) string {
	newest := newestInOneSetup(moves)
	return phrase.JoinNames(newest[0].String(), t.stateMoves(newest)) + t.stateWhen(newest)
}
