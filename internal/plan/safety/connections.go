package safety

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// connections returns the cluster's connection limit, and what the run's round needs of it.
func (a Admission) connections() (limit driver.ConnectionLimit, need int) {
	limit = quota.ConnectionLimit(a.Cluster.Connections, a.Terms.ConnectionLimit)
	if a.OneConnection {
		limit.PerWatch = 0
	}
	hosts := len(slices.Compact(slices.Sorted(slices.Values(a.Terms.Hosts))))
	return limit, a.Sides() * quota.Connections(limit, a.Run.Load, a.Run.Threads, a.Run.UsedEndpoints(), hosts)
}

func describeConnectionLimit(limit driver.ConnectionLimit) string {
	setting := limit.Setting
	if limit.Assumed {
		setting = "the default of " + setting + ", which the servers do not publish"
	}
	text := fmt.Sprintf("at most %s of %s (%s)", format.Integer(quota.UsableConnections(limit)), format.Integer(limit.Max), setting)
	if limit.InUse > 0 {
		return text + ", of which " + format.Integer(limit.InUse) + " are in use"
	}
	return text + ", of which an unknown number are in use"
}

func (a Admission) checkConnections() error {
	limit, need := a.connections()
	if limit.Max <= 0 || need <= quota.UsableConnections(limit) {
		return nil
	}
	var err error = &experiment.Refused{Reason: fmt.Sprintf("workload %s needs %s to one server of %s, "+
		"but to leave room for other clients benchctl takes %s: use fewer threads, watchers or clients",
		a.Run.Workload, format.Count(need, "connection"), a.where(), describeConnectionLimit(limit))}
	if params := a.fittingParams(); params != "" {
		err = usererr.WithValue(usererr.FewerConnections, params, err)
	}
	if limit.Assumed {
		return usererr.With(usererr.GiveConnectionLimit, err)
	}
	return err
}

// reviewConnections describes the connections of the runs on one cluster, if it limits them.
func reviewConnections(admitted []Admission) string {
	limit, maxNeed := admitted[0].connections()
	if limit.Max <= 0 {
		return ""
	}
	for _, a := range admitted {
		_, need := a.connections()
		maxNeed = max(maxNeed, need)
	}
	return fmt.Sprintf("up to %s to one server; benchctl takes %s", format.Integer(maxNeed), describeConnectionLimit(limit))
}
