package experiment

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// sizeWarnings returns the caveats about the members of the cluster.
func (a Admission) sizeWarnings() (warnings []record.Warning) {
	endpoints := len(a.Run.Endpoints)
	size := len(a.cluster.Members)
	switch {
	case a.cluster.Voters() == 0:
		warnings = append(warnings, warning.ClusterSizeUnknown.New(warning.Count("endpoints", endpoints, "endpoint"), warning.Detail(a.cluster.MembersError)))
	case size > endpoints:
		warnings = append(warnings, warning.MembersWithoutEndpoint.New(
			warning.Count("members", size, "member"),
			warning.Count("endpoints", endpoints, "endpoint"),
		))
	}
	return warnings
}

// healthWarnings returns the caveat of a cluster that is not known to be healthy.
func (a Admission) healthWarnings() []record.Warning {
	for _, hazard := range a.hazards {
		if hazard.Kind == driver.HazardDegradedCluster {
			return []record.Warning{warning.ClusterDegraded.New(warning.Detail(hazard.Reason))}
		}
	}
	if !a.cluster.HealthChecked {
		return []record.Warning{warning.ClusterHealthUnknown.New()}
	}
	return nil
}

func (a Admission) members() string {
	endpoints := count(len(a.Run.Endpoints), "endpoint")
	if a.cluster.Voters() == 0 {
		return fmt.Sprintf("unknown (%s); %s", cmp.Or(a.cluster.MembersError, "none was reported"), endpoints)
	}
	text := fmt.Sprint(a.cluster.Voters())
	if others := len(a.cluster.Members) - a.cluster.Voters(); others > 0 {
		text += fmt.Sprintf(" and %d non-voting", others)
	}
	return text + ", reached through " + endpoints
}
