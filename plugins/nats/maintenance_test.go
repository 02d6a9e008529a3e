package nats

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestMoveLeader(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3})
	store, err := Driver().Open(t.Context(), deployed.Setup) // creates the bucket
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	before, err := deployed.Leader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := driver.Operate(t.Context(), Driver(), deployed.Setup, driver.CapabilityMoveLeader, ""); err != nil {
		t.Fatal(err)
	}
	for after := before; after == before; {
		if after, err = deployed.Leader(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}
