package target

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// FewestSamples returns the phase in which a target's operations have the fewest samples, and their
// number. It assumes that the operations of a group are equally frequent, unless the target names one,
// so that it does not underestimate the rarest. The number is 0 if no rate and duration determine it.
func (t Target) FewestSamples(l *load.Load, threads int) (sparsest load.Phase, fewest float64) {
	scope, err := t.Resolve(ClientsOf(l, threads))
	if err != nil || scope.Op == sample.OpWatch.String() {
		return sparsest, 0
	}
	for _, clients := range scope.Clients {
		i := slices.IndexFunc(l.Phases, func(p load.Phase) bool { return p.Name == clients.Phase })
		phase := l.Phases[i]
		if clients.Search || phase.UntilRecovered > 0 {
			continue
		}
		samples := clients.Offered * phase.For.Seconds()
		if scope.Op == "" {
			group, _ := phase.Of(clients.Group)
			samples /= float64(max(len(group.Mix), 1))
		}
		if samples > 0 && (fewest == 0 || samples < fewest) {
			sparsest = phase
			fewest = samples
		}
	}
	return sparsest, fewest
}
