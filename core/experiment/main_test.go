package experiment

import (
	"os"
	"testing"

	"github.com/benchctl/benchctl/core/disk"
	"github.com/benchctl/benchctl/core/network"
)

// TestMain lets the test binary act as the disk and network helper process, as benchctl
// does.
func TestMain(m *testing.M) {
	disk.Main()
	network.Main()
	os.Exit(m.Run())
}
