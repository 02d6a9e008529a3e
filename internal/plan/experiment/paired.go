package experiment

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// maxSides limits the number of clusters in a round. Idle clusters use memory and CPU, and
// each additional side increases the time between the slices of any two sides.
var maxSides = limits.PairedSides.Int()

// IsPaired reports whether a run of the plan is measured in slices.
func (p *Plan) IsPaired(run PlannedRun) bool { return p.Paired || run.Paired }

// settlePairing reports whether the whole experiment is paired. If so, it clears the
// Paired field of each run, because the plan records the pairing once for all runs.
func (s Spec) settlePairing(combinations []PlannedRun) (all bool) {
	sides := map[string]int{}
	for _, run := range combinations {
		sides[run.ComparisonKey()]++
	}
	all = true
	for i, run := range combinations {
		if s.SkipUnsupported && sides[run.ComparisonKey()] == 1 {
			combinations[i].Paired = false
		}
		all = all && combinations[i].Paired
	}
	for i := range combinations {
		combinations[i].Paired = combinations[i].Paired && !all
	}
	return all
}

// groupPairedSides reorders runs so that the sides of each paired comparison are adjacent, and
// so are the comparisons of each round. In a gate, unpaired sides are adjacent too, which leaves
// the machine less time to drift between them.
func (p *Plan) groupPairedSides(block []PlannedRun) []PlannedRun {
	return p.groupPaired(p.groupPaired(block, PlannedRun.ComparisonKey), PlannedRun.Round)
}

// groupPaired makes paired runs with the same key adjacent. They keep their relative order.
func (p *Plan) groupPaired(block []PlannedRun, key func(PlannedRun) string) []PlannedRun {
	at := map[string]int{}
	var groups [][]PlannedRun
	for _, run := range block {
		id := key(run)
		if _, known := at[id]; !known || !p.IsPaired(run) && p.Gate == nil {
			at[id] = len(groups)
			groups = append(groups, nil)
		}
		groups[at[id]] = append(groups[at[id]], run)
	}
	return slices.Concat(groups...)
}

// FirstRound returns the leading runs that are executed together. Unless they are
// paired, that is a single run.
func (p *Plan) FirstRound(runs []PlannedRun) []PlannedRun {
	n := 1
	for n < len(runs) && p.IsPaired(runs[0]) && runs[n].Repeat == runs[0].Repeat && runs[n].Round() == runs[0].Round() {
		n++
	}
	return runs[:n]
}

// Rounds divides the plan's runs into rounds, which are groups of runs that are executed
// together. An unpaired run is a round of its own.
func (p *Plan) Rounds(runs []PlannedRun) (rounds [][]PlannedRun) {
	for len(runs) > 0 {
		round := p.FirstRound(runs)
		rounds, runs = append(rounds, round), runs[len(round):]
	}
	return rounds
}

// WholeRounds returns the runs of all rounds in which at least one run is wanted.
func (p *Plan) WholeRounds(runs []PlannedRun, wanted func(PlannedRun) bool) (kept []PlannedRun) {
	for _, round := range p.Rounds(runs) {
		if slices.ContainsFunc(round, wanted) {
			kept = append(kept, round...)
		}
	}
	return kept
}

// unpairable is the rejection of a plan that could run unpaired.
type unpairable struct {
	error
	cause string // a short clause, without advice
}

func (u *unpairable) Unwrap() error { return u.error }

// RefusePairing returns the rejection of a paired plan that [Spec.Unpair] recognises. The cause is a short clause.
func RefusePairing(cause string) error {
	return &unpairable{&Refused{"cannot run paired: " + cause}, cause}
}

// checkPaired rejects a paired plan whose results would be distorted by time slicing.
// `narrowed` says why its rounds are smaller than they could otherwise be, or is empty.
func (p *Plan) checkPaired(narrowed string) error {
	if !slices.ContainsFunc(p.Runs, p.IsPaired) {
		return nil
	}
	refuse := func(cause, format string, args ...any) error {
		return &unpairable{&Refused{"cannot run paired: " + fmt.Sprintf(format, args...)}, cause}
	}
	switch {
	case p.ReuseClusters:
		return refuse("clusters are reused", "clusters cannot be reused, because rounds are independent repeats only on fresh clusters")
	case NeedsCoordinator(p.Hosts):
		return refuse("there are several load generators",
			"the load must come from one load generator, because the time slices are too short to coordinate several")
	}
	for _, round := range p.Rounds(p.Runs) {
		if !p.IsPaired(round[0]) {
			continue
		}
		if why := round[0].whyUnsliceable(); why != "" {
			cause, _, _ := strings.Cut(why, ", ") // the rest explains the consequence
			return refuse(cause, "%s", why)
		}
		clusters := len(moreslices.Filter(round, func(r PlannedRun) bool { return !r.Guest }))
		switch {
		case len(round) == 1 && narrowed != "":
			return refuse(p.whyAlone(round[0]),
				"%s; %s then has no other store or setup in its round: name two stores or setups, or run unpaired", narrowed, round[0])
		case len(round) == 1:
			return refuse(p.whyAlone(round[0]),
				"%s has no other store or setup in its round: name two stores, setups, cluster sizes or thread counts", round[0])
		case clusters > maxSides:
			return refuse(fmt.Sprintf("a round holds at most %d clusters", maxSides),
				"%d clusters would be deployed together, and the limit is %d: name fewer stores or setups", clusters, maxSides)
		case len(round) > maxRoundRuns:
			return refuse(fmt.Sprintf("a round holds at most %d runs", maxRoundRuns), "a round has %d runs, and the limit is %d", len(round), maxRoundRuns)
		}
		if endpoint := sharedEndpoint(round); endpoint != "" {
			return refuse("two setups use the same cluster",
				"two setups use the cluster at %s, so background work caused by one would slow down the other", endpoint)
		}
	}
	return nil
}

// whyAlone returns why a run is the only one in its round.
func (p *Plan) whyAlone(run PlannedRun) string {
	if slices.ContainsFunc(p.Runs, func(other PlannedRun) bool { return other.Store != run.Store }) {
		return "the stores differ in their number of nodes or endpoints"
	}
	return "there is only one store"
}

// whyUnsliceable returns why a run's workload cannot be paired, or "".
func (r PlannedRun) whyUnsliceable() string {
	for _, phase := range r.Load.Phases {
		for _, own := range phase.Each() {
			if why := unsliceable(own); why != "" {
				return fmt.Sprintf("phase %s of workload %s %s", phase.Name, r.Workload, why)
			}
		}
	}
	return ""
}

// unsliceable returns why a phase cannot be part of a paired run, or "".
func unsliceable(p load.Phase) string {
	has := func(is func(sample.Op) bool) bool {
		return slices.ContainsFunc(p.Mix, func(s load.Share) bool { return is(s.Op) })
	}
	switch {
	case len(p.Faults) > 0:
		return "injects faults, and the store would recover during the other stores' time slices"
	case p.Until != nil:
		return "searches for a rate, and pauses between time slices would let the store reach a rate that it cannot sustain"
	case p.CompactEvery > 0:
		return "compacts on a schedule, which would continue during the other stores' time slices"
	case p.LiveClients > 0:
		return "has live clients, which would renew their leases during the other stores' time slices"
	case p.Warmup:
		return "" // the phase is not sliced
	case p.Rate > 0:
		return "is an open loop, and pauses between time slices would hide the queueing that it measures"
	case p.Think > 0:
		return "has think time, and every slice would start all threads at the same time"
	case p.HoldFor > 0:
		return "holds its locks, and every slice would start with all of them free"
	case p.Active > 0:
		return "limits or ramps its active threads, but every time slice starts all threads"
	case p.Watchers > 0:
		return "has watchers, whose events would arrive during the other stores' time slices"
	case has(func(op sample.Op) bool { return op.Target() == sample.TargetBarrier }):
		return "has a barrier, at which threads would wait for other threads whose time slice has ended"
	case has(sample.Op.Expires):
		return "waits for sessions to expire, which takes longer than a slice"
	}
	return ""
}

// sharedEndpoint returns an endpoint that two of the runs use, or "".
func sharedEndpoint(runs []PlannedRun) string {
	seen := map[string]bool{}
	for _, run := range runs {
		for _, endpoint := range run.Endpoints {
			if seen[Address(endpoint)] {
				return endpoint
			}
			seen[Address(endpoint)] = true
		}
	}
	return ""
}
