package load

import (
	"cmp"
	"slices"
)

// Bulk reports whether the load has a bulk fill, which makes the amount of data the subject of
// the measurement. Such a run fails as soon as the store cannot hold the data, and verification
// reads all keys only after the last phase.
func (l *Load) Bulk() bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Bulk })
}

func (p Phase) validateFlags(l *Load) *Breach {
	return cmp.Or(
		rule(!p.Bulk || p.Fill, "bulk", "`bulk` needs `fill: true`"),
		rule(!p.Bulk || len(l.Groups) == 0, "bulk", "`bulk` cannot be combined with client groups"),
		rule(!p.Bulk || p.Rate == 0 && p.Think == 0, "bulk", "a bulk fill runs at full speed: remove `rate` and `think`"),
		rule(!p.Optional || len(p.Faults) > 0, "optional", "`optional` needs `faults`"),
	)
}
