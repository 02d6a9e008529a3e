package safety

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// SizeWarnings returns the caveats about the members of the cluster.
func (a Admission) SizeWarnings() (warnings []record.Warning) {
	endpoints := len(a.Run.Endpoints)
	size := len(a.Cluster.Members)
	switch {
	case a.Cluster.Voters() == 0:
		warnings = append(warnings, warning.ClusterSizeUnknown.New(warning.Count("endpoints", endpoints, "endpoint"), warning.Detail(a.Cluster.MembersError)))
	case size > endpoints:
		warnings = append(warnings, warning.MembersWithoutEndpoint.New(
			warning.Count("members", size, "member"),
			warning.Count("endpoints", endpoints, "endpoint"),
		))
	}
	return warnings
}

// HealthWarnings returns the caveat of a cluster that is not known to be healthy.
func (a Admission) HealthWarnings() []record.Warning {
	for _, hazard := range a.Hazards {
		if hazard.Kind == driver.HazardDegradedCluster {
			return []record.Warning{warning.ClusterDegraded.New(warning.Detail(hazard.Reason))}
		}
	}
	if !a.Cluster.HealthChecked {
		return []record.Warning{warning.ClusterHealthUnknown.New()}
	}
	return nil
}

func (a Admission) members() string {
	endpoints := format.Count(len(a.Run.Endpoints), "endpoint")
	if a.Cluster.Voters() == 0 {
		return fmt.Sprintf("unknown (%s); %s", cmp.Or(a.Cluster.MembersError, "none was reported"), endpoints)
	}
	text := fmt.Sprint(a.Cluster.Voters())
	if others := len(a.Cluster.Members) - a.Cluster.Voters(); others > 0 {
		text += fmt.Sprintf(" and %d non-voting", others)
	}
	return text + ", reached through " + endpoints
}
