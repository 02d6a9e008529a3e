package safety

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Review describes what an experiment will do to one existing cluster.
type Review struct {
	Cluster string
	// OtherNames lists the experiment's other names for the cluster. They all share its storage and connections.
	OtherNames []string
	Nodes      int // the voting members, or 0 if they are unknown
	Members    string
	Writes     string
	Storage    string // the limit at which the experiment stops
	// StorageAdvice names the sizes that raise a default budget, and says how to look them up.
	StorageAdvice string
	// Connections is empty if the cluster has no known connection limit.
	Connections string
	Remains     string
	Effects     []string // on other clients
	// Omitted lists the effects that runs will omit, because the user has not allowed them.
	Omitted []load.Effect
}

// Covers reports whether a run uses the reviewed cluster.
func (r Review) Covers(run experiment.PlannedRun) bool {
	return r.Cluster == run.Where() || slices.Contains(r.OtherNames, run.Where())
}

// ReviewOf summarizes the admissions of all runs on one existing cluster.
func ReviewOf(admitted []Admission) Review {
	first := strictest(admitted)
	review := Review{
		Cluster:     first.Run.Where(),
		Nodes:       first.Cluster.Voters(),
		Members:     first.members(),
		Writes:      plannedWrites(admitted),
		Storage:     first.storage(),
		Remains:     first.remains(),
		Connections: reviewConnections(admitted),
		OtherNames:  first.otherNames(),
	}
	if slices.ContainsFunc(admitted, func(a Admission) bool { return a.writer().Volume().Min > 0 }) && first.Terms.Capacity == nil {
		review.Storage += "; a timed phase ends early if it has used its part"
	}
	if policy := first.Policy(); !policy.Given && policy.Limit == 0 {
		review.StorageAdvice = first.Resource().Advice(first.Cluster.Space)
	}
	add := func(effect string) {
		if !slices.Contains(review.Effects, effect) {
			review.Effects = append(review.Effects, effect)
		}
	}
	sessions := 0
	duration := time.Duration(0)
	untimed := false
	for _, a := range admitted {
		timed, others := a.Run.Load.Duration()
		sessions = max(sessions, a.Sides()*quota.Sessions(a.Run.Load, a.Run.Threads))
		duration += timed
		untimed = untimed || others
	}
	lasts := "for about " + format.ExactDuration(duration)
	switch {
	case duration == 0:
		lasts = "until the workload is done"
	case untimed:
		lasts += ", plus any phase without a fixed duration"
	}
	add(fmt.Sprintf("the load of up to %s may slow them down %s", format.Count(sessions, "session"), lasts))
	if risk := first.Resource().MemoryRisk(first.Cluster.Space, first.Terms.NamedLimits); risk != "" {
		add(risk)
	}
	for _, a := range admitted {
		essential, optional := a.Run.Load.Effects()
		for _, e := range slices.Concat(essential, optional) {
			why := "the cluster holds only benchctl's keys"
			if slices.Contains(a.Terms.Allow, e) {
				why = "you allowed " + string(e)
			}
			add(fmt.Sprintf("%s %s (%s)", a.Run.Workload, e.Consequence(), why))
		}
		for _, hazard := range a.Hazards {
			add(fmt.Sprintf("%s (you allowed %s)", hazard.Reason, hazard.Kind))
		}
		if !a.Cluster.HealthChecked {
			add(warning.ClusterHealthUnknown.New().Message)
		}
		for _, w := range a.Skipped {
			add(fmt.Sprintf("%s runs without the phase %s, because %s", a.Run.Workload, w.Phase, w.Strings["reason"]))
		}
		for _, e := range a.Omitted {
			add(fmt.Sprintf("%s runs without %s, because %s", a.Run.Workload, e, a.Cluster.WhyShared("the cluster")))
			if !slices.Contains(review.Omitted, e) {
				review.Omitted = append(review.Omitted, e)
			}
		}
	}
	return review
}

// remains describes what is left on the cluster after the runs.
func (a Admission) remains() string {
	const keys = "no keys or leases, unless benchctl is killed (`benchctl clean` then removes them)"
	switch space := a.Cluster.Space; {
	case space != nil && space.Reclaim != "":
		return keys + "; " + space.Reclaim
	case space == nil && (a.Cluster.WriteCost.History || a.Cluster.WriteCost == driver.WriteCost{}):
		return keys + "; the space of deleted keys may stay in use until the store is compacted"
	}
	return keys
}

// plannedWrites describes where the runs write, and how much.
func plannedWrites(admitted []Admission) string {
	var v WriteVolume
	for _, a := range admitted {
		v.Add(a.Run.Load, a.Run.Threads)
	}
	return "only below " + driver.Setup{KeyPrefix: admitted[0].Terms.KeyPrefix}.Root() + "/: " + v.String()
}

// WriteVolume estimates the writes of loads.
type WriteVolume struct {
	Writes, Bytes float64       // of the phases with a fixed count or rate
	Unlimited     time.Duration // spent writing in a closed loop
	largest       int           // value in a closed loop
}

func (v *WriteVolume) String() string {
	var amounts []string
	if v.Writes > 0 {
		writes := format.Count(int(min(v.Writes, 1<<62)), "write")
		amounts = append(amounts, fmt.Sprintf("about %s with %s of values", writes, format.Size(int64(min(v.Bytes, 1<<62)))))
	}
	if v.Unlimited > 0 {
		largest := format.Size(int64(v.largest))
		amounts = append(amounts, fmt.Sprintf("as many values of up to %s as the cluster accepts in %s", largest, format.ExactDuration(v.Unlimited)))
	}
	if amounts == nil {
		amounts = []string{"no values"}
	}
	return strings.Join(amounts, ", plus ")
}

// Add adds the writes of one run.
func (v *WriteVolume) Add(l *load.Load, threads int) {
	for _, phase := range l.Phases {
		closedLoop, filled := false, map[string]bool{}
		for _, m := range l.Members(threads) {
			own, takesPart := phase.Of(m.Name)
			perOp := writesPerOperation(own)
			ops := 0.0
			switch {
			case !takesPart || perOp == 0:
			case own.Fill && m.Keys.Space == load.SpaceShared && !filled[m.Owner]:
				ops = float64(m.Keys.Count)
				filled[m.Owner] = true
			case own.TotalOps > 0:
				ops = float64(own.TotalOps)
			case own.Ops > 0:
				ops = float64(own.Ops) * float64(m.Threads)
			case own.Rate > 0:
				ops = own.Offered(m.Threads) * own.Duration().Seconds()
			case own.For > 0:
				closedLoop = true
				v.largest = max(v.largest, m.Values.Largest())
			}
			v.Writes += ops * perOp
			v.Bytes += ops * perOp * m.Values.MeanSize()
		}
		v.Writes += float64(phase.LiveClients)
		if closedLoop {
			v.Unlimited += phase.For
		}
	}
}

// writesPerOperation returns the mean number of values that an operation of the phase writes.
func writesPerOperation(p load.Phase) float64 {
	var writes, all float64
	for _, share := range p.Mix {
		all += share.Weight
		switch {
		case share.Op.Several():
			writes += share.Weight * float64(p.KeysPerTransaction)
		case share.Op.Writes() && share.Op.Effect() != sample.EffectDelete:
			writes += share.Weight
		}
	}
	if all == 0 {
		return 0
	}
	return writes / all
}
