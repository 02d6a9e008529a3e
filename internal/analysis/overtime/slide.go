package overtime

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// This file chooses the few sentences that a slide has room for.

// MainMoves returns the moves in the table's setup and operations, in time order.
func (t *Table) MainMoves() []Move {
	return t.movesWhere(func(m Move) bool { return t.isMain(m.line) && m.Name != "" })
}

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

// AboutMachine returns the newest of the sentences that suspect the machine, in time order, or "".
func (t *Table) AboutMachine() string {
	const most = 2
	moves := t.MainMoves()
	sentences := t.stateMachine(moves)
	dates := byRow(moves)
	if len(dates) > 0 && suspectsMachine(t.ownShiftsAt(dates[0][0])) {
		sentences = []string{t.stateOwnValues(dates[0][0])} // it continues the headline, and has no date of its own
	}
	var kept []string
	for _, s := range slices.Backward(sentences[:min(len(sentences), most)]) {
		if s != "" {
			kept = append(kept, t.capitalize(s)+".")
		}
	}
	return strings.Join(kept, " ")
}
