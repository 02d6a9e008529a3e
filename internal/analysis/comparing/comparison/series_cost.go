package comparison

import "github.com/benchctl/benchctl/internal/model/stats"

// Cost is the servers' resource usage in one phase of a series, averaged over its runs.
type Cost struct {
	CPU     stats.Estimate // CPU time per operation, in nanoseconds
	Memory  stats.Estimate // sum of the servers' peak memory, in bytes
	Written stats.Estimate // bytes written to storage per operation
}

// Known reports whether any resource usage of all servers together was measured.
func (c Cost) Known() bool { return c.CPU.N > 0 || c.Memory.N > 0 || c.Written.N > 0 }

// Cost returns the servers' resource usage in a phase. It requires difference.Needs.Costs.
func (s *Series) Cost(phase string) Cost {
	rows := s.InPhase(phase)
	estimate := func(name string) stats.Estimate {
		m, _ := FindMetric(name)
		return m.Estimate(rows)
	}
	return Cost{CPU: estimate("cpu"), Memory: estimate("memory"), Written: estimate("written")}
}
