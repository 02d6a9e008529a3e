package sizing

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file finds the resources that a candidate of a sizing experiment needs, and compares them with its limits.

func raisePeak(peak **float64, value float64) {
	if *peak == nil || value > **peak {
		*peak = &value
	}
}

// noteUsage notes the resource usage at the stated load.
func (c *Candidate) noteUsage(r *targetcheck.CheckedRun) {
	for _, clients := range r.Clients {
		cost, known := r.Input.Costs[clients.Phase]
		if cost.NodeCores != nil {
			raisePeak(&c.NodeCores, *cost.NodeCores)
		}
		if cost.NodeMemory != nil {
			raisePeak(&c.NodeMemory, *cost.NodeMemory)
		}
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

// NodeResource is a resource of which each node may have a limit.
type NodeResource struct {
	Name string
	Unit metric.Unit
	// Used returns the usage of the busiest node in a phase, and Peak the highest at a candidate's stated load.
	// Both return nil if it is unknown.
	Used func(record.Cost) *float64
	Peak func(*Candidate) *float64

	limit       func(hardware.NodeLimits) float64
	formatUsed  func(*float64) string
	FormatLimit func(float64) string
}

// The resources that a pod limits.
var (
	NodeCPU = NodeResource{
		Name:        "CPU cores",
		Unit:        "cores",
		Used:        func(c record.Cost) *float64 { return c.NodeCores },
		Peak:        func(c *Candidate) *float64 { return c.NodeCores },
		limit:       hardware.NodeLimits.Cores,
		formatUsed:  finding.FormatCores,
		FormatLimit: format.Exact,
	}
	NodeMemory = NodeResource{
		Name:        "peak memory",
		Unit:        metric.Bytes,
		Used:        func(c record.Cost) *float64 { return c.NodeMemory },
		Peak:        func(c *Candidate) *float64 { return c.NodeMemory },
		limit:       func(l hardware.NodeLimits) float64 { return float64(l.Memory) },
		formatUsed:  finding.FormatMemory,
		FormatLimit: format.ExactSize,
	}
	NodeResources = []NodeResource{NodeCPU, NodeMemory}
)

// HasNodeLimit reports whether a run's nodes had a limit on their CPU or their memory.
func HasNodeLimit(r *comparison.ComparedRun) bool {
	return r.Setup.NodeCPU != "" || r.Setup.NodeMemory != ""
}

// HasNodeLimits reports whether some candidate's nodes had a limit.
func (s *Sizing) HasNodeLimits() bool {
	return slices.ContainsFunc(s.Candidates, func(c *Candidate) bool { return len(c.Runs) > 0 && HasNodeLimit(c.Runs[0].ComparedRun) })
}

// Limit returns the limit of each node in a run, or 0 if there is none.
func (n NodeResource) Limit(r *comparison.ComparedRun) float64 {
	return n.limit(hardware.ParseNodeLimits(r.Setup.NodeCPU, r.Setup.NodeMemory))
}

// LimitOf is like [NodeResource.Limit], for a candidate.
func (n NodeResource) LimitOf(c *Candidate) float64 {
	if len(c.Runs) == 0 {
		return 0
	}
	return n.Limit(c.Runs[0].ComparedRun)
}

// Metric returns the usage of the busiest node as a metric of a phase.
func (n NodeResource) Metric() comparison.RunMetric {
	m, _ := comparison.FindMetric(metric.Memory)
	m.Unit = n.Unit
	m.Of = func(r *comparison.Row) (float64, bool) {
		used := n.Used(r.Costs[r.Phase])
		return orZero(used), used != nil
	}
	return m
}

// Format returns a candidate's usage and its limit, if it has one, as in "0.17/0.5" or "51.0/512 MiB". It
// returns "" if the usage is unknown.
func (n NodeResource) Format(c *Candidate) string {
	used := n.formatUsed(n.Peak(c))
	if used == "" || n.LimitOf(c) == 0 {
		return used
	}
	limit := n.FormatLimit(n.LimitOf(c))
	_, unit, _ := strings.Cut(limit, " ")
	return strings.TrimSuffix(used, " "+unit) + "/" + limit
}

// DescribeUsage explains the values of [NodeResource.Format].
func (s *Sizing) DescribeUsage() string {
	return "Cores and memory are those of the busiest node" + format.If(s.HasNodeLimits(), " (used/limit)")
}
