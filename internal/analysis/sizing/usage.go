package sizing

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file finds the resources that a candidate of a sizing experiment needs.

// nodeUsageSource is a [targetcheck.Source] that has the resource usage of each node.
type nodeUsageSource interface {
	NodeSeconds(ctx context.Context, run int64) ([]record.NodeSecond, error)
}

func raisePeak(peak **float64, value float64) {
	if *peak == nil || value > **peak {
		*peak = &value
	}
}

// noteUsage notes the resource usage of all nodes together at the stated load.
func (c *Candidate) noteUsage(r *targetcheck.Run) {
	for _, clients := range r.Clients {
		cost, known := r.Input.Costs[clients.Phase]
		if !known || cost.Ops == 0 {
			continue
		}
		perSecond := 0.0
		for _, s := range r.Account.Summaries {
			if s.Phase == clients.Phase && metric.OpInTotal(s.Op) {
				perSecond += s.Throughput
			}
		}
		raisePeak(&c.Cores, cost.CPUSeconds/float64(cost.Ops)*perSecond)
		raisePeak(&c.Memory, float64(cost.RSSBytes))
	}
}

// noteBusiestNode notes the highest resource usage of a single node at the stated load. A phase in which some
// node was not sampled does not count, because that node may have been the busiest.
func (c *Candidate) noteBusiestNode(ctx context.Context, from targetcheck.Source, r *targetcheck.Run) error {
	source, sampled := from.(nodeUsageSource)
	if !sampled {
		return nil
	}
	seconds, err := source.NodeSeconds(ctx, r.ID)
	if err != nil {
		return err
	}
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	for _, phase := range phases {
		inStep := slices.ContainsFunc(r.Clients, func(own target.Clients) bool { return own.Phase == phase.Name })
		if phase.Warmup || !inStep {
			continue
		}
		nodes := usageByNode(seconds, phase)
		if len(nodes) < r.Nodes {
			continue
		}
		for _, node := range nodes {
			raisePeak(&c.NodeCores, node.CPUSeconds/node.Seconds)
			raisePeak(&c.NodeMemory, float64(node.MaxRSSBytes))
		}
	}
	return nil
}

// usageByNode sums up the whole seconds of a phase, without those of the load generators.
func usageByNode(seconds []record.NodeSecond, phase record.Phase) map[string]record.Process {
	nodes := map[string]record.Process{}
	for _, s := range seconds {
		start := time.Duration(s.Second) * time.Second
		if start < phase.Started || start+time.Second > phase.Ended || s.Seconds <= 0 || record.IsClient(s.Node) {
			continue
		}
		node := nodes[s.Node]
		node.Seconds += s.Seconds
		node.CPUSeconds += s.CPUSeconds
		node.MaxRSSBytes = max(node.MaxRSSBytes, s.RSSBytes)
		nodes[s.Node] = node
	}
	return nodes
}
