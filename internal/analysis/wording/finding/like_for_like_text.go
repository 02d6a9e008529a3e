package finding

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Conditions says whether ranked sides are like for like.
type Conditions struct {
	Guarantees []string       // each distinct set of guarantees
	BySide     map[int]string // the guarantees of each side; nil if they depend on the store of each case
	InProcess  []int          // the sides that are called in-process
	UnlikeWork []string       // the warnings about sides that send different requests
	Premises   []string       // the warnings about settings that decide some ranked results

	Unknown, Unequal bool // guarantees
	Transports       bool // the transports differ
	AnyInProcess     bool
}

// OnlyPremises reports whether nothing but Premises keeps the sides from being like for like.
func (c Conditions) OnlyPremises() bool { return len(c.Premises) > 0 && !c.Unequal && !c.Transports }

// StateGuarantees returns the sentence on the distinct guarantees of setups that are not ranked.
func StateGuarantees(distinct []string) string {
	if len(distinct) == 1 {
		return "Guarantees: " + distinct[0] + "."
	}
	return "The setups have different guarantees."
}

// StateConditions returns the sentences on guarantees, transports and requests. If the cases rank a
// side separately because of them, it names that side.
func (s *Findings) StateConditions(c Conditions, cases []Case) string {
	return s.writer().stateConditions(c, cases) + prefix(". The work differs: ", strings.Join(c.UnlikeWork, "; ")) + "."
}

// Obstacle returns the clause that says why sides are not like for like, or "" if they are.
func (s *Findings) Obstacle(c Conditions) string {
	clauses := append(slices.Clone(c.Premises), writer{Findings: s}.stateUnequal(c))
	return join(", and ", clauses...)
}

func (w writer) stateUnequal(c Conditions) string {
	switch {
	case c.Unknown && c.Unequal:
		return "some guarantees are unknown"
	case c.Unequal:
		return "the guarantees differ" + w.listGuarantees(c.BySide)
	case c.Transports && !c.AnyInProcess:
		return "only some connections use TLS"
	case c.Transports:
		return "a store that is called in-process saves a network round trip" + format.If(len(c.InProcess) > 0, " ("+w.nameSides(c.InProcess)+")")
	}
	return ""
}

func (w writer) stateConditions(c Conditions, cases []Case) string {
	reason := w.Obstacle(c)
	switch {
	case reason != "":
	case c.Unknown:
		return "Some guarantees are unknown"
	case len(c.Guarantees) > 1:
		return "In each case the guarantees are the same"
	case len(w.Sides) == 2:
		return "Both have the same guarantees: " + c.Guarantees[0]
	default:
		return "All have the same guarantees: " + c.Guarantees[0]
	}
	apart := w.nameOutsiders(cases)
	if apart != "" {
		return "The ranking sets " + apart + " apart, because " + reason
	}
	return "This is not like for like: " + reason
}

// Outsiders names the sides that the headline's rankings set apart. It returns "" if the ranked sides are themselves unlike.
func (s *Findings) Outsiders() string {
	if s.Incomparable {
		return ""
	}
	return s.writer().nameOutsiders(s.Cases)
}

func (w writer) nameOutsiders(cases []Case) string {
	var apart []int
	for _, one := range cases {
		for _, outsider := range one.Outsiders {
			apart = append(apart, outsider.Side)
		}
	}
	slices.Sort(apart)
	return w.nameSides(slices.Compact(apart))
}

// listGuarantees lists, in parentheses, which sides give which guarantees. It omits the
// guarantees that all sides share, and returns "" if there are too many combinations for a
// sentence.
func (w writer) listGuarantees(bySide map[int]string) string {
	sides := selection.Partition(slices.Sorted(maps.Keys(bySide)), func(side int) string { return bySide[side] })
	if len(sides) < 2 || len(sides) > maxNamed {
		return ""
	}
	texts := make([]string, len(sides))
	for i, alike := range sides {
		kind := bySide[alike[0]]
		own := moreslices.Filter(strings.Split(kind, ", "), func(part string) bool {
			return slices.ContainsFunc(sides, func(other []int) bool { return !slices.Contains(strings.Split(bySide[other[0]], ", "), part) })
		})
		texts[i] = w.nameSides(alike) + ": " + cmp.Or(strings.Join(own, ", "), kind)
	}
	return " (" + strings.Join(texts, "; ") + ")"
}
