package difference_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/workloads"
)

var planned = sync.OnceValues(func() (stats.Looks, error) { return stats.PlanLooks(20) })

// looked runs the sequential test of a 20-block experiment on two stores. The runs are
// positioned in the order of the records.
func looked(t *testing.T, records []comparisontest.Record, margin float64) difference.Decided {
	t.Helper()
	m := comparisontest.Measured(t, records)
	for i := range m.Runs {
		m.Runs[i].Position = 2 * m.Runs[i].Repeat
		if m.Runs[i].Store != "etcd" {
			m.Runs[i].Position++
		}
	}
	looks, err := planned()
	if err != nil {
		t.Fatal(err)
	}
	d := difference.Deciding{Pairs: []difference.Pair{{A: 0, B: 1, NameOfA: "etcd", NameOfB: "zookeeper"}}, Looks: looks, Margin: margin}
	for range 20 {
		d.Sides = append(d.Sides, 0, 1)
	}
	c, err := reader.Of(m)
	if err != nil {
		t.Fatal(err)
	}
	return d.Of(c)[0]
}

// without removes a store's runs from one repeat.
func without(records []comparisontest.Record, store string, repeat int) []comparisontest.Record {
	return slices.DeleteFunc(records, func(r comparisontest.Record) bool { return r.Store == store && r.Repeat == repeat })
}

func TestPairsAreDecided(t *testing.T) {
	const open, different, equal = difference.Undecided, difference.DecidedDifferent, difference.DecidedEqual
	cases := map[string]struct {
		records []comparisontest.Record
		margin  float64
		want    difference.Decision
		at      int // the block count of the analysis; 0 if there was none
		blocks  int
	}{
		"before the first look":   {comparisontest.Blocks(7, 2), 0.05, open, 0, 7},
		"at the first look":       {comparisontest.Blocks(8, 2), 0.05, different, 8, 8},
		"it stays decided":        {comparisontest.Blocks(9, 2), 0.05, different, 8, 9},
		"alike":                   {comparisontest.Blocks(8, 1), 0.05, equal, 8, 8},
		"alike, margin too small": {comparisontest.Blocks(11, 1), 0.0001, open, 10, 11},
		"a block has one side":    {without(comparisontest.Blocks(8, 2), "etcd", 3), 0.05, open, 0, 7},
		"the next block fills up": {without(comparisontest.Blocks(9, 2), "etcd", 3), 0.05, different, 8, 8},
	}
	for name, c := range cases {
		got := looked(t, c.records, c.margin)
		if len(got.Parts) != 1 || got.Decided != (c.want != open) {
			t.Errorf("%s: %+v", name, got)
			continue
		}
		part := got.Parts[0]
		at := 0
		if part.Difference != nil {
			at = part.Difference.A
		}
		if part.Decision != c.want || at != c.at || part.Blocks != c.blocks || part.Metric != "throughput" || part.Name != "set" {
			t.Errorf("%s: %s at the look after %d, of %d blocks of %s; %+v", name, part.Decision, at, part.Blocks, part.Metric, got)
		}
	}
}

// If a decision was made without a run, retrying that run later does not change the
// decision.
func TestBlocksCountInCompletionOrder(t *testing.T) {
	all := comparisontest.Blocks(9, 2)
	lacking := without(slices.Clone(all), "etcd", 3)
	before := looked(t, lacking, 0.05)
	for _, r := range all {
		if r.Store == "etcd" && r.Repeat == 3 {
			r.Run, r.Throughput = comparisontest.NextRunID(), 1e6 // this value would change every sum
			lacking = append(lacking, r)
		}
	}
	after := looked(t, lacking, 0.05)
	if before.Parts[0].Blocks != 8 || after.Parts[0].Blocks != 9 {
		t.Errorf("%d blocks, then %d", before.Parts[0].Blocks, after.Parts[0].Blocks)
	}
	if diff := cmp.Diff(fmt.Sprint(before.Parts[0].Difference), fmt.Sprint(after.Parts[0].Difference)); diff != "" {
		t.Error(diff)
	}
}

func TestErrorRateHoldsWithMissingBlocks(t *testing.T) {
	const trials, margin = 400, 0.05
	cases := map[string]struct {
		factor float64
		wrong  difference.Decision
	}{
		"nothing differs": {1, difference.DecidedDifferent},
		"by the margin":   {1 + margin, difference.DecidedEqual},
	}
	for name, c := range cases {
		noise, wrong, looks := rand.New(rand.NewPCG(20, 26)), 0, 0
		for range trials {
			records := comparisontest.Blocks(20, c.factor, func(r *comparisontest.Record) { r.Throughput *= math.Exp(0.03 * noise.NormFloat64()) })
			records = slices.DeleteFunc(records, func(comparisontest.Record) bool { return noise.Float64() < 0.05 }) // simulate failed runs
			part := looked(t, records, margin).Parts[0]
			if part.Difference != nil {
				looks++
			}
			if part.Decision == c.wrong {
				wrong++
			}
		}
		t.Logf("%s: wrong in %.1f %%", name, 100*float64(wrong)/trials)
		if wrong > trials*5/100 || looks < trials {
			t.Errorf("%s: wrong in %d of %d, of which %d were looked at", name, wrong, trials, looks)
		}
	}
}

func TestEachOperationIsDecided(t *testing.T) {
	records := slices.Concat(comparisontest.Blocks(8, 2), comparisontest.Blocks(8, 2))
	for i := range records[16:] {
		r := &records[16+i]
		r.Run, r.Op, r.Phase = records[i].Run, "delete", "delete"
		r.Throughput = 200
		if r.Store == "zookeeper" {
			r.Throughput = []float64{100, 400}[r.Repeat%2] // too noisy to decide
		}
	}
	got := looked(t, records, 0.05)
	if len(got.Parts) != 2 || got.Decided {
		t.Fatalf("%+v", got)
	}
	for _, part := range got.Parts {
		if want := map[string]difference.Decision{"set": difference.DecidedDifferent, "delete": difference.Undecided}[part.Name]; part.Decision != want {
			t.Errorf("%s: %s, want %s", part.Name, part.Decision, want)
		}
	}
}

func TestPairsAreDecidedByPrimaryMetric(t *testing.T) {
	const head = "name: w\nversion: 1\nsummary: x\nsource: here\nkeys: {space: shared, count: 10, choose: uniform}\nvalues: {size: 10}\nphases:\n  - name: set\n    mix: {set: 1}\n"
	cases := map[string]struct{ definition, metric string }{
		"a closed loop":     {head + "    for: 1s\n", "throughput"},
		"an open loop":      {head + "    for: 1s\n    rate: 100\n", "p50"},
		"its own answers":   {head + "    for: 1s\nanswers: {figures: [p99, throughput]}\n", "p99"},
		"what was achieved": {head + "    for: 1s\n    rate: 100\nanswers: {figures: [offered, throughput]}\n", "throughput"},
	}
	for name, c := range cases {
		records := comparisontest.Blocks(8, 2, func(r *comparisontest.Record) {
			r.Workload, r.Definition, r.P90, r.P999, r.Max = "w", c.definition, time.Second, time.Second, time.Second
			r.Offered = record.Offered{Rate: 100}
		})
		got := looked(t, records, 0.05)
		if len(got.Parts) != 1 || got.Parts[0].Metric != c.metric || !got.Decided {
			t.Errorf("%s: %+v, want %s", name, got, c.metric)
		}
	}
}

func TestAPairIsNotDecidedWithoutData(t *testing.T) {
	const definition = `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10},
  phases: [{name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: set, mix: {set: 99, get: 1}, for: 1s}], answers: {figures: [p99]}}`
	records := comparisontest.Blocks(8, 1, func(r *comparisontest.Record) { r.Definition = definition })
	for _, r := range records {
		r.Op, r.Ops = "get", 50 // too few for a p99, on both sides
		records = append(records, r)
	}
	got := looked(t, records, 0.05)
	if got.Decided || len(got.Parts) != 2 || got.Parts[0].Decision != difference.DecidedEqual || got.Parts[1].NoData == "" {
		t.Errorf("%+v", got)
	}
}

func TestIncomparablePairReportsReason(t *testing.T) {
	for want, change := range map[string]func(*comparisontest.Record){
		"":                             func(r *comparisontest.Record) { r.Promised = "sequential" },
		comparison.UnequalGuarantees:   func(r *comparisontest.Record) { r.Durability = "memory" },
		comparison.DifferentTransports: func(r *comparisontest.Record) { r.Connections = 1 },
	} {
		got := looked(t, comparisontest.Blocks(8, 2, func(r *comparisontest.Record) {
			if r.Store == "zookeeper" {
				change(r)
			}
		}), 0.05)
		if got.Incomparable != want {
			t.Errorf("%q, want %q", got.Incomparable, want)
		}
	}
}

func TestAnInterimAnalysisGivesNoLeadInLatencyToManyFailures(t *testing.T) {
	d, err := workloads.Find("create-latency")
	if err != nil {
		t.Fatal(err)
	}
	for failed, want := range map[int64]finding.Flaw{0: "", 5000: finding.ManyFailed} {
		records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: 20}, 1)
		for i := range records {
			if records[i].Store == "etcd" {
				records[i].Errors = failed
			}
		}
		pair := looked(t, records, 0.05)
		lead, _ := pair.Lead(pair.Parts[0])
		if !pair.Decided || pair.Parts[0].NoLead != string(want) || (lead == want.NoLead()) != (want != "") {
			t.Errorf("%d failures: got %q from %+v", failed, lead, pair)
		}
	}
}
