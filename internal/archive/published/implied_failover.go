package published

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// NoFailover reports whether a run's store is known not to fail over by itself. Up to release 0.11.0, the driver
// for Redis could not declare that of the replicas that it deploys.
func NoFailover(r *record.Run, setup *driver.Setup, g *driver.Guarantees) bool {
	deployedReplicas := r.Origin == nil && !setup.External && r.Nodes > 1
	return g.NoFailover || deployedReplicas && storename.Driver(r.Store) == "redis"
}
