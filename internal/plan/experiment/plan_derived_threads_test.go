package experiment_test

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload/target"
)

func TestCacheThreadsFollowTheTarget(t *testing.T) {
	for targets, want := range map[string]string{
		"p99<50ms":                      "",
		"p99<50ms watch:p99<1s max<5s":  "",
		"error-rate<1%":                 "",
		"p99<300ms":                     "300ms",
		"get:p99<10ms writes:p99<400ms": "400ms",
	} {
		spec := plantest.CacheSizing(t, "")
		spec.Require = strings.Fields(targets)
		run := plantest.PlanOf(t, spec).Runs[0]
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
				l, _, err := plantest.CacheSizing(t, "").Workloads[0].Definition.Bind(params)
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
