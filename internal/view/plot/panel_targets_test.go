package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withTarget reads the runs of the archive that have no emulated disk, with one required target.
func (o sqlOracle) withTarget(target string) *concluded.Workload {
	var ids []int64
	for _, id := range o.column("select id from kept where emulated = '0s'") {
		ids = append(ids, int64(id))
	}
	all, err := selection.Parse("state:complete")
	o.must(err)
	needs := NeedsOf(All...)
	needs.Targets = target
	c, err := concluded.OfRead(reader.Runs(o.Context(), o.archive, ids, all, needs))
	o.must(err)
	o.must(targetcheck.JudgeRequired(o.Context(), c.Comparison, o.archive))
	return c.Workloads[0]
}

func TestEveryPanelOfATargetsMetricDrawsIt(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/fsync-matrix.db.gz")
	for _, c := range []struct {
		target, primary, axis string
		limit                 float64
	}{
		{"p99<20ms", "p99", "p99 latency", 20e6},
		{"p50<=1us", "p50", "p50 latency", 1e3},
		{"throughput>=1000000", "throughput", "ops/s in total", 1e6},
	} {
		w := o.withTarget(c.target)
		if got := w.Summarize().Metric.Name; got != c.primary {
			t.Errorf("%s: the ranking is by %s", c.target, got)
		}
		panels := 0
		for _, name := range []string{"answers", "boxplot", "latency", "replication", "sweep", "threads", "tradeoff"} {
			kind, _ := Find(name)
			f, err := kind.Make(w, Options{})
			o.must(err)
			if name == "replication" && !slices.ContainsFunc(f.Panels, hasTarget) {
				t.Errorf("%s: replication has only %q", c.target, headingsOf(f))
			}
			for _, p := range f.Panels {
				if p.Set != c.primary && !strings.HasSuffix(p.YLabel, c.axis) {
					continue
				}
				panels++
				if lines := marksOfType[chart.Target](p); len(lines) != 1 || lines[0].At != c.limit || lines[0].Places != nil {
					t.Errorf("%s: the panel %q, %q of %s has the lines %v", c.target, p.Title, p.YLabel, name, lines)
				}
				if first := strings.TrimSuffix(targetcheck.Findings(w.Workload)[0], "."); !strings.HasPrefix(f.Title, first) {
					t.Errorf("%s: %s has the title %q", c.target, name, f.Title)
				}
			}
		}
		if panels == 0 {
			t.Errorf("%s: no panel shows the metric", c.target)
		}
	}
}

func TestAScopedTargetLeadsOnlyItsOperation(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/fsync-matrix.db.gz")
	w := o.withTarget("set:p99<20ms")
	for _, r := range w.Summarize().Ranking {
		if r.Op != "set" {
			t.Errorf("the ranking has the case %s", r.Case)
		}
	}
	kind, _ := Find("answers")
	f, err := kind.Make(w, Options{})
	o.must(err)
	var covered []string
	for _, p := range f.Panels {
		if hasTarget(p) {
			covered = append(covered, p.Title)
		}
	}
	if !slices.Equal(covered, []string{"Set"}) {
		t.Errorf("the line covers %v", covered)
	}
}

func TestTargetDrawsTheWorstRunOfAnyExperiment(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/fsync-matrix.db.gz")
	w := o.withTarget("set:p99<20ms")
	kind, _ := Find("target")
	o.must(kind.Fits(w))
	o.must(kind.Read(o.Context(), o.archive, w))
	f, err := kind.Make(w, Options{})
	o.must(err)
	if len(f.Panels) != 1 || marksOfType[chart.Target](f.Panels[0])[0].At != 20e6 {
		t.Fatal(shownBy(f))
	}
	bars := marksOfType[chart.Bars](f.Panels[0])[0]
	for i, store := range f.Series {
		for row, setup := range f.Panels[0].Groups {
			worst := bars.Estimates[i][row]
			runs := o.runs("p99 of set, "+store.Store+", "+setup, middleOf)
			if worst.N != len(runs) || worst.N > 0 && worst.Value != slices.Max(runs) {
				t.Errorf("%s, %s: drawn %+v, SQL gives %g", store.Store, setup, worst, runs)
			}
			remark := bars.Remarks[i][row]
			if remark == "meets" && worst.Value >= 20e6 || remark == "misses" && worst.Value < 20e6 {
				t.Errorf("%s, %s: %g %s the target", store.Store, setup, worst.Value, remark)
			}
		}
	}
	if kind.Fits(o.withTarget("")) == nil {
		t.Error("the kind accepts runs without a target")
	}
}
