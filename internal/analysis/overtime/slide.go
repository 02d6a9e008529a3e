package overtime

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// This file chooses the few sentences that a slide has room for.

// ShortHeadline returns the headline if it fits two lines of a slide. Otherwise it omits the setup, and
// all pairs of sides but one.
func (t *Table) ShortHeadline() string {
	const longest = 190
	if utf8.RuneCountInString(t.Headline) <= longest {
		return t.Headline
	}
	dates := byRow(t.MainMoves())
	if len(dates) == 0 {
		return t.capitalize(t.stateNoMove())
	}
	first := dates[0][0]
	ofPair := slices.DeleteFunc(dates[0], func(m Move) bool { return m.Side != first.Side || m.Rival != first.Rival })
	return t.capitalize(t.stateMoves(ofPair) + t.stateWhen(ofPair))
}

// HeadlineOfAllSetups is like [Table.ShortHeadline], but prefers a move in any setup to none.
func (t *Table) HeadlineOfAllSetups() string {
	elsewhere := t.movesElsewhere(nil)
	if len(t.MainMoves()) > 0 || len(elsewhere) == 0 {
		return t.ShortHeadline()
	}
	return t.capitalize(t.stateNewest(elsewhere))
}

// Remarks returns the two sentences that matter most beside a title. They are about failed requests, the
// machine, a newest experiment that was not compared, and other setups.
func (t *Table) Remarks(title string) string {
	const most = 2
	moves := t.MainMoves()
	machine := t.stateMachine(moves)
	machine = machine[:min(len(machine), most)]
	slices.Reverse(machine)
	dates := byRow(moves)
	if len(dates) > 0 && (dates[0][0].line.own || suspectsMachine(t.ownShiftsAt(dates[0][0]))) {
		machine = []string{t.stateOwnValues(dates[0][0])} // it continues the headline, and has no date of its own
	}
	sentences := slices.Concat([]string{t.stateFailures()}, machine, []string{t.stateUncompared()})
	elsewhere := t.movesElsewhere(moves)
	if len(elsewhere) > 0 {
		sentences = append(sentences, t.stateNewest(elsewhere))
	}
	var kept []string
	for _, s := range sentences {
		if s != "" && t.capitalize(s) != title && len(kept) < most {
			kept = append(kept, t.capitalize(s)+".")
		}
	}
	return strings.Join(kept, " ")
}
