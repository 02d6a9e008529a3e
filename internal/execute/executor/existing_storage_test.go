package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// storageLauncher launches fake plugins whose inspection finds the given cluster.
type storageLauncher struct {
	*world
	found protocol.Inspection
}

func (l storageLauncher) Launch(ctx context.Context, store string, env map[string]string) (Plugin, error) {
	p, err := l.world.Launch(ctx, store, env)
	p.Setups = storagePreparer{p.Setups, l.found}
	return p, err
}

type storagePreparer struct {
	Preparer
	found protocol.Inspection
}

func (p storagePreparer) Inspect(context.Context, driver.Setup, bool) (protocol.Inspection, error) {
	p.found.HealthChecked = true
	return p.found, nil
}

// onStorage executes three runs on an existing cluster.
func onStorage(t *testing.T, w *world, found protocol.Inspection, limit int64) Outcome {
	t.Helper()
	found.Members = []driver.Member{{Name: "only"}}
	w.Launcher = storageLauncher{w, found}
	outcome, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) {
		s.Repeat, s.StorageLimit = 3, limit
		s.Setups[0].Nodes, s.Setups[0].Endpoints = []int{1}, map[string][]string{"a": {"far:1"}}
	}))
	if err != nil && !errors.Is(err, safety.ErrGuard) {
		t.Fatal(err)
	}
	return outcome
}

func suggestsLimit(err error) bool {
	return slices.ContainsFunc(usererr.HintOf(err), func(h usererr.Hint) bool { return h.Remedy == usererr.GiveStorageLimit })
}

func TestStoragePolicyIsStated(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		space *driver.Space
		limit int64
		size  string // the last one that is stated
		warns bool
		sent  int64 // the limit that the plugin gets
	}{
		"known":                  {space: &driver.Space{Used: mib, Limit: 100 * mib}, size: "90.0 MiB"},
		"lower given limit":      {space: &driver.Space{Used: mib, Limit: 100 * mib}, limit: 50 * mib, size: "45.0 MiB", sent: 50 * mib},
		"higher given limit":     {space: &driver.Space{Used: mib, Limit: 100 * mib}, limit: 500 * mib, size: "90.0 MiB"},
		"unknown limit":          {space: &driver.Space{Used: mib}, size: "16.0 MiB", warns: true, sent: 16 * mib},
		"unnamed limit":          {space: &driver.Space{Used: mib}, limit: 50 * mib, size: "16.0 MiB", warns: true, sent: 16 * mib},
		"no limit":               {space: &driver.Space{Unlimited: true}, size: "256 MiB", warns: true, sent: 256 * mib},
		"unknown usage":          {size: "16.0 MiB", warns: true, sent: 16 * mib},
		"limit of unknown usage": {limit: 10 * mib, size: "10.0 MiB", warns: true, sent: 10 * mib},
	} {
		t.Run(name, func(t *testing.T) {
			found := protocol.Inspection{Space: c.space, WriteCost: driver.WriteCost{Copies: 1}}
			a := safety.Admission{Run: plantest.Plan(t, plantest.Repeated(1)).Runs[0], Cluster: found, Terms: design.Terms{StorageLimit: c.limit}}
			if stated := safety.ReviewOf([]safety.Admission{a}).Storage; !strings.Contains(stated, c.size) {
				t.Errorf("the review lacks %s: %s", c.size, stated)
			}
			w := newWorld(t)
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				if told := strings.Count(w.asked("show what is left"), "show"); (told == 1) != c.warns {
					t.Errorf("%d announcements before the load", told)
				}
				if r.Storage.Limit != c.sent || (r.Storage.Space == nil) != c.warns {
					t.Errorf("terms: %+v", r.Storage)
				}
				return steady(ctx, r, sink)
			}
			onStorage(t, w, found, c.limit)
			for _, run := range w.runs {
				if slices.ContainsFunc(run.WarningDetails, func(w record.Warning) bool { return w.Code == "storage-budget" }) != c.warns {
					t.Errorf("warnings: %v", run.Warnings)
				}
			}
		})
	}
}

func TestBudgetSpansTheExperiment(t *testing.T) {
	failed := errors.New("failed")
	for name, c := range map[string]struct {
		history bool
		use     *protocol.StorageUse
		err     error
		spent   []int64
		hinted  bool
	}{
		"history":         {history: true, use: &protocol.StorageUse{Bytes: 100}, spent: []int64{0, 100, 200}},
		"no history":      {use: &protocol.StorageUse{Bytes: 100}, spent: []int64{0, 0, 0}},
		"at the budget":   {history: true, use: &protocol.StorageUse{Bytes: 3 << 20, AtBudget: true}, err: failed, spent: []int64{0}, hinted: true},
		"another failure": {history: true, use: &protocol.StorageUse{Bytes: 100}, err: failed, spent: []int64{0, 100, 200}},
		"the plugin died": {history: true, err: failed, spent: []int64{0, 16 << 20, 16 << 20}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			var spent []int64
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				if spent = append(spent, r.Storage.Spent); c.use != nil {
					sink.(protocol.StorageSink).StorageUsed(*c.use)
				}
				return errors.Join(steady(ctx, r, sink), c.err)
			}
			outcome := onStorage(t, w, protocol.Inspection{WriteCost: driver.WriteCost{Copies: 1, History: c.history}}, 0)
			if !slices.Equal(spent, c.spent) || suggestsLimit(outcome.Failure) != c.hinted {
				t.Errorf("spent %v, want %v; failure %v with hints %v", spent, c.spent, outcome.Failure, usererr.HintOf(outcome.Failure))
			}
		})
	}
}
