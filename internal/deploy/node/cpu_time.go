package node

import (
	"context"
	"fmt"
	"time"
)

// CPUTime is the CPU time that a node has used so far. Two readings can be subtracted only if they
// have the same PID.
type CPUTime struct {
	Node string
	PID  int
	Used time.Duration
}

// CPUTimes returns the CPU time of each node, always in the same order. It fails unless every node
// has running processes of its own that can be read.
func (c *Cluster) CPUTimes(ctx context.Context) ([]CPUTime, error) {
	running := c.processes()
	answers := ask(ctx, running)
	var times []CPUTime
	for _, m := range c.nodes {
		s, runs := running[m.Name]
		if !runs {
			return nil, fmt.Errorf("node %s has no running process", m.Name)
		}
		answer := answers[s.host]
		used, lives := s.usage(answer)
		_, groupRead := answer.Groups[s.cgroup]
		if !lives || s.cgroup != "" && !groupRead {
			return nil, fmt.Errorf("the CPU time of node %s could not be read", m.Name)
		}
		times = append(times, CPUTime{Node: m.Name, PID: s.pid, Used: time.Duration(used.CPUSeconds * float64(time.Second))})
	}
	return times, nil
}
