package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// changedEtcd returns six runs before and after a change, which multiplies the throughput by a factor.
func changedEtcd(factor float64, change func(*testRecord)) (all []testRecord) {
	for i := range 12 {
		for _, op := range []string{"put", "get"} {
			r := testRecord{Run: int64(i + 1), Experiment: int64(i/6 + 1), Repeat: i % 6, Store: "etcd", StoreVersion: "etcd 3.6.4", Nodes: 1, Threads: 10}
			r.Phase = "mix"
			r.Op = op
			r.Ops = 10_000
			r.Throughput = 1000 + 10*float64(i%6)
			r.P50 = 1e6
			r.P99 = 5e6
			if i >= 6 {
				r.Throughput *= factor
				change(&r)
			}
			all = append(all, r)
		}
	}
	return all
}

func TestBeforeAndAfter(t *testing.T) {
	option := func(r *testRecord) { r.Options = map[string]string{"flag.batch": "1"} }
	for name, c := range map[string]struct {
		records                 []testRecord
		title, subtitle, change string
	}{
		"an option": {changedEtcd(0.5, option), "etcd with flag.batch none is 2.00× as fast as etcd with flag.batch 1", "flag.batch went from its default to 1", "−50 % ("},
		"a downgrade, whose name sorts first": {
			changedEtcd(1.5, func(r *testRecord) { r.StoreVersion = "etcd 3.5.17" }),
			"etcd 3.5.17 is 1.50× as fast as etcd 3.6.4", "etcd went from 3.6.4 to 3.5.17", "+50 % (",
		},
		"only the p99": {
			changedEtcd(1, func(r *testRecord) {
				option(r)
				r.P99 *= 2
			}),
			"What changed for etcd with flag.batch 1?", "flag.batch", "0.0 % (",
		},
		"no effect": {changedEtcd(1, option), "What changed for etcd with flag.batch 1?", "flag.batch", "0.0 % ("},
		"an option that turns off the fsync": {
			changedEtcd(2, func(r *testRecord) {
				option(r)
				r.Durability = "memory"
			}),
			"What changed for etcd with flag.batch 1?", "durability went from fsync to memory", "+100 % (",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := mustMake(t, "answers", c.records, Options{})
			if f.Title != c.title || !strings.Contains(f.Subtitle, c.subtitle) {
				t.Errorf("the title is %q, and the subtitle %q", f.Title, f.Subtitle)
			}
			var metrics []string
			for _, p := range f.Panels {
				metrics = append(metrics, p.Set)
			}
			if !slices.Equal(metrics, []string{"throughput", "throughput", "p99", "p99"}) {
				t.Fatalf("the panels show %q", metrics)
			}
			bars := f.Panels[0].Marks[0].(chart.Bars)
			if !strings.HasPrefix(bars.LeadsTitle, c.change) || bars.Estimates[0][0].Value != 1025 {
				t.Errorf("the first panel has the change %q and the values %v", bars.LeadsTitle, bars.Estimates)
			}
		})
	}
}

func TestVariantsStateADifferenceThatSeparatesNoSeries(t *testing.T) {
	f := mustMake(t, "throughput", changedEtcd(2, func(r *testRecord) {
		r.Labels = map[string]string{"config": "after"}
		r.Durability = "memory"
	}), Options{})
	if !strings.Contains(f.Subtitle, "“after” has durability memory") {
		t.Errorf("the subtitle is %q", f.Subtitle)
	}
}

func TestFooterHasTheVersionOfTheWorkload(t *testing.T) {
	f := mustMake(t, "throughput", at("10"), Options{Brief: true})
	if !strings.Contains(strings.Join(f.Conditions, " "), "Workload: "+f.Provenance.Workload) {
		t.Errorf("the conditions %q lack %s", f.Conditions, f.Provenance.Workload)
	}
}

// upgradedEtcd returns a setup for each factor, with 1, 2, 3 and more threads.
func upgradedEtcd(factors ...float64) (all []testRecord) {
	for i, factor := range factors {
		for _, r := range changedEtcd(factor, func(r *testRecord) { r.StoreVersion = "etcd 3.7" }) {
			r.Run = 100*r.Run + int64(i)
			r.Threads = i + 1
			all = append(all, r)
		}
	}
	return all
}

func TestBeforeAndAfterInSeveralSetups(t *testing.T) {
	changes := map[float64]string{0.5: "−50 % (", 1: "0.0 % (", 1.5: "+50 % (", 2: "+100 % ("}
	for opening, factors := range map[string][]float64{
		"etcd 3.7 is 1.50× to 2.00×":                     {1.5, 2},
		"With 2 threads, etcd 3.6.4 is 2.00×":            {1, 0.5},
		"With 1 thread and 3 threads, etcd 3.7 is 1.50×": {1.5, 1, 1.5},
		"The lead depends on the number of threads":      slices.Repeat([]float64{0.5, 1.5, 2}, 3),
		"etcd 3.6.4 and etcd 3.7 are within 5 %":         {1, 1},
	} {
		t.Run(fmt.Sprint(factors), func(t *testing.T) {
			f := mustMake(t, "answers", upgradedEtcd(factors...), Options{})
			hasTail := f.Panels[len(f.Panels)-1].Set == "p99" // many setups leave no room for it
			if !strings.HasPrefix(f.Title, opening) || hasTail != (len(factors) < 9) || hasTail == strings.Contains(strings.Join(f.Missing, " "), "p99") {
				t.Fatalf("the chart %q has %d panels", f.Title, len(f.Panels))
			}
			leads := f.Panels[0].Marks[0].(chart.Bars).Leads
			for row, factor := range factors {
				if !strings.HasPrefix(leads[row], changes[factor]) {
					t.Errorf("row %d has the change %q, want %q", row, leads[row], changes[factor])
				}
			}
		})
	}
}

func TestBeforeAndAfterClaimsOnlyTheSetupThatItCompares(t *testing.T) {
	lacking := slices.DeleteFunc(upgradedEtcd(0.5, 1.5), func(r testRecord) bool { return r.Threads == 1 && r.Experiment == 2 })
	for i := range lacking {
		lacking[i].Experiment = 1
	}
	for name, f := range map[string]chart.Figure{
		"a slide":        mustMake(t, "answers", upgradedEtcd(0.5, 1.5), Options{Brief: true}),
		"a missing side": mustMake(t, "answers", lacking, Options{}),
	} {
		if !strings.HasPrefix(f.Title, "With 2 threads, ") && !strings.HasSuffix(f.Title, "?") {
			t.Errorf("%s has the title %q", name, f.Title)
		}
	}
}

func TestOnlyALabelDiffersOnlyOnDeployedServers(t *testing.T) {
	for name, place := range map[string]func(*testRecord){
		"deployed": func(*testRecord) {},
		"existing": func(r *testRecord) { r.Endpoints = []string{"127.0.0.1:1"} },
		"imported": func(r *testRecord) { r.Imported = true },
	} {
		records := changedEtcd(2, func(r *testRecord) { r.Labels = map[string]string{"build": "new"} })
		for i := range records {
			place(&records[i])
		}
		subtitle := mustMake(t, "answers", records, Options{}).Subtitle
		if strings.Contains(subtitle, "a label differs") != (name == "deployed") {
			t.Errorf("%s: the subtitle is %q", name, subtitle)
		}
	}
}
