package safety

import (
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// ParseStorageLimit parses a size such as 2GiB for [design.Terms.StorageLimit] or [design.Terms.FreeSpace].
func ParseStorageLimit(text string) (int64, error) {
	size, err := target.ParseSize(text)
	if err == nil && (size < 1 || size > 1<<60) {
		return 0, fmt.Errorf("invalid limit %.40q: want a size from 1B to %dGiB", text, 1<<30)
	}
	return int64(size), err
}

// storage describes the cluster's storage, and the point at which the experiment stops.
func (a Admission) storage() string {
	space := a.Cluster.Space
	policy := a.Policy()
	switch {
	case policy.Budget > 0:
		return a.Budget(policy)
	case policy.Full(space):
		return policy.Usage(*space) + "; no run starts, because the cluster is nearly full"
	}
	return policy.Usage(*space) + "; a run stops before " + format.Size(int64(quota.StopAt*float64(policy.Limit)))
}

// Budget says why a budget applies, and what it covers.
func (a Admission) Budget(policy quota.Policy) string {
	var why, detail string
	switch space := a.Cluster.Space; {
	case policy.Free == 1: // the least that a policy can hold
		why = "by the sizes that you gave, " + a.Resource().Title + " is nearly full"
	case policy.Free > 0:
		why = "by the sizes that you gave, " + format.Size(policy.Free) + " is free for data"
	case policy.Given:
		why = "you gave a limit"
	case policy.MemoryUnknown:
		why = "benchctl cannot see whether the servers have enough memory for " + a.Resource().Title
	case space == nil:
		why = "benchctl cannot see how full " + a.Resource().Title + " is"
		detail = a.Cluster.SpaceError
	case space.Unlimited:
		why = "the store has no limit of its own, and benchctl cannot see how full " + a.Resource().Title + " is"
	default:
		why = "benchctl cannot see the size of " + a.Resource().Title
		detail = protocol.Line(space.Unknown)
	}
	if detail != "" {
		why += " (" + detail + ")"
	}
	who := "each run"
	if a.Cluster.WriteCost.History {
		who = "the whole experiment"
	} else if a.Sides() > 1 {
		who = "each round of " + format.Count(a.Sides(), "run")
	}
	text := fmt.Sprintf("%s, so %s keeps to a budget of %s", why, who, format.Size(policy.Budget))
	switch {
	case policy.Given:
	case len(a.Terms.NamedLimits) > 0:
		text += ", because the sizes that you gave are incomplete or belong to another limit"
	case a.Terms.FreeSpace > 0 || a.Terms.StorageLimit > 0:
		text += ", which only a size with the name of its resource can raise"
	}
	return text
}

// Spending holds how much of its budget an experiment has spent on each existing cluster.
type Spending struct {
	mu    sync.Mutex
	bytes map[string]int64
}

// Add adds to the amount spent on a run's cluster, and returns the total under all its names.
func (s *Spending) Add(a Admission, bytes int64) (total int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bytes == nil {
		s.bytes = map[string]int64{}
	}
	s.bytes[a.Run.Where()] += bytes
	for _, name := range a.ClusterNames() {
		total += s.bytes[name]
	}
	return total
}
