package plot

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// gridded returns a sweep of two parameters. Compared with etcd, ZooKeeper is equal at reads=10,
// noisy at reads=50 and twice as fast at reads=90, where it lacks the larger size.
func gridded() []testRecord {
	var all []testRecord
	run := int64(0)
	for _, store := range []string{"etcd", "zookeeper"} {
		for i, reads := range []string{"10", "50", "90"} {
			for j, size := range []string{"256", "4096"} {
				for repeat := range 10 {
					run++
					throughput := 1000 * float64(i+1) / float64(j+1) * (1 + 0.001*float64(repeat))
					if store == "zookeeper" {
						if i == 2 && j == 1 {
							continue
						}
						throughput *= []float64{1 + 0.002*float64(repeat%2*2-1), 1 + 0.3*float64(repeat%2*2-1), 2}[i]
					}
					for o, op := range []string{"get", "set"} {
						all = append(all, testRecord{
							Run: run, Experiment: 1, Repeat: repeat, Started: time.Date(2026, 1, 2, 0, repeat, 0, 0, time.UTC), Store: store, Nodes: 3, Threads: 10,
							Workload: "read-write", Params: map[string]string{"reads": reads, "size": size}, Phase: "mix", Op: op, Ops: 1000, Throughput: throughput * (0.25 + 0.5*float64(o)),
							P50: time.Millisecond, P99: time.Duration(1e10 / throughput), Reads: "linearizable", Durability: "fsync", Connections: 1,
						})
					}
				}
			}
		}
	}
	return all
}

func TestGridShowsSidesAndTheirRatio(t *testing.T) {
	f := mustMake(t, "grid", gridded(), Options{})
	if len(f.Panels) != 3 || f.Panels[2].Title != "lead of ZooKeeper over etcd" {
		t.Fatalf("panels: %+v", f.Panels)
	}
	etcd, zookeeper, ratio := f.Panels[0].Marks[0].(chart.Grid), f.Panels[1].Marks[0].(chart.Grid), f.Panels[2].Marks[0].(chart.Grid)
	if etcd.Low != zookeeper.Low || etcd.High != zookeeper.High || etcd.High != zookeeper.Values[2][0] {
		t.Errorf("the scales differ: %+v, %+v", etcd, zookeeper)
	}
	if got := etcd.Values[1][1]; math.Abs(got-1004.5) > 0.01 {
		t.Errorf("total throughput at reads=50, size=4096: %v", got)
	}
	if !math.IsNaN(zookeeper.Values[2][1]) || !math.IsNaN(ratio.Values[2][1]) {
		t.Errorf("a cell that did not run has a value: %v, %v", zookeeper.Values, ratio.Values)
	}
	if l := ratio.Labels; !strings.HasPrefix(l[0][0], "≈") || !strings.HasPrefix(l[1][0], "(reversed 1.0") || l[2][0] != "2.00×" {
		t.Errorf("labels: %q", l)
	}
	turned := mustMake(t, "grid", gridded(), Options{Over: "size,reads", Versus: "zookeeper", Metric: "p99"})
	last := turned.Panels[len(turned.Panels)-1]
	if got := last.Marks[0].(chart.Grid).Labels[0][2]; len(turned.Panels) != 6 || !strings.HasSuffix(last.Title, "lead of ZooKeeper over etcd") || !slices.Equal(last.Rows, []string{"reads 10", "reads 50", "reads 90"}) || got != "2.00×" {
		t.Errorf("%d panels, the last %+v", len(turned.Panels), last)
	}
}

func TestGridRejectsBadRequests(t *testing.T) {
	three := gridded()
	for i := range three {
		three[i].Threads += three[i].Repeat % 2
	}
	etcd := only(gridded(), func(r testRecord) bool { return r.Store == "etcd" })
	for want, c := range map[string]struct {
		records []testRecord
		options Options
	}{
		"only reads varies":               {only(gridded(), func(r testRecord) bool { return r.Params["size"] == "256" }), Options{}},
		"differ in reads, size, threads":  {three, Options{}},
		"over reads: want two different":  {etcd, Options{Over: "reads"}},
		"size,size: want two different":   {etcd, Options{Over: "size,size"}},
		"colour: the selected runs have":  {etcd, Options{Over: "reads,colour"}},
		"threads: it is 10 in all":        {etcd, Options{Over: "reads,threads"}},
		"one metric, but 2 are requested": {etcd, Options{Metric: "p50,p99"}},
		"no fault was injected":           {etcd, Options{Metric: "outage"}},
		"differ only along":               {etcd, Options{Versus: "etcd"}},
		"no complete run has store redis": {gridded(), Options{Versus: "redis"}},
	} {
		if _, err := made(t, "grid", c.records, c.options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
