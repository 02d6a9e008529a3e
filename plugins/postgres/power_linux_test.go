package postgres

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestPowerLoss(t *testing.T) {
	drivertest.Needs(t, Driver())
	drivertest.SurvivesEarlyPowerLoss(t, Driver(), driver.Setup{Nodes: 3})
}

func TestPowerLossWithAsynchronousCommit(t *testing.T) {
	drivertest.Needs(t, Driver())
	drivertest.LosesWithPower(t, Driver(), driver.Setup{Options: configOptions("synchronous_commit=off", "wal_writer_delay=10s")})
}
