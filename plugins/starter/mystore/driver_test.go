package mystore

import (
	"os"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// TestMain lets the test binary run a node, if the driver has a subcommand for that.
func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	os.Exit(m.Run())
}

// TestConformance runs the conformance suite. To run a single case:
//
//	go test -run TestConformance/create
func TestConformance(t *testing.T) {
	drivertest.Run(t, Driver(), driver.Setup{})
}
