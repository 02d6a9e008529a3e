package kine

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestPowerLoss(t *testing.T) {
	drivertest.Needs(t, Driver())
	drivertest.SurvivesPowerLoss(t, Driver(), driver.Setup{})
}

func TestPowerLossWithoutSync(t *testing.T) {
	drivertest.Needs(t, Driver())
	drivertest.LosesWithPower(t, Driver(), driver.Setup{Options: map[string]string{optionSync: "false"}})
}
