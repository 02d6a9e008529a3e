package executor

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestCacheSizingAvoidsScrapesAndTheRealDisk(t *testing.T) {
	for name, c := range map[string]struct {
		change            func(*experiment.Spec)
		scrapes, inMemory bool
	}{
		"default":          {func(*experiment.Spec) {}, false, true},
		"no sizing":        {func(s *experiment.Spec) { s.Sizing = nil }, true, false},
		"asked to scrape":  {func(s *experiment.Spec) { s.ScrapeUnderLoad = true }, true, true},
		"gauge target":     {func(s *experiment.Spec) { s.Require = []string{"heap_bytes.peak<1GiB"} }, true, true},
		"histogram target": {func(s *experiment.Spec) { s.Require = []string{"wal_fsync.p99<10ms"} }, false, true},
		"own directory":    {func(s *experiment.Spec) { s.DataDir = "/data" }, false, false},
		"kept data":        {func(s *experiment.Spec) { s.KeepData = true }, false, false},
		"real disk":        {func(s *experiment.Spec) { s.Setups[0].Disk = nil }, false, false},
	} {
		spec := plantest.CacheSizing(t, "")
		spec.Setups[0].Disk = []time.Duration{2 * time.Millisecond}
		c.change(&spec)
		plan := plantest.PlanOf(t, spec)
		if scrapes := scrapesUnderLoad(plan, plan.Runs[0]); scrapes != c.scrapes || EmulatesDisksInMemory(plan) != c.inMemory {
			t.Errorf("%s: scrapes %v, in memory %v", name, scrapes, EmulatesDisksInMemory(plan))
		}
	}
	huge := plantest.CacheSizing(t, "writes=20000 size=1000000 duration=1h")
	huge.Setups[0].Disk = []time.Duration{2 * time.Millisecond}
	if dir := memoryDataDir(plantest.PlanOf(t, huge)); dir != "" {
		t.Errorf("terabytes of writes are kept in %s", dir)
	}
}
