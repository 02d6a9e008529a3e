package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// contradiction is a declaration, and the parts of it that a run's server metrics contradict.
type contradiction struct {
	declared           *driver.Guarantees
	durability, heldBy bool
}

// withoutContradicted returns a run's guarantees, in which those that its warnings
// contradict are not known.
func (d Decoder) withoutContradicted(declared *driver.Guarantees, r *record.Run) *driver.Guarantees {
	c := contradiction{declared, warning.DurabilityContradicted.IsIn(r), warning.ReplicationContradicted.IsIn(r)}
	if !c.durability && !c.heldBy {
		return declared
	}
	if d.withdrawn[c] == nil {
		g := *declared
		if c.durability {
			g.Durability = driver.NotKnown
		}
		if c.heldBy {
			g.HeldBy = driver.NotKnown
		}
		g.Notes = append(slices.Clone(g.Notes), "the server metrics contradict the declared guarantees")
		d.withdrawn[c] = &g
	}
	return d.withdrawn[c]
}
