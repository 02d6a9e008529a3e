package executor

import (
	"os"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
)

// TestMain lets the test binary act as the helper process of an emulated network.
func TestMain(m *testing.M) {
	network.Main()
	os.Exit(m.Run())
}
