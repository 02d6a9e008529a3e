package plot

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// manyOperations returns one run of each setup in a workload that has three metrics, and a phase for each operation.
func manyOperations(operations, setups int) (all []testRecord) {
	var phases []string
	for i := range operations {
		phases = append(phases, fmt.Sprintf("{name: p%d, mix: {set: 1}, for: 1s}", i))
	}
	definition := defined(strings.Join(phases, ", ") + "], answers: {figures: [throughput, p50, p99]}")
	for run := range 2 * setups {
		for i := range operations {
			r := testRecord{Run: int64(run + 1), Store: threeStores[run%2], Nodes: 3, Threads: 1 + run/2, Workload: "load", Definition: definition}
			r.Phase = fmt.Sprint("p", i)
			r.Op = "set"
			r.Ops = 9000
			r.Throughput = 1000
			r.P50, r.P99 = time.Millisecond, time.Second
			all = append(all, r)
		}
	}
	return all
}

func TestALongChartLosesMetricsAndThenPanelsButNoSetup(t *testing.T) {
	for name, c := range map[string]struct {
		operations, setups int
		metric             string
		metrics            int
		allPanels          bool
		omitted            string
	}{
		"a short chart":   {2, 1, "", 3, true, ""},
		"many metrics":    {9, 4, "", 2, true, "p99"},
		"many operations": {24, 4, "", 1, false, "further panels"},
		"many setups":     {3, 24, "", 1, true, "p50 and p99"},
		"named metrics":   {6, 4, "throughput,p50,p99", 3, true, ""},
	} {
		f := mustMake(t, "answers", manyOperations(c.operations, c.setups), Options{Metric: c.metric})
		metrics := len(selection.Partition(f.Panels, func(p chart.Panel) string { return p.Set }))
		if metrics != c.metrics || (len(f.Panels) == metrics*c.operations) != c.allPanels || len(f.Estimates()) != len(f.Panels)*2*c.setups {
			t.Errorf("%s: %d metrics in %d panels have %d values", name, metrics, len(f.Panels), len(f.Estimates()))
		}
		missing := strings.Join(f.Missing, " ")
		if !strings.Contains(missing, c.omitted) || c.omitted == "" && missing != "" {
			t.Errorf("%s: %q is missing", name, missing)
		}
		if c.metric == "" && c.setups < 24 && len(f.Pictures()) > maxParts {
			t.Errorf("%s: %d parts", name, len(f.Pictures()))
		}
	}
}

func TestALeadOverSeveralPanelsStandsInNone(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	all := interactingSetups(random, threeStores[:2], false).measure(random)
	one := only(all, func(r testRecord) bool { return r.Nodes == 3 && r.Threads == 16 })
	for setups, records := range map[int][]testRecord{1: one, 4: all} {
		f := figureOf(t, "throughput", records)
		leads := sharedLeadsOf(f)
		if len(leads) != setups || strings.Contains(leads[0], "thread") != (setups > 1) {
			t.Errorf("%d setups have the leads %q", setups, leads)
		}
		for _, p := range f.Panels {
			bars := marksOfType[chart.Bars](p)[0]
			if bars.LeadsTitle+strings.Join(bars.Leads, "") != "" {
				t.Errorf("%s has the leads %q", p.Title, bars.Leads)
			}
		}
	}
}

func TestManyLatenciesBecomeLines(t *testing.T) {
	for operations, wantBars := range map[int]bool{1: true, 12: false} {
		all := edited(manyOperations(operations, 1), func(r *testRecord) { r.P90, r.P999, r.Max = r.P99, r.P99, r.P99 })
		f := figureOf(t, "latency", all)
		if isBarPanel(f.Panels[0]) != wantBars || len(f.Panels) != operations {
			t.Errorf("%d operations have %d panels in %d parts", operations, len(f.Panels), len(f.Pictures()))
		}
	}
}

func TestATitleNamesOperationsThatAreNoReadsOrWrites(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	all := interactingSetups(random, threeStores[:2], false).measure(random)
	all = only(all, func(r testRecord) bool { return r.Nodes == 3 && r.Threads == 16 && r.Op == "set" })
	for op, named := range map[string]bool{"set": false, "lock": true} {
		title := figureOf(t, "latency", edited(all, func(r *testRecord) { r.Op = op })).Title
		if !strings.Contains(title, "×") || strings.Contains(title, op) != named {
			t.Errorf("%s: got %q", op, title)
		}
	}
}
