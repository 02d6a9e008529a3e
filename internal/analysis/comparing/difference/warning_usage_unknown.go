package difference

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// The reasons why the resource usage of servers is unknown.
const (
	writesNotCounted = "the system does not count writes to the data directory reliably"
	notWatched       = "benchctl does not monitor an external cluster"
	noProcess        = "the servers have no process of their own"
	tooShort         = "it is sampled once a second, and no measured phase lasted that long"
)

// warnUnknownUsage warns of the sides whose resource usage is unknown.
func warnUnknownUsage(names storename.Names, sides []*Side) []comparison.Caveat {
	unknown := map[string][]string{} // side names, by reason
	labels := map[string][]string{}
	for _, s := range sides {
		if why := s.whyNoUsage(); why != "" {
			unknown[why] = append(unknown[why], s.Name)
			labels[why] = append(labels[why], s.spell(names, s.Name))
		}
	}
	var warnings []comparison.Caveat
	for _, why := range slices.Sorted(maps.Keys(unknown)) {
		usage := "resource usage"
		if why == writesNotCounted {
			usage = "disk write volume"
		}
		w := warning.UsageUnknown.New(
			warning.String("usage", usage),
			warning.String("sides", finding.List(slices.Sorted(slices.Values(unknown[why])))).As(finding.List(labels[why])),
			warning.String("reason", why),
		)
		warnings = append(warnings, comparison.NewCaveat(w)...)
	}
	return warnings
}

// whyNoUsage returns the reason why the resource usage of a side is unknown, or "".
func (s *Side) whyNoUsage() string {
	has := func(known func(record.Cost) bool) bool {
		return slices.ContainsFunc(s.RunList, func(r *comparison.ComparedRun) bool {
			for _, c := range r.Costs {
				if known(c) {
					return true
				}
			}
			return false
		})
	}
	of := s.RunList[0]
	switch {
	case has(func(c record.Cost) bool { return c.WrittenBytes != nil }):
		return ""
	case has(func(record.Cost) bool { return true }):
		return writesNotCounted
	case of.Setup.External:
		return notWatched
	case of.Guarantees.Connections == 0:
		return noProcess
	}
	return tooShort
}
