package workload

import (
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

type shareDefinition struct {
	op     sample.Op
	weight field // may be "rest"
}

// rest is the keyword for a weight of 100 minus the sum of the other weights.
const rest = "rest"

// readMix reads the mix of a phase or a group, whose fields are `entries`.
func (r *reading) readMix(of *phaseDefinition, what string, entries map[string]yamlfile.Entry) {
	before := r.Errors()
	if mix, ok := entries["mix"]; ok {
		of.mixPlace = r.At(mix.Value)
		r.Try(func() { of.mix = r.readShares(mix) })
	} else {
		r.Report(of.place, "%s %s needs a mix of operations, such as {get: 90, set: 10}", what, of.name)
	}
	of.mixUnread = r.Errors() > before
}

func (r *reading) readShares(mix yamlfile.Entry) (shares []shareDefinition) {
	entries := r.Entries(mix.Value, "a mix")
	if len(entries) == 0 {
		r.Fail(mix.At, "the mix is empty: name at least one operation, such as {get: 1}")
	}
	unit := UnitWeight
	for _, e := range entries {
		op, err := sample.ParseOp(e.Name)
		if name, _, colon := strings.Cut(e.Name, ":"); colon {
			r.Report(e.At, "add a space after %q", name+":")
			continue
		}
		if err != nil {
			r.Report(e.At, "%v; the operations are %s", err, opNames())
			continue
		}
		if broken := load.BreachOfOp(op); broken != nil {
			r.Report(e.At, "%s", broken.Problem)
			continue
		}
		weight := field{place: r.At(e.Value), text: rest, given: true}
		switch {
		case e.Value.Value != rest:
			weight = r.typed(e, ParamFloat, UnitWeight)
		case unit == UnitPercent:
			r.reject(weight, "only one operation can have the weight `rest`")
		default:
			unit = UnitPercent
		}
		shares = append(shares, shareDefinition{op: op, weight: weight})
	}
	for _, share := range shares {
		r.measures(share.weight, unit)
	}
	return shares
}

func opNames() string {
	var names []string
	for _, op := range sample.Ops() {
		if load.BreachOfOp(op) == nil {
			names = append(names, op.String())
		}
	}
	return strings.Join(names, ", ")
}

// mix normalizes weights so that they sum to 1. It returns nil if the mix is invalid.
func (b *binder) mix(p phaseDefinition) []load.Share {
	var shares []load.Share
	remainder, sum := -1, 0.0
	for i, s := range p.mix {
		weight := 0.0
		if s.weight.text == rest {
			remainder = i
		} else {
			weight = b.weight(s.op.String(), s.weight)
		}
		sum += weight
		shares = append(shares, load.Share{Op: s.op, Weight: weight})
	}
	if p.mixUnread || slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return b.invalid(s.weight) }) {
		return nil
	}
	if remainder >= 0 {
		if sum > 100 {
			b.fail(p.mixPlace, "phase %s: no weight is left for %s: the other operations already have %g of 100", p.name, shares[remainder].Op, sum)
			return nil
		}
		shares[remainder].Weight = 100 - sum
		sum = 100
	}
	if !(sum > 0) || math.IsInf(sum, 0) {
		b.fail(p.mixPlace, "phase %s: the weights of the mix sum to 0: give at least one operation a weight above 0", p.name)
		return nil
	}
	shares = slices.DeleteFunc(shares, func(s load.Share) bool { return s.Weight == 0 })
	for i := range shares {
		shares[i].Weight /= sum
	}
	return shares
}
