package executor

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/workload/target"
	"github.com/benchctl/benchctl/workloads"
)

// cacheSpec returns a sizing of cache-directory@2 with parameters such as "writes=33 reads=0".
func cacheSpec(t *testing.T, params string) experiment.Spec {
	t.Helper()
	d, err := workloads.Find("cache-directory@2")
	if err != nil {
		t.Fatal(err)
	}
	spec := experiment.Defaults()
	spec.Stores = []string{"etcd"}
	spec.Sizing = []float64{1, 4}
	spec.Require = []string{"p99<50ms"}
	spec.Workloads = []experiment.Workload{{Definition: d, Params: map[string][]string{}}}
	for param := range strings.FieldsSeq(params) {
		name, value, _ := strings.Cut(param, "=")
		spec.Workloads[0].Params[name] = []string{value}
	}
	return spec
}

func cachePlan(t *testing.T, spec experiment.Spec) *experiment.Plan {
	t.Helper()
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestCacheThreadsFollowTheTarget(t *testing.T) {
	for targets, want := range map[string]string{
		"p99<50ms":                      "",
		"p99<50ms watch:p99<1s max<5s":  "",
		"error-rate<1%":                 "",
		"p99<300ms":                     "300ms",
		"get:p99<10ms writes:p99<400ms": "400ms",
	} {
		spec := cacheSpec(t, "")
		spec.Require = strings.Fields(targets)
		run := cachePlan(t, spec).Runs[0]
		again, _, err := run.Definition.Bind(run.Params)
		if err != nil || again.GroupThreads() != run.Threads || run.Params[target.LimitParam] != want {
			t.Errorf("%s: %d threads with %v: %v", targets, run.Threads, run.Params, err)
		}
		for _, g := range run.Load.Groups {
			tooFewForTheTarget := g.Name == "lookups" && want != "" && g.Threads < 1250
			tooFewForAnOutage := g.Name == "writes" && g.Threads < 300
			if tooFewForTheTarget || tooFewForAnOutage {
				t.Errorf("%s: group %s has %d threads", targets, g.Name, g.Threads)
			}
		}
	}
}

func TestCacheTakesRealRates(t *testing.T) {
	rates := []string{"0", "0.1", "33", "1234.5"}
	for _, writes := range rates {
		for _, reads := range rates {
			for _, membership := range []string{"on", "off"} {
				params := map[string]string{"writes": writes, "reads": reads, "membership": membership}
				l, _, err := cacheSpec(t, "").Workloads[0].Definition.Bind(params)
				if (err != nil) != (writes == "0" && reads == "0") {
					t.Errorf("%v: %v", params, err)
				}
				if err == nil {
					checkCacheLoad(t, l, params)
				}
			}
		}
	}
}

func checkCacheLoad(t *testing.T, l *load.Load, params map[string]string) {
	t.Helper()
	limit, _ := target.Parse("p99<50ms")
	scope, _ := limit.Resolve(target.ClientsOf(l, l.GroupThreads()))
	judged := map[string]float64{"writes": 0, "reads": 0}
	for _, c := range scope.Clients {
		if slices.Contains(c.Ops, "set") {
			judged["writes"] += c.Offered
		} else {
			judged["reads"] += c.Offered
		}
	}
	for name, rate := range judged {
		if want, _ := strconv.ParseFloat(params[name], 64); math.Abs(rate-want) > 1e-6 {
			t.Errorf("%v: %v %s are judged", params, rate, name)
		}
	}
	minimal := protocol.Description{Ops: []sample.Op{sample.OpCreate, sample.OpSet, sample.OpGet, sample.OpDelete}}
	if lacks := experiment.Lacking(l, minimal, driver.Guarantees{}); (lacks == nil) != (params["membership"] == "off") || l.Validate() != nil {
		t.Errorf("%v: a minimal plugin lacks %v; %v", params, lacks, l.Validate())
	}
}

func TestCacheFitsDefaultConnectionLimits(t *testing.T) {
	for name, c := range map[string]struct {
		limit        driver.ConnectionLimit
		capabilities []driver.Capability
	}{
		"zookeeper": {driver.ConnectionLimit{Max: 60}, []driver.Capability{driver.CapabilityShare}},
		"consul":    {driver.ConnectionLimit{Max: 200, PerLease: 1, PerWatch: 1}, nil},
	} {
		admit := func(params string, endpoints ...string) safety.Admission {
			spec := cacheSpec(t, params)
			spec.Setups[0].Endpoints = map[string][]string{"etcd": endpoints}
			spec.Setups[0].Nodes = []int{len(endpoints)}
			run := cachePlan(t, spec).Runs[0].WithSessionsOf(protocol.Description{LoadFeatures: load.Features, Capabilities: c.capabilities})
			run.Load.Phases = slices.DeleteFunc(run.Load.Phases, func(p load.Phase) bool { return p.Faulty })
			return safety.Admission{Run: run, Cluster: protocol.Inspection{Connections: &c.limit}}
		}
		if err := admit("", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3").CheckConnections(); err != nil {
			t.Errorf("%s, three servers: %v", name, err)
		}
		advice := admit("", "127.0.0.1:1").FittingParams()
		t.Logf("%s, one server: %s", name, advice)
		if err := admit(advice, "127.0.0.1:1").CheckConnections(); err != nil || advice == "" {
			t.Errorf("%s, one server with %q: %v", name, advice, err)
		}
	}
}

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
		spec := cacheSpec(t, "")
		spec.Setups[0].Disk = []time.Duration{2 * time.Millisecond}
		c.change(&spec)
		plan := cachePlan(t, spec)
		if scrapes := scrapesUnderLoad(plan, plan.Runs[0]); scrapes != c.scrapes || EmulatesDisksInMemory(plan) != c.inMemory {
			t.Errorf("%s: scrapes %v, in memory %v", name, scrapes, EmulatesDisksInMemory(plan))
		}
	}
	huge := cacheSpec(t, "writes=20000 size=1000000 duration=1h")
	huge.Setups[0].Disk = []time.Duration{2 * time.Millisecond}
	if dir := memoryDataDir(cachePlan(t, huge)); dir != "" {
		t.Errorf("terabytes of writes are kept in %s", dir)
	}
}
