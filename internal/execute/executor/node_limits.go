package executor

import (
	"cmp"
	"errors"
	"math"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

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

func readThrottling(cluster *node.Cluster) throttledPeriods {
	counts := throttledPeriods{}
	for name, t := range cluster.Throttling() {
		counts[name] = t.Throttled
	}
	return counts
}

// quotaWarnings warns unless the cores suffice for the quotas of all nodes and for the load generator,
// which used `load` cores in its busiest phase. If that is unknown, and so NaN, one core must be left.
func quotaWarnings(r experiment.PlannedRun, load, cores float64) []record.Warning {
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
func (r *running) failOnMemoryKill(e node.LifecycleEvent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.exited == nil {
		r.exited = usererr.Errorf(node.ErrOutOfMemory, "%s was %s", e.Node, e.Detail)
	}
	if r.stop != nil {
		r.stop()
	}
}

// reachedMemoryLimit reports whether a failure is that of a node that ran out of memory.
func reachedMemoryLimit(failure error) bool { return errors.Is(failure, node.ErrOutOfMemory) }

// memoryKillOr returns the failure of a node that was killed at its memory limit, which explains any other
// failure but a violated guarantee. Without such a node, it returns `failure`.
func (r *running) memoryKillOr(failure error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if reachedMemoryLimit(r.exited) && !errors.Is(failure, experiment.ErrViolated) {
		return r.exited
	}
	return failure
}

// blameThrashing adds the cause to any failure but a violated guarantee, if a node has thrashed at its memory limit.
func (r *running) blameThrashing(failure error) error {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if !deployed || errors.Is(failure, experiment.ErrViolated) {
		return failure
	}
	return cluster.BlameThrashing(failure)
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
