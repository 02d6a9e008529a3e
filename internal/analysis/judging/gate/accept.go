package gate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// The aspects in which two sides must be alike before a threshold can be judged.
const (
	aspectDurability = "durability"
	aspectHeldBy     = "held-by"
	aspectReads      = "reads"
	aspectTransport  = "transport"
)

// Aspects names the ways in which the sides of a gate may differ only if the user accepts it.
var Aspects = []string{aspectDurability, aspectHeldBy, aspectReads, aspectTransport}

// CheckAccept validates the names for difference.Criteria.Accept.
func CheckAccept(names []string) error {
	for _, name := range names {
		if !slices.Contains(Aspects, name) {
			return fmt.Errorf("unknown difference %.60q%s; the differences are %s", name, usererr.DidYouMean(name, Aspects), strings.Join(Aspects, ", "))
		}
	}
	return nil
}

// Unaccepted names the differences between two setups that keep a threshold from being
// judged, for a load. It omits those in c.Accept.
func Unaccepted(c difference.Criteria, l *load.Load, setups [2]driver.Setup, guarantees [2]driver.Guarantees) []string {
	used := comparison.UsageOfLoad(l)
	a := &comparison.ComparedRun{Setup: &setups[0], Guarantees: &guarantees[0], Used: used}
	b := &comparison.ComparedRun{Setup: &setups[1], Guarantees: &guarantees[1], Used: used}
	return c.Unaccepted(differingAspects([]*comparison.ComparedRun{a, b}))
}

// differingAspects returns the aspects that the runs' workload depends on, and that differ
// between the runs or are not known.
func differingAspects(runs []*comparison.ComparedRun) (differing []string) {
	for _, aspect := range Aspects {
		unlike := func(r *comparison.ComparedRun) bool {
			value, matters := Aspect(r, aspect)
			first, _ := Aspect(runs[0], aspect)
			return matters && (value != first || value == "" || value == driver.NotKnown)
		}
		if slices.ContainsFunc(runs, unlike) {
			differing = append(differing, aspect)
		}
	}
	return differing
}

// Aspect returns the run's value for an aspect, and whether its workload depends on it.
func Aspect(r *comparison.ComparedRun, name string) (value string, matters bool) {
	g := r.Guarantees
	switch name {
	case aspectDurability:
		if g.Durability == driver.DurableInterval {
			return g.Window.String(), r.Used != comparison.UsesReads
		}
		return string(g.Durability), r.Used != comparison.UsesReads
	case aspectHeldBy:
		return string(g.HeldBy), r.Used != comparison.UsesReads
	case aspectReads:
		return string(r.Reads()), r.Used != comparison.UsesWrites
	}
	return fmt.Sprint(r.InProcess(), r.Encrypted()), true
}
