package raftembed

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	t.Run("embedded, one node", func(t *testing.T) {
		t.Parallel()
		drivertest.Run(t, Driver(), driver.Setup{Options: steady(1, embedded)})
	})
	t.Run("embedded, three nodes, sequential reads", func(t *testing.T) {
		t.Parallel()
		testenv.Slow(t)
		setup := driver.Setup{Nodes: 3, Reads: driver.Sequential, Options: steady(3, embedded)}
		drivertest.Run(t, Driver(), setup, drivertest.EveryRead...)
	})
	t.Run("processes, three nodes", func(t *testing.T) {
		t.Parallel()
		testenv.Slow(t)
		setup := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: steady(3, processes)}).Setup
		drivertest.Run(t, Driver(), setup)
		t.Run("sequential reads", func(t *testing.T) {
			setup.Reads = driver.Sequential
			drivertest.Run(t, Driver(), setup, drivertest.EveryRead...)
		})
	})
}
