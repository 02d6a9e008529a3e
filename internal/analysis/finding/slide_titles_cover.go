package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
)

// This file accounts for the clear leads that a title does not claim.

const orderVaries = "; elsewhere the order varies"

func (r SetupResult) hasClearLead() bool {
	return r.Case != nil && !r.Case.Incomparable && r.Case.Outcome() == Differs
}

// ledByOthers returns the results with a clear leader that a title does not name. A lead that is in doubt
// counts too, because a disturbance must not make a rival's title stronger.
func (t Titles) ledByOthers(setups []Setup, named ...string) (led []SetupResult) {
	for _, r := range resultsOf(setups) {
		if r.hasClearLead() && !slices.Contains(named, t.Names[r.Case.Leader]) {
			led = append(led, r)
		}
	}
	return led
}

// stateOtherLeaders returns the clause that completes a title which names only some leaders, or "".
func (t Titles) stateOtherLeaders(setups []Setup, named ...string) string {
	led := t.ledByOthers(setups, named...)
	if led == nil {
		return ""
	}
	first := led[0]
	alike := every(led, func(r SetupResult) bool { return t.ranksAll(r) && r.ledBy(first.Case.Leader) && r.Name == first.Name })
	if !alike || len(named) > 1 {
		return orderVaries
	}
	return ", and " + t.Names[first.Case.Leader] + " " + countSetups(led, setups)
}

// stateFurtherLeads completes a title on one operation if its leader also leads in some setups of one other, or returns "".
func (t Titles) stateFurtherLeads(setups []Setup, leader, operation string) string {
	led := slices.DeleteFunc(resultsOf(setups), func(r SetupResult) bool {
		own, _ := t.soleLeader(r)
		return own != leader || r.Name == operation
	})
	if len(led) == 0 || !every(led, func(r SetupResult) bool { return r.Name != "" && r.Name == led[0].Name }) {
		return ""
	}
	return ", and " + countSetups(led, setups)
}

// countSetups describes some results of one operation, as in "in 2 of 4 setups for writes".
func countSetups(led []SetupResult, all []Setup) string {
	return fmt.Sprintf("in %d of %d setups%s", len(led), len(all), prefix(" for ", led[0].Name))
}

// StateDoubts says which clear leads of some setups are in doubt and why, or returns "".
func StateDoubts(setups []Setup) string {
	var places, doubts []string
	for _, s := range setups {
		for _, r := range s.Results {
			if r.Doubt != "" && r.hasClearLead() {
				places = append(places, join(" ", prefix("in ", r.Name), s.Size.Describe(s.Voters), s.Settings))
				doubts = append(doubts, r.Doubt)
			}
		}
	}
	switch len(doubts) {
	case 0:
		return ""
	case 1:
		return "The lead " + places[0] + " is in doubt: " + doubts[0] + "."
	}
	return format.Count(len(doubts), "lead") + " are in doubt, such as that " + places[0] + ": " + doubts[0] + "."
}
