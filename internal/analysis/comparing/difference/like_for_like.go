package difference

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// CompareConditions compares the sides within each case. A case has the conditions of each side,
// or nil for a side without runs.
func (d *Differences) CompareConditions(cases [][]*comparison.Conditions) finding.Conditions {
	c := finding.Conditions{BySide: map[int]string{}}
	under := map[int]*comparison.Conditions{} // by side
	for _, sides := range cases {
		first := slices.IndexFunc(sides, func(own *comparison.Conditions) bool { return own != nil })
		for side, own := range sides {
			if own == nil {
				continue
			}
			unequal, transports := own.Differ(*sides[first])
			c.Unequal = c.Unequal || unequal
			c.Transports = c.Transports || transports
			c.Unknown = c.Unknown || own.Unknown
			c.AnyInProcess = c.AnyInProcess || own.InProcess
			c.Guarantees = append(c.Guarantees, own.Promises...)
			if unequal { // both sides must be described by the same case
				under[first] = sides[first]
			}
			if under[side] == nil || unequal {
				under[side] = own
			}
		}
	}
	slices.Sort(c.Guarantees)
	c.Guarantees = slices.Compact(c.Guarantees)
	for _, side := range slices.Sorted(maps.Keys(under)) {
		c.BySide[side] = strings.Join(under[side].Promises, " or ")
		if under[side].InProcess {
			c.InProcess = append(c.InProcess, side)
		}
	}
	if slices.Contains(d.Keys, "store") && selection.Varies(d.Workload.Runs, "store") {
		c.BySide = nil
	}
	return c
}
