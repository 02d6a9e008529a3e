package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/spelling"
)

// The aspects in which two sides must be alike before a threshold can be judged.
const (
	aspectDurability = "durability"
	aspectHeldBy     = "held-by"
	aspectReads      = "reads"
	aspectTransport  = "transport"
)

var aspects = []string{aspectDurability, aspectHeldBy, aspectReads, aspectTransport}

// CheckAccept validates the names for Criteria.Accept.
func CheckAccept(names []string) error {
	for _, name := range names {
		if !slices.Contains(aspects, name) {
			return fmt.Errorf("unknown difference %.60q%s; the differences are %s", name, spelling.Meant(name, aspects), strings.Join(aspects, ", "))
		}
	}
	return nil
}

// Unaccepted names the differences between two setups that keep a threshold from being
// judged, for a load. It omits those in k.Accept.
func (k Criteria) Unaccepted(l *load.Load, setups [2]driver.Setup, guarantees [2]driver.Guarantees) []string {
	used := usageOfLoad(l)
	a, b := &Run{Setup: &setups[0], Guarantees: &guarantees[0], used: used}, &Run{Setup: &setups[1], Guarantees: &guarantees[1], used: used}
	return k.unaccepted(differingAspects([]*Run{a, b}))
}

func (k Criteria) unaccepted(differing []string) []string {
	return slices.DeleteFunc(slices.Clone(differing), func(aspect string) bool { return slices.Contains(k.Accept, aspect) })
}

// differingAspects returns the aspects that the runs' workload depends on, and that differ
// between the runs or are not known.
func differingAspects(runs []*Run) (differing []string) {
	for _, aspect := range aspects {
		unlike := func(r *Run) bool {
			value, matters := r.aspect(aspect)
			first, _ := runs[0].aspect(aspect)
			return matters && (value != first || value == "" || value == driver.NotKnown)
		}
		if slices.ContainsFunc(runs, unlike) {
			differing = append(differing, aspect)
		}
	}
	return differing
}

// aspect returns the run's value for an aspect, and whether its workload depends on it.
func (r *Run) aspect(name string) (value string, matters bool) {
	g := r.Guarantees
	switch name {
	case aspectDurability:
		if g.Durability == driver.DurableInterval {
			return g.Window.String(), r.used != usesReads
		}
		return string(g.Durability), r.used != usesReads
	case aspectHeldBy:
		return string(g.HeldBy), r.used != usesReads
	case aspectReads:
		return string(r.reads()), r.used != usesWrites
	}
	return fmt.Sprint(r.inProcess(), r.encrypted()), true
}
