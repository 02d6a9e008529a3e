package published

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// MinWarmUp returns the warm-up that a run's driver asks for, which no archive records. It is zero for an
// existing cluster, for an imported run, and for a driver that is not bundled.
func MinWarmUp(r *record.Run, setup *driver.Setup) driver.WarmUp {
	if r.Origin != nil || setup.External || storename.Driver(r.Store) != "zookeeper" {
		return driver.WarmUp{}
	}
	return driver.WarmUp{Time: 15 * time.Second, Ops: 50_000}
}
