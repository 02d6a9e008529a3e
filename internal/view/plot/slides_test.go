package plot

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// slidesOf returns the slides that apply to a workload, by topic.
func slidesOf(t *testing.T, w *concluded.Workload) map[string]chart.Figure {
	t.Helper()
	figures := map[string]chart.Figure{}
	for _, slide := range Slides() {
		f, err := slide.Make(w, slide.Options)
		switch {
		case err == nil:
			figures[slide.Topic] = f
		case !errors.Is(err, ErrBrief):
			t.Fatalf("%s: %v", slide.Topic, err)
		}
	}
	return figures
}

// topicsWith returns the topics of the slides that have a property, in the order of a presentation.
func topicsWith(figures map[string]chart.Figure, has func(chart.Figure) bool) string {
	var topics []string
	for _, slide := range Slides() {
		if f, drawn := figures[slide.Topic]; drawn && has(f) {
			topics = append(topics, slide.Topic)
		}
	}
	return strings.Join(topics, " ")
}

func TestASlideNeedsItsSettingToVary(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for name, c := range map[string]struct {
		keep func(testRecord) bool
		want string
	}{
		"a matrix":   {func(testRecord) bool { return true }, "stores replication threads latency"},
		"one store":  {func(r testRecord) bool { return r.Store == "etcd" }, "replication threads latency"},
		"one size":   {func(r testRecord) bool { return r.Nodes == 3 }, "stores threads latency"},
		"one setup":  {func(r testRecord) bool { return r.Nodes == 3 && r.Threads == 16 }, "stores latency"},
		"one series": {func(r testRecord) bool { return r.Nodes == 3 && r.Threads == 16 && r.Store == "etcd" }, ""},
	} {
		figures := slidesOf(t, comparisontest.Workload(t, only(slices.Clone(all), c.keep)))
		if got := topicsWith(figures, hasValues); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyLocalRunsAreSaidToShareAMachine(t *testing.T) {
	_, all := matrixOf(threeStores[:2])
	for name, c := range map[string]struct {
		change func(*comparison.ComparedRun)
		want   bool
	}{
		"local":               {func(*comparison.ComparedRun) {}, true},
		"an existing cluster": {func(r *comparison.ComparedRun) { r.Setup.External = true }, false},
		"remote nodes":        {func(r *comparison.ComparedRun) { r.Setup.NodeHosts = []string{"ssh:a"} }, false},
		"remote load":         {func(r *comparison.ComparedRun) { r.Setup.Hosts = []string{"ssh:a"} }, false},
		"imported":            {func(r *comparison.ComparedRun) { r.Origin = &record.Origin{} }, false},
		"another machine":     {func(r *comparison.ComparedRun) { r.Environment = -1 }, false},
	} {
		w := comparisontest.Workload(t, all)
		w.Details.Environments = []record.Environment{{ID: w.Runs[1].Environment, CPU: "Acme", Cores: 8}, {ID: -1, CPU: "Acme", Cores: 2}}
		c.change(w.Runs[0])
		if got := condition.OnOneMachine(w); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestParametersHaveTheirUnits(t *testing.T) {
	for _, c := range []struct {
		value string
		unit  workload.Unit
		want  string
	}{
		{"100", workload.UnitBytes, "100 B"},
		{"1024", workload.UnitBytes, "1 KiB"},
		{"1025", workload.UnitBytes, "1,025 B"},
		{"0", workload.UnitPercent, "0 %"},
		{"500", workload.UnitRate, "500/s"},
		{"2s", workload.UnitDuration, "2s"},
		{"10-100", workload.UnitBytes, "10-100"},
		{"250", workload.UnitNone, "250"},
	} {
		if got := condition.WithUnit(c.value, c.unit); got != c.want {
			t.Errorf("%s in %q: got %q, want %q", c.value, c.unit, got, c.want)
		}
	}
}

func TestRedIsForTheDrawnResultsThatCannotBeTrusted(t *testing.T) {
	_, all := matrixOf(threeStores[:2]) // zookeeper leads by 1.7 everywhere
	const main, fewThreads, neither = "etcd, 3 nodes, 16 threads", "etcd, 3 nodes, 1 thread", "etcd, 1 node, 1 thread"
	const every = "stores replication threads latency"
	for name, c := range map[string]struct {
		warning record.Warning
		series  string
		red     string
		shown   string
	}{
		"drift":                     {warning.Drift.New(warning.Fraction(0.3)), "", "", every},
		"a cold main setup":         {warning.NotSteady.New(), main, every, every},
		"another cold setup":        {warning.NotSteady.New(), fewThreads, "threads", "threads"},
		"a cold setup in no title":  {warning.NotSteady.New(), neither, "", ""},
		"a small disturbance":       {warning.PairingDeferredWork.New(warning.Fraction(0.1)), main, "", every},
		"a large disturbance":       {warning.PairingDeferredWork.New(warning.Fraction(0.48)), main, "", every},
		"an overloaded setup":       {warning.RateNotReached.New(warning.Fraction(0.5)), fewThreads, "threads", "threads"},
		"the last arrivals":         {warning.RateNotReached.New(warning.Fraction(0.001)), main, "", every},
		"short phases":              {warning.ShortPhase.New(), main, "", every},
		"separate measurements":     {warning.NotInterleaved.New(), "", "", every},
		"an invalid run of a setup": {warning.BackgroundLoad.New(warning.Fraction(0.9)), neither, every, every},
	} {
		w := comparisontest.Workload(t, all)
		caveat := comparison.Caveat{Warning: c.warning, Affects: []comparison.Affected{{Series: c.series, Severity: c.warning.Severity}}}
		w.Caveats = append(w.Caveats, caveat)
		figures := slidesOf(t, w)
		if got := topicsWith(figures, func(f chart.Figure) bool { return len(f.Warnings) > 0 }); got != c.red {
			t.Errorf("%s is red on %q, want %q", name, got, c.red)
		}
		shows := func(f chart.Figure) bool {
			return strings.Count(strings.Join(slices.Concat(f.Warnings, f.Caveats), "\n"), caveat.String()) == 1
		}
		if got := topicsWith(figures, shows); got != c.shown {
			t.Errorf("%s is shown once only on %q", name, got)
		}
	}
}
