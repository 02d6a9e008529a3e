package experiment

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/model/load"
)

// guestWarmUp is how long a guest warms up its own process, sessions and keys.
const guestWarmUp = 500 * time.Millisecond

// sharingWarmUp is how long a guest with shared connections warms up. Its pipelined requests take
// other paths through the servers.
const sharingWarmUp = time.Second

// PlannedLoad returns the load that the run is expected to execute. It differs from [PlannedRun.Load]
// only in a guest's shorter warm-up.
func (r PlannedRun) PlannedLoad() *load.Load {
	if !r.Guest {
		return r.Load
	}
	longest := guestWarmUp
	if r.SharesConnections {
		longest = sharingWarmUp
	}
	short := *r.Load
	short.Phases = slices.Clone(short.Phases)
	for i, phase := range short.Phases {
		if !onlyWarmsUp(r.Load, phase) {
			continue
		}
		short.Phases[i].For = min(phase.For, longest)
		if phase.Auto != nil { // an automatic warm-up also keeps keys from accumulating
			short.Phases[i].Auto = &load.Auto{Min: min(phase.Auto.Min, longest)}
		}
	}
	return &short
}

// onlyWarmsUp reports whether a phase can be shortened without changing the data on which
// later phases work.
func onlyWarmsUp(l *load.Load, phase load.Phase) bool {
	if phase.Auto != nil {
		return true
	}
	if !phase.Warmup || phase.For == 0 {
		return false
	}
	paced := slices.ContainsFunc(phase.Each(), func(p load.Phase) bool { return p.Rate > 0 || p.Active > 0 })
	sharesKeys := slices.ContainsFunc(l.Each(), func(own *load.Load) bool { return own.Keys.Space != load.SpaceThread })
	changesKeys := slices.ContainsFunc(phase.Mix, func(s load.Share) bool {
		return s.Op.Effect() == sample.EffectCreate || s.Op.Effect() == sample.EffectDelete
	})
	changesKeys = changesKeys || !client.OnlyOverwrites(l, phase)
	return !paced && (!sharesKeys || !changesKeys) // in a thread space, a warm-up has keys of its own
}
