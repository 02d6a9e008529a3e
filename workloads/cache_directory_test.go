package workloads

import (
	"math"
	"strconv"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
)

// cacheDirectoryLoad returns the load for some parameters, and the index of its measured phase.
func cacheDirectoryLoad(t *testing.T, params map[string]string) (*load.Load, int) {
	t.Helper()
	d, err := Find("cache-directory@1")
	if err != nil {
		t.Fatal(err)
	}
	l, _, err := d.Bind(params)
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Validate(); err != nil {
		t.Fatal(err)
	}
	return l, len(l.Phases) - 1
}

func TestCacheDirectoryOffersTheGivenRates(t *testing.T) {
	for _, rate := range []int{1, 7, 99, 100, 101, 333, 1000, 5000, 10001, 20000} {
		text := strconv.Itoa(rate)
		l, measured := cacheDirectoryLoad(t, map[string]string{"writes": text, "reads": text})
		var writes, reads float64
		for _, g := range l.Groups {
			own, _ := l.Phases[measured].Of(g.Name)
			for _, share := range own.Mix {
				if share.Op.Writes() {
					writes += own.Rate * share.Weight
				} else {
					reads += own.Rate * share.Weight
				}
			}
			if 4*own.Rate > 67*float64(g.Threads) {
				t.Errorf("rate %d: group %s has %v requests/s on %d threads", rate, g.Name, own.Rate, g.Threads)
			}
		}
		if math.Abs(writes-float64(rate)) > 1e-6 || math.Abs(reads-float64(rate)) > 1e-6 {
			t.Errorf("rate %d: %v writes/s and %v reads/s", rate, writes, reads)
		}
	}
}

func TestCacheDirectoryFitsZooKeepersConnectionLimit(t *testing.T) {
	l, _ := cacheDirectoryLoad(t, map[string]string{"in-flight": "8"})
	limit := driver.ConnectionLimit{Max: 60, PerAddress: true}
	needed := quota.Connections(limit, l, l.GroupThreads(), 3, 1)
	if usable := quota.UsableConnections(limit); needed > usable {
		t.Errorf("%d connections to each of three servers, and %d are usable", needed, usable)
	}
}

// generateOps counts the operations that a phase would execute, by group and operation.
func generateOps(l *load.Load, index int, seed uint64) map[string]map[sample.Op]int {
	counts := map[string]map[sample.Op]int{}
	threads := l.GroupThreads()
	for _, m := range l.Members(threads) {
		own, takesPart := l.Phases[index].Of(m.Name)
		if !takesPart {
			continue
		}
		counts[m.Name] = map[sample.Op]int{}
		for i := range m.Threads {
			generator := load.NewGenerator(l, seed, m.First+i, threads, "/test")
			generator.StartPhase(index)
			arrivals := load.NewArrivals(own, seed, index, i, m.Threads)
			for _, due := arrivals.Next(); due; _, due = arrivals.Next() {
				op, _ := generator.Next()
				counts[m.Name][op]++
			}
		}
	}
	return counts
}

// A p99 needs 100 samples, and a target is not judged if one operation has fewer.
func TestCacheDirectoryHasNoRareOperation(t *testing.T) {
	for _, duration := range []string{"5s", "10s"} {
		l, measured := cacheDirectoryLoad(t, map[string]string{"duration": duration})
		for seed := range uint64(5) {
			for group, ops := range generateOps(l, measured, seed) {
				for op, n := range ops {
					if n < 100 {
						t.Errorf("%s, seed %d: %s/%s has %d samples", duration, seed, group, op, n)
					}
				}
			}
		}
	}
}

func TestCacheDirectoryKeepsItsSize(t *testing.T) {
	l, measured := cacheDirectoryLoad(t, map[string]string{"duration": "10m", "reads": "1"})
	ops := generateOps(l, measured, 1)["writes"]
	if added := ops[sample.OpCreate] - ops[sample.OpDelete]; added > l.Keys.Count/10 {
		t.Errorf("%d entries were added to %d", added, l.Keys.Count)
	}
	const third = 600 * 100 / 3
	for _, op := range []sample.Op{sample.OpCreate, sample.OpSet, sample.OpDelete} {
		if math.Abs(float64(ops[op])/third-1) > 0.03 {
			t.Errorf("%s: %d operations, want about %d", op, ops[op], third)
		}
	}
}
