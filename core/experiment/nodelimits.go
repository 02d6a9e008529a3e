package experiment

import (
	"cmp"
	"errors"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file records what the nodes' CPU quotas and memory limits did to a run.

// shortestQuotaSlice is the shortest turn of a cluster with CPU quotas. A node starts each turn with the unused
// quota of a whole period, which adds up to 5 % to a turn of this length.
const shortestQuotaSlice = 20 * hardware.QuotaPeriod

// liftQuota lifts the nodes' CPU quotas for a warm-up, or restores them. A failure fails the run.
func (r *running) liftQuota(lifted bool) {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if !deployed || r.run.NodeCPU == "" {
		return
	}
	err := cluster.LiftCPUQuota(lifted)
	r.used.mu.Lock()
	defer r.used.mu.Unlock()
	r.used.failure = cmp.Or(r.used.failure, err)
}

// throttledPeriods counts, for each node, the periods in which it used up its quota.
type throttledPeriods map[string]int64

func readThrottling(cluster *node.Cluster) throttledPeriods {
	counts := throttledPeriods{}
	for name, t := range cluster.Throttling() {
		counts[name] = t.Throttled
	}
	return counts
}

// withGrowth adds the growth between two readings. It may change t, which may be nil.
func (t throttledPeriods) withGrowth(from, to throttledPeriods) throttledPeriods {
	for name, count := range to {
		earlier, known := from[name]
		if !known || count < earlier {
			continue
		}
		if t == nil {
			t = throttledPeriods{}
		}
		t[name] += count - earlier
	}
	return t
}

// share returns the fraction of the periods of a duration in which the most throttled node was throttled, or NaN.
func (t throttledPeriods) share(of time.Duration) float64 {
	if len(t) == 0 {
		return math.NaN()
	}
	var most int64
	for _, count := range t {
		most = max(most, count)
	}
	return min(1, float64(most)*hardware.QuotaPeriod.Seconds()/of.Seconds())
}

// quotaWarnings warns unless the cores suffice for the quotas of all nodes and for the load generator,
// which used `load` cores in its busiest phase. If that is unknown, and so NaN, one core must be left.
func (r Run) quotaWarnings(load, cores float64) []record.Warning {
	quotas := hardware.ParseNodeLimits(r.NodeCPU, "").Cores() * float64(r.Nodes)
	needed := quotas + load
	if math.IsNaN(load) {
		needed = quotas + 1
	}
	if quotas == 0 || needed <= cores {
		return nil
	}
	return []record.Warning{warning.QuotasExceedCores.New(warning.Float("quotas", quotas), warning.Cores(cores))}
}

// failOnMemoryKill stops a run when a node is killed at its memory limit, also during a fault.
func (r *running) failOnMemoryKill(e node.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.exited == nil {
		r.exited = errkind.Errorf(node.ErrOutOfMemory, "%s was %s", e.Node, e.Detail)
	}
	if r.stop != nil {
		r.stop()
	}
}

// reachedMemoryLimit reports whether a failure is that of a node that was killed at its memory limit.
func reachedMemoryLimit(failure error) bool { return errors.Is(failure, node.ErrOutOfMemory) }

// memoryKillOr returns the failure of a node that was killed at its memory limit, which explains any other
// failure but a violated guarantee. Without such a node, it returns `failure`.
func (r *running) memoryKillOr(failure error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if reachedMemoryLimit(r.exited) && !errors.Is(failure, ErrViolated) {
		return r.exited
	}
	return failure
}

// killedForMemory reports whether a node of the side's cluster was killed at its memory limit.
func (s *side) killedForMemory() bool { return reachedMemoryLimit(s.memoryKillOr(nil)) }

// noticeMemoryKill looks for a kill that the cluster has yet to report. It is called after the load or a turn has ended.
func (r *running) noticeMemoryKill() {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if !deployed {
		return
	}
	e, killed := cluster.MemoryKill()
	if killed {
		r.failOnMemoryKill(e)
	}
}
