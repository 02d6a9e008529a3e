package summary_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func countHardware(s *summary.Summary) int {
	_, setups := s.OverHardware()
	return len(setups)
}

func TestWhetherTheWinnerDependsOnTheHardware(t *testing.T) {
	for want, stores := range map[string][]comparisontest.WaitingStore{
		"The lead depends on the hardware":                                 {{Base: 0.3, Syncs: 5}, {Base: 0.9, Syncs: 1}, {Base: 2, Syncs: 3}},
		"s0 leads in every setup":                                          {{Base: 0.3, Syncs: 1}, {Base: 0.9, Syncs: 2}},
		"s1 leads with emulated 3 ms fsyncs":                               {{Base: 1, Syncs: 3}, {Base: 3, Syncs: 1}},
		"s1 leads with emulated 1 ms fsyncs and with emulated 3 ms fsyncs": {{Base: 1, Syncs: 3}, {Base: 1, Syncs: 1}},
	} {
		records := comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.003, []int{1}, stores...)
		s := summarizeMatrix(t, records)
		if !slices.Contains(s.Sentences, want+".") || strings.Contains(s.Headline, "depends on the hardware") != (stores[1].Base == 3 || len(stores) == 3) {
			t.Errorf("got %q, want %q", s.Headline, want)
		}
		for _, sentence := range s.Sentences[1:] { // the second has the conditions of the first
			if strings.Contains(sentence, "×") && !strings.Contains(sentence, "this disk") && !strings.Contains(sentence, "emulated") {
				t.Errorf("%q does not name its disk", sentence)
			}
		}
		if len(s.Waits) != len(stores) {
			t.Fatalf("%+v", s.Waits)
		}
		for i, w := range s.Waits {
			if math.Abs(w.Count/stores[i].Syncs-1) > 0.05 || w.From != time.Millisecond || w.To != 3*time.Millisecond {
				t.Errorf("%+v, want %v syncs", w, stores[i].Syncs)
			}
		}
		distant := comparisontest.Changed(records, func(r *comparisontest.Record) { r.Fsync, r.Distance = "", r.Fsync })
		if got := summarizeMatrix(t, distant).Headline; got != strings.NewReplacer("this disk", "this network", "fsyncs", "round trips").Replace(s.Headline) {
			t.Errorf("over distances: %q", got)
		}
	}
}

func TestALeaderIsNamedOnceDespiteAnException(t *testing.T) {
	records := comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.003, []int{1, 3}, comparisontest.WaitingStore{Base: 0.3, Syncs: 5}, comparisontest.WaitingStore{Base: 0.9, Syncs: 1})
	for _, fsync := range []string{"1ms", "3ms"} {
		reversed := comparisontest.Changed(records, func(r *comparisontest.Record) {
			if r.Store == "s0" && r.Nodes == 1 && r.Fsync == fsync {
				r.Throughput *= map[string]float64{"1ms": 3.1, "3ms": 4.4}[fsync]
			}
		})
		other := map[string]string{"1ms": "3 ms", "3ms": "1 ms"}[fsync]
		want := "s1 leads with emulated " + other + " fsyncs, and with emulated " + fsync[:1] + " ms fsyncs on 3 nodes"
		s := summarizeMatrix(t, reversed)
		if !strings.Contains(s.Headline, "depends") || !strings.Contains(s.Headline, want) {
			t.Errorf("with an exception at %s: got %q and %q", fsync, s.Headline, s.Text())
		}
	}
}

func TestEqualStoresDoNotDependOnTheHardware(t *testing.T) {
	testenv.Slow(t)
	const trials = 200
	for name, stores := range map[string][]comparisontest.WaitingStore{"equal": {{Base: 1, Syncs: 2}, {Base: 1, Syncs: 2}}, "equal on fast disks": {{Base: 1, Syncs: 1}, {Base: 1, Syncs: 2}}} {
		found := 0
		for seed := range uint64(trials) {
			if comparisontest.Workload(t, comparisontest.OverDisks(rand.New(rand.NewPCG(seed, 3)), 0.05, []int{1, 3}, stores...)).Summarize().Findings.StateDependence() != "" {
				found++
			}
		}
		if t.Logf("%s: %d of %d", name, found, trials); found > trials/20 {
			t.Errorf("%s: too many false findings", name)
		}
	}
}

func TestTheHardwareFindingOmitsUnlikeConditions(t *testing.T) {
	records := comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.01, []int{1, 3}, comparisontest.WaitingStore{Base: 0.3, Syncs: 5}, comparisontest.WaitingStore{Base: 0.9, Syncs: 1})
	for name, records := range map[string][]comparisontest.Record{
		"a store lacks a disk": moreslices.Filter(records, func(r comparisontest.Record) bool { return r.Store != "s1" || r.Fsync != "3ms" }),
		"a cell lacks a disk":  moreslices.Filter(records, func(r comparisontest.Record) bool { return r.Store != "s1" || r.Nodes != 3 || r.Fsync != "3ms" }),
		"one disk is real":     comparisontest.Changed(records, func(r *comparisontest.Record) { r.Fsync = strings.TrimPrefix(r.Fsync, "0s") }),
	} {
		if s := summarizeMatrix(t, records); s.Matrix != nil || countHardware(s) > 2 {
			t.Errorf("%s: %s", name, s.Headline)
		}
	}
	failing := comparisontest.Changed(records, func(r *comparisontest.Record) {
		if r.Store == "s1" && r.Fsync == "3ms" {
			r.Errors = r.Ops
		}
	})
	if s := summarizeMatrix(t, failing); !strings.Contains(s.Headline, "failed") {
		t.Errorf("the headline hides failures: %s", s.Headline)
	}
}

func TestLimitsQualifyTheConclusion(t *testing.T) {
	records := comparisontest.Changed(comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.01, []int{1, 3}, comparisontest.WaitingStore{Base: 0.3, Syncs: 5}, comparisontest.WaitingStore{Base: 0.9, Syncs: 1}), func(r *comparisontest.Record) {
		switch {
		case r.Fsync != "0s":
			r.Values = map[string]float64{metric.CPUBusy: 0.3, metric.DiskBusy: 0.9}
		case r.Nodes == 3:
			r.Values = map[string]float64{metric.CPUBusy: 0.97}
		}
	})
	m := comparisontest.Measured(t, records)
	for id, e := range m.Environments {
		e.Cores = 8
		m.Environments[id] = e
	}
	for i := range m.Runs {
		m.Runs[i].Fsync = 100 * time.Microsecond
	}
	c, err := concluded.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	c.Summarize(nil, []record.Experiment{{ID: 1, Command: "benchctl run x"}})
	s := c.Workloads[0].Summary
	if text := s.Text() + strings.Join(s.Notes, " "); !strings.Contains(text, "limited by 8 shared cores") ||
		!strings.Contains(text, "Some of the results were limited by the shared cores and the disk") || len(s.Limits) != 10 {
		t.Error(text, s.Limits)
	}
	if len(s.Suggestions) != 1 || s.Suggestions[0].Command != "benchctl run x --node-cores 2" {
		t.Errorf("%+v", s.Suggestions)
	}
}

func TestLimitOfASeriesIgnoresIdleCores(t *testing.T) {
	for _, cores := range []int{2, 16, 128} {
		for syncing, want := range map[float64]string{0.33: "unknown", 0.58: "disk"} {
			values := map[string]float64{metric.CPUBusy: 1.1 / float64(cores), metric.DiskBusy: syncing}
			m := comparisontest.Measured(t, []comparisontest.Record{{Run: 1, Store: "a", Nodes: 1, Threads: 1, Phase: "p", Op: "set", Ops: 1000, Throughput: 1000, Values: values}})
			m.Environments[m.Runs[0].Environment] = record.Environment{Cores: cores}
			c, err := concluded.OfRead(reader.Of(m))
			if err != nil {
				t.Fatal(err)
			}
			if got := c.Workloads[0].Series[0].Limit(); got != want {
				t.Errorf("syncing for %v of the time on %d cores: got %q, want %q", syncing, cores, got, want)
			}
		}
	}
}

func TestTheTwoModelsOfADisk(t *testing.T) {
	fixed := comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.003, []int{1}, comparisontest.WaitingStore{Base: 0.3, Syncs: 5}, comparisontest.WaitingStore{Base: 0.9, Syncs: 1})
	modelled := comparisontest.Changed(fixed, func(r *comparisontest.Record) {
		r.Run += int64(len(fixed))
		r.Disk = r.Fsync
		r.Fsync = ""
	})
	s := summarizeMatrix(t, modelled)
	if want := strings.ReplaceAll(summarizeMatrix(t, fixed).Headline, "fsyncs", "disks"); s.Headline != want || !strings.Contains(s.Findings.StateDependence(), "hardware") {
		t.Errorf("got %q, want %q", s.Headline, want)
	}
	// s1 waits for one of fio's syncs.
	if w := s.Waits[1]; w.Key != "disk" || math.Abs(w.Count-2.12) > 0.1 {
		t.Errorf("%+v, want 2.12 device writes", w)
	}
	both, err := concluded.OfRead(reader.Of(comparisontest.Measured(t, slices.Concat(fixed, modelled))))
	if err != nil {
		t.Fatal(err)
	}
	if w := both.Workloads[0]; len(w.Series) != 12 || countHardware(w.Summarize()) > 0 {
		t.Errorf("the models are mixed in %d series: %s", len(w.Series), w.Summarize().Headline)
	}
}

func TestSuggestedDisks(t *testing.T) {
	native := moreslices.Filter(comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.01, []int{3}, comparisontest.WaitingStore{Base: 0.3, Syncs: 5}, comparisontest.WaitingStore{Base: 0.9, Syncs: 1}), func(r comparisontest.Record) bool { return r.Fsync == "0s" })
	for name, c := range map[string]struct {
		fsync  time.Duration
		change func(*comparisontest.Record)
		want   string
	}{
		"fast disk":    {100 * time.Microsecond, func(*comparisontest.Record) {}, "benchctl run x --disk 0s,1ms,3ms"},
		"cloud disk":   {time.Millisecond, func(*comparisontest.Record) {}, ""},
		"only reads":   {100 * time.Microsecond, func(r *comparisontest.Record) { r.Op = "get" }, ""},
		"in-process":   {100 * time.Microsecond, func(r *comparisontest.Record) { r.Connections = 0 }, ""},
		"unknown disk": {0, func(r *comparisontest.Record) { r.Store, r.Endpoints = "etcd", []string{"a:1"} }, ""},
		"existing cluster": {0, func(r *comparisontest.Record) {
			r.Store, r.Endpoints, r.Values = "etcd", []string{"a:1"}, map[string]float64{metric.FsyncTime: 0.7e6, metric.DiskLatency: 1.432e6, metric.RoundTrip: 0.826e6}
		}, "benchctl run --store etcd --nodes 3 --disk 1.4ms"},
	} {
		m := comparisontest.Measured(t, comparisontest.Changed(native, func(r *comparisontest.Record) { r.Fsync = ""; c.change(r) }))
		for i := range m.Runs {
			m.Runs[i].Fsync = c.fsync
		}
		compared, err := concluded.OfRead(reader.Of(m))
		if err != nil {
			t.Fatal(err)
		}
		compared.Summarize(nil, []record.Experiment{{ID: 1, Command: "benchctl run x"}})
		got := ""
		for _, s := range compared.Workloads[0].Summary.Suggestions {
			got += s.Command
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFindingsSayThatDataWasInMemory(t *testing.T) {
	w := warning.DataInMemory.New(warning.String("filesystem", "tmpfs"), warning.String("directory", "/tmp"))
	all := comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.003, []int{1, 3}, comparisontest.WaitingStore{Base: 0.3, Syncs: 5}, comparisontest.WaitingStore{Base: 0.9, Syncs: 1})
	for name, omit := range map[string]func(comparisontest.Record) bool{
		"over disks": func(comparisontest.Record) bool { return false },
		"over nodes": func(r comparisontest.Record) bool { return r.Fsync != "0s" },
		"two stores": func(r comparisontest.Record) bool { return r.Fsync != "0s" || r.Nodes > 1 },
		"one run":    func(r comparisontest.Record) bool { return r.Run > 1 },
	} {
		onDisk := moreslices.Filter(all, func(r comparisontest.Record) bool { return !omit(r) })
		if s := comparisontest.Compare(t, onDisk).Workloads[0].Summarize(); strings.Contains(s.Headline+s.Text(), "in memory") {
			t.Errorf("%s, on a disk: %s", name, s.Text())
		}
		inMemory := comparisontest.Changed(onDisk, func(r *comparisontest.Record) {
			r.Warnings = []string{w.Text}
			r.WarningDetails = []record.Warning{w}
		})
		s := comparisontest.Compare(t, inMemory).Workloads[0].Summarize()
		if !strings.Contains(s.Headline, "in memory") || !strings.Contains(s.Sentences[0], "in memory") || strings.Contains(s.Text(), "this disk") {
			t.Errorf("%s: %s\n%s", name, s.Headline, s.Text())
		}
	}
}
