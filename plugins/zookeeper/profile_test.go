package zookeeper

import (
	"bytes"
	"runtime"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
)

func TestFlightRecordings(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("starts a JVM on Linux")
	}
	t.Parallel()
	drivertest.Needs(t, Driver())
	setup := driver.Setup{Profile: []driver.ProfileKind{driver.ProfileCPU}}
	d, err := conformance.Deploy(t.Context(), t.TempDir(), Driver(), setup, nil, func(conformance.NodeEvent) {}, false)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Cluster.Close(false)
	end := make(chan struct{})
	close(end)
	for phase := range 2 {
		c, err := d.Profile(t.Context(), "node-1", driver.ProfileCPU, end)
		if err != nil || len(c.Parts) != 1 || !bytes.HasPrefix(c.Parts[0], []byte("FLR\x00")) {
			t.Fatalf("phase %d has %d parts and no flight recording: %v", phase, len(c.Parts), err)
		}
	}
}
