package finding

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// This file says where the order of the stores differs from that of the main setup.

// place is one result of one setup.
type place struct {
	setup  *Setup
	result SetupResult
}

func (m Setups) places() (all []place) {
	for i, s := range m.All {
		for _, r := range s.Results {
			all = append(all, place{&m.All[i], r})
		}
	}
	return all
}

// orderChange is a clause on an order that the finding about the main setup does not imply.
type orderChange struct {
	text     string
	ofLeader bool
}

// changesOfOrder returns the other leaders, and then the reversed pairs that these do not explain.
func (m Setups) changesOfOrder() (all []orderChange) {
	places := m.places()
	for store, name := range m.Stores {
		leads := func(r SetupResult) bool { return r.ledBy(store) }
		holds := func(p place) bool { return leads(p.result) }
		news := func(p place) bool { return holds(p) && !m.states(p, leads) }
		if slices.ContainsFunc(places, news) {
			all = append(all, orderChange{m.StoreNames.Name(name) + " leads " + m.describe(news, holds), true})
		}
	}
	var minor []orderChange
	for _, order := range m.Reversals() {
		shows := func(r SetupResult) bool { return r.shows(order) }
		holds := func(p place) bool { return shows(p.result) }
		news := func(p place) bool {
			return holds(p) && !m.states(p, shows) && !p.result.ledBy(slices.Index(m.Stores, order.Ahead))
		}
		if !slices.ContainsFunc(places, news) {
			continue
		}
		text := m.StoreNames.Name(order.Ahead) + " is ahead of " + m.StoreNames.Name(order.Behind) + " " + m.describe(news, holds)
		beaten := slices.Index(m.Stores, order.Behind)
		if slices.ContainsFunc(m.MainSetup().Results, func(r SetupResult) bool { return r.ledBy(beaten) }) {
			all = append(all, orderChange{text, true})
		} else {
			minor = append(minor, orderChange{format.If(len(minor) == 0, "further down, ") + text, false})
		}
	}
	return append(all, minor...)
}

// states reports whether the main setup has a property for the operation of a place. If the
// hardware varies, it takes the main setup on the hardware of that place.
func (m Setups) states(p place, has func(SetupResult) bool) bool {
	if m.isSharing(p.setup) {
		return true
	}
	main := m.MainSetup()
	if m.Hardware != nil {
		for _, c := range m.Hardware.Conditions {
			if c.Setup.Settings == p.setup.Settings {
				main = c.Setup
			}
		}
	}
	return slices.ContainsFunc(main.Results, func(r SetupResult) bool { return has(r) && r.overlaps(p.result) })
}

// overlaps reports whether two results have an operation in common.
func (r SetupResult) overlaps(other SetupResult) bool {
	return r.Name == other.Name || r.Name == "" || other.Name == ""
}

// stateDependence returns the clause that replaces a finding about the main setup if that would mislead as a
// general one: a store that leads there is behind elsewhere, or none leads there but one does elsewhere.
func (m Setups) stateDependence() string {
	const depends = "the lead depends on the "
	if m.Hardware != nil && m.Hardware.Depends() {
		return depends + "hardware"
	}
	main := m.MainSetup()
	var leaders []string
	for store, name := range m.Stores {
		leads := func(r SetupResult) bool { return r.ledBy(store) }
		for _, p := range m.places() {
			beaten := slices.ContainsFunc(m.Stores, func(other string) bool { return p.result.shows(Pair{Ahead: other, Behind: name}) })
			if beaten && slices.ContainsFunc(main.Results, func(r SetupResult) bool { return leads(r) && r.overlaps(p.result) }) {
				return depends + "setup"
			}
		}
		unranked := slices.ContainsFunc(main.Results, func(r SetupResult) bool { return r.SetsApart(store) })
		if m.anywhere(leads) && !unranked {
			leaders = append(leaders, name)
		}
	}
	switch {
	case len(leaders) == 0, slices.ContainsFunc(main.Cases(), func(c Case) bool { return c.Outcome() == Differs }):
		return ""
	case len(leaders) == 1:
		return m.StoreNames.Name(leaders[0]) + " has a clear lead only in some setups"
	}
	return depends + "setup"
}

// SetsApart reports whether a store is not ranked, because it is not like for like with those that are.
func (r SetupResult) SetsApart(store int) bool {
	return r.Case != nil && slices.ContainsFunc(r.Case.Outsiders, func(o Rival) bool { return o.Side == store })
}

// stateOrder names the other setups in which the order differs from that of the main setup.
func (m Setups) stateOrder(w writer) string {
	var clauses []string
	for _, c := range m.changesOfOrder() {
		clauses = append(clauses, c.text)
	}
	return w.sentence(joinClauses(clauses))
}

// pattern matches places by their nodes, threads, other settings and operation. Each element is a
// phrase, and an empty one matches all.
type pattern [4]string

// Indexes in a pattern.
const (
	patternSettings  = 2
	patternOperation = 3
)

func (p place) pattern() pattern {
	size := p.setup.Size
	return pattern{size.With(Threads, "").String(), size.With(Nodes, "").String(), p.setup.Settings, prefix("for ", p.result.Name)}
}

// matches treats a result that covers all operations as a result of each.
func (p pattern) matches(other pattern) bool {
	for i, words := range p {
		if words != "" && words != other[i] && (i != patternOperation || other[i] != "") {
			return false
		}
	}
	return true
}

// generalizations returns the patterns that omit some phrases, the shortest first.
func (p pattern) generalizations() (all []pattern) {
	for length := range len(p) + 1 {
		for kept := range uint(1) << len(p) {
			if bits.OnesCount(kept) != length {
				continue
			}
			var wider pattern
			for i, words := range p {
				wider[i] = format.If(kept>>i&1 == 1, words)
			}
			all = append(all, wider)
		}
	}
	return all
}

// describe names the wanted places in few words, such as "with 1 thread". The words may cover
// further places, but only those where the statement holds.
func (m Setups) describe(wanted, holds func(place) bool) string {
	const mostPhrases = 2
	var left, excluded []pattern
	for _, p := range m.places() {
		switch {
		case wanted(p):
			left = append(left, p.pattern())
		case !holds(p):
			excluded = append(excluded, p.pattern())
		}
	}
	var phrases []string
	for len(left) > 0 && len(phrases) < mostPhrases {
		best := left[0]
		rest := left[1:]
		for _, p := range slices.Backward(best.generalizations()) {
			unmatched := slices.DeleteFunc(slices.Clone(left), p.matches)
			if len(unmatched) <= len(rest) && !slices.ContainsFunc(excluded, p.matches) {
				best = p
				rest = unmatched
			}
		}
		if m.Hardware != nil && best[patternSettings] == "" {
			best[patternSettings] = "under all conditions"
		}
		phrases = append(phrases, join(" ", best[:]...))
		left = rest
	}
	if len(left) > 0 {
		return strings.Join(phrases, ", ") + ", and in " + format.Count(len(left), "more case")
	}
	return strings.Join(phrases, ", and ")
}
