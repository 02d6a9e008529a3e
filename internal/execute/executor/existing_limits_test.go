package executor

import (
	"context"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestNamesOfOneClusterSpendOneBudget(t *testing.T) {
	for name, c := range map[string]struct {
		ids       []string
		endpoints []string // of b; those of a are localhost:1 and localhost:2
		spent     []int64
	}{
		"the same identity":      {[]string{"x/1"}, []string{"localhost:3", "localhost:4"}, []int64{0, 100, 200, 300}},
		"a common endpoint":      {nil, []string{"localhost:3", "127.0.0.1:2"}, []int64{0, 100, 200, 300}},
		"two different clusters": {nil, []string{"localhost:3", "localhost:4"}, []int64{0, 0, 100, 100}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			var spent []int64
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				spent = append(spent, r.Storage.Spent)
				sink.(protocol.StorageSink).StorageUsed(protocol.StorageUse{Bytes: 100})
				return steady(ctx, r, sink)
			}
			w.Launcher = storageLauncher{w, protocol.Inspection{ClusterIDs: c.ids, WriteCost: driver.WriteCost{Copies: 1, History: true}}}
			_, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) {
				s.Stores = []string{"a", "b"}
				s.Repeat = 2
				s.Setups[0].Nodes = []int{2}
				s.Setups[0].Endpoints = map[string][]string{"a": {"localhost:1", "localhost:2"}, "b": c.endpoints}
			}))
			if err != nil || !slices.Equal(spent, c.spent) {
				t.Errorf("spent %v, want %v; error %v", spent, c.spent, err)
			}
		})
	}
}
