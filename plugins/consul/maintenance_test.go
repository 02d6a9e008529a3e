package consul

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestSnapshotUsesGivenEndpoint(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	createKey(t, deployed.Setup) // a server that has applied no entry cannot take a snapshot
	snapshot := func(endpoint string) error {
		return driver.Operate(t.Context(), Driver(), deployed.Setup, driver.CapabilitySnapshot, endpoint)
	}
	if err := snapshot(deployed.Endpoints()[0]); err != nil {
		t.Error(err)
	}
	if err := snapshot("127.0.0.1:1"); driver.Classify(err) != driver.Unavailable {
		t.Errorf("snapshot from an unreachable endpoint: %v", err)
	}
}

func createKey(t *testing.T, setup driver.Setup) {
	t.Helper()
	opened, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	session, err := opened.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	if err := session.Create(t.Context(), []byte("/k"), nil); err != nil {
		t.Fatal(err)
	}
}
