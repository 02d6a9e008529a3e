package raftembed

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestConformance(t *testing.T) {
	testenv.WithoutRace(t)
	for name, setup := range map[string]driver.Setup{
		"embedded, one node":                      {},
		"embedded, three nodes, sequential reads": {Nodes: 3, Reads: driver.Sequential},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if setup.Nodes > 1 {
				testenv.Slow(t)
			}
			setup.Options = steady(setup.Nodes, embedded)
			drivertest.Run(t, Driver(), setup)
		})
	}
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
