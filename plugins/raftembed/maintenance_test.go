package raftembed

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestReplaceMember(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	drivertest.ReplacesMembers(t, Driver(), driver.Setup{Options: steady(3, processes)})
}

// The test verifies each operation by the leader that the nodes report, and by the
// snapshot file.
func TestMaintenanceOperations(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, placement := range []string{embedded, processes} {
		t.Run(placement, func(t *testing.T) {
			t.Parallel()
			d := Driver()
			deployed := drivertest.Deploy(t, d, driver.Setup{Nodes: 3, Options: steady(3, placement)})
			before, err := deployed.Leader(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if err := driver.Operate(t.Context(), d, deployed.Setup, driver.CapabilityMoveLeader, ""); err != nil {
				t.Fatal(err)
			}
			for after := before; after == before; {
				if after, err = deployed.Leader(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			snapshots := func() int {
				n := 0
				_ = filepath.WalkDir(filepath.Dir(t.TempDir()), func(path string, _ os.DirEntry, _ error) error {
					if filepath.Base(path) == "state.bin" {
						n++
					}
					return nil
				})
				return n
			}
			store, err := d.Open(t.Context(), deployed.Setup)
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			s, err := store.Session(t.Context(), 0)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if err := s.Create(t.Context(), []byte("/a"), nil); err != nil {
				t.Fatal(err)
			}
			for snapshots() == 0 { // a node that has not applied the write yet has nothing to snapshot
				if err := driver.Operate(t.Context(), d, deployed.Setup, driver.CapabilitySnapshot, deployed.Endpoints()[0]); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}
