package host

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/machine"
)

// processCacheTTL is how long cached process information stays valid. The cache must expire
// because process IDs are reused.
const processCacheTTL = 5 * time.Second

func (l *local) Usage(_ context.Context, processes []int, groups []string) (Usage, error) {
	l.usage.Lock()
	defer l.usage.Unlock()
	if l.usage.of == nil || time.Since(l.usage.looked) > processCacheTTL {
		l.usage.of = machine.NewProcesses()
	}
	u := Usage{Processes: l.usage.of.Usage(processes...), Groups: map[string]machine.Usage{}}
	l.usage.looked = time.Now()
	for _, group := range groups {
		if used, ok := machine.GroupUsage(group); ok {
			u.Groups[group] = used
		}
	}
	return u, nil
}

func (l *local) Activity(_ context.Context, groups []string) (machine.Activity, error) {
	return machine.Look(groups...), nil
}
