package redis

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// The test verifies each operation by the file that the server writes.
func TestMaintenanceOperations(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	for _, c := range []struct {
		what driver.Capability
		file string
	}{{driver.CapabilitySnapshot, "dump.rdb"}, {driver.CapabilityDefragment, "appendonly.aof.2.base"}} {
		written := func() (found bool) {
			_ = filepath.WalkDir(filepath.Dir(t.TempDir()), func(path string, _ os.DirEntry, _ error) error {
				found = found || strings.HasPrefix(filepath.Base(path), c.file)
				return nil
			})
			return found
		}
		if written() {
			t.Errorf("%s already exists before %s", c.file, c.what)
		}
		if err := driver.Operate(t.Context(), Driver(), deployed.Setup, c.what, deployed.Endpoints()[0]); err != nil {
			t.Fatal(err)
		}
		if !written() {
			t.Errorf("%s wrote no %s", c.what, c.file)
		}
	}
}
