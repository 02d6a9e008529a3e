package experiment

import (
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// NeedsCoordinator reports whether there are several load generators.
func NeedsCoordinator(hosts []string) bool {
	if len(hosts) != 1 {
		return len(hosts) > 1
	}
	number, arePods := strings.CutPrefix(hosts[0], "kube:")
	number, _, _ = strings.Cut(number, ":")
	pods, _ := strconv.Atoi(number) // an invalid name is rejected when its hosts are reached
	return arePods && pods > 1
}

// checkDivided rejects a run whose threads cannot be divided among the load generators.
func (s Spec) checkDivided(r PlannedRun) error {
	if !NeedsCoordinator(s.Hosts) {
		return nil
	}
	if why := r.Load.Undivided(); why != "" {
		return usererr.With(usererr.LocalLoad, usererr.Errorf(ErrHosts, "workload %s: %s", r.Workload, why))
	}
	return r.CheckGenerators(len(s.Hosts))
}

// CheckGenerators rejects a run that has fewer threads than load generators. The number of
// load generators, n, can exceed the number of host names in the plan, because several
// pods share one name.
func (r PlannedRun) CheckGenerators(n int) error {
	if r.Threads < n {
		return usererr.With(usererr.FewerHosts, usererr.Errorf(ErrHosts, "%s cannot be divided among %d load generators", format.Count(r.Threads, "thread"), n))
	}
	return nil
}
