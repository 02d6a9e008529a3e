package load

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// Share is an operation and its weight in a phase's mix.
type Share struct {
	Op     sample.Op `json:"op"`
	Weight float64   `json:"weight"` // fraction of the phase's operations; the weights sum to 1
}

// BreachOfOp returns an error if the operation is not allowed in a mix.
func BreachOfOp(op sample.Op) *Breach {
	instead := op.Instead()
	return rule(instead == "", "mix", "%s cannot be used in a mix: %s", op, instead)
}

func validateMix(mix []Share) *Breach {
	if len(mix) == 0 {
		return rule(false, "mix", "the mix is empty: name at least one operation")
	}
	sum := 0.0
	for _, share := range mix {
		if !share.Op.Known() || !(share.Weight > 0) {
			return rule(false, "mix", "the mix gives %s the invalid fraction %v", share.Op, share.Weight)
		}
		if broken := BreachOfOp(share.Op); broken != nil {
			return broken
		}
		sum += share.Weight
	}
	return rule(math.Abs(sum-1) <= 1e-6, "mix", "the fractions of the mix sum to %v, not 1", sum)
}

// validateOps checks that the phase meets the requirements of each operation in its mix.
func (p Phase) validateOps(space Space) *Breach {
	for _, share := range p.Mix {
		alone, shares := share.Op.Alone(), share.Op.Shares()
		if broken := cmp.Or(
			rule(alone == "" || len(p.Mix) == 1, "mix", "%s, so the mix cannot have other operations", alone),
			rule(alone == "" || p.Rate == 0 && p.Active == 0, "mix", "%s: remove `rate` and `active`", alone),
			rule(shares == "" || space == SpaceShared, "mix", "%s %s: it needs `space: shared`", share.Op, shares),
		); broken != nil {
			return broken
		}
	}
	return nil
}

// Transacts reports whether the phase has a multi-key operation.
func (p Phase) Transacts() bool {
	return slices.ContainsFunc(p.Mix, func(s Share) bool { return s.Op.Several() })
}

// HasBarrier reports whether the threads of the phase wait for each other in every operation.
func (p Phase) HasBarrier() bool {
	return slices.ContainsFunc(p.Mix, func(s Share) bool { return s.Op.Target() == sample.TargetBarrier })
}

// Has reports whether the phase's mix has any of the operations.
func (p Phase) Has(ops ...sample.Op) bool {
	return slices.ContainsFunc(p.Mix, func(s Share) bool { return slices.Contains(ops, s.Op) })
}

func (l *Load) has(ops ...sample.Op) bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Has(ops...) })
}
