package shortanswer

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
)

// execution describes an experiment that ran each store with each number of threads.
type execution struct {
	workload string
	speeds   map[string]float64
	threads  []int
	repeats  int
}

func recordsOf(executions []execution) (all []comparisontest.Record) {
	for i, e := range executions {
		for repeat := range e.repeats {
			for store, speed := range e.speeds {
				for _, threads := range e.threads {
					all = append(all, comparisontest.Record{
						Run: int64(len(all) + 1), Experiment: int64(i + 1), Workload: e.workload, Store: store, Repeat: repeat, Nodes: 1, Threads: threads,
						Phase: "set", Op: "set", Ops: 10_000, Throughput: speed*float64(threads) + float64(repeat), P99: 8 * time.Millisecond,
					})
				}
			}
		}
	}
	return all
}

func shortAnswer(t *testing.T, selected string, executions []execution) string {
	t.Helper()
	expression, err := selection.Parse(selected)
	if err != nil {
		t.Fatal(err)
	}
	r := &results.Result{Comparison: comparisontest.Compare(t, recordsOf(executions))}
	r.Summarize(nil, nil)
	Focus(t.Context(), nil, results.Query{Selection: expression}, r)
	var out strings.Builder
	err = report.Terminal{More: "--notes"}.Print(&out, r.Comparison)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestOnlyComparedRowsAreShown(t *testing.T) {
	compared := &comparison.Cells{Cells: []comparison.Cell{{}, {Difference: &stats.Difference{}}}}
	oneSided := &comparison.Cells{Cells: make([]comparison.Cell, 2)}
	d := &comparison.Differences{Tables: []comparison.Table{{Rows: []*comparison.Cells{oneSided}}}}
	OmitUncompared(d)
	if len(d.Tables) != 1 {
		t.Fatal("the only table was removed")
	}
	d.Tables = append(d.Tables, comparison.Table{Rows: []*comparison.Cells{oneSided, compared}})
	OmitUncompared(d)
	if len(d.Tables) != 1 || len(d.Tables[0].Rows) != 1 || d.Tables[0].Rows[0] != compared {
		t.Errorf("the tables are %+v", d.Tables)
	}
}

func TestAShortAnswerTalksOnlyAboutWhatItShows(t *testing.T) {
	const stores = "store:etcd,redis"
	sweep := []int{1, 8, 32}
	etcd := execution{"a", map[string]float64{"etcd": 1000}, sweep, 3}
	redis := execution{"a", map[string]float64{"redis": 2000}, sweep, 3}
	other := execution{"b", map[string]float64{"etcd": 777}, []int{1}, 1}
	repeated := execution{"a", map[string]float64{"etcd": 1000, "redis": 2000}, sweep, 6}
	agreeing := execution{"a", map[string]float64{"etcd": 1000, "redis": 3000}, []int{2}, 1}
	reversing := execution{"a", map[string]float64{"etcd": 3000, "redis": 1000}, []int{2}, 1}
	for name, c := range map[string]struct {
		selected     string
		executions   []execution
		want, unsaid string
	}{
		"separate commands": {stores, []execution{etcd, redis, other},
			`^etcd \(experiment 1\) and Redis \(experiment 2\) .* ÷ etcd .* 32,001 .* 64,001 .* 2\.00 .*not interleaved.* Too few runs for a verdict.* Not shown: b@1 \(--notes\)\.$`,
			`777|Experiment \d`},
		"one experiment":          {stores, []execution{agreeing, other}, `^etcd and Redis on 1 node: a@1, .* experiment 1\. Not shown: b@1 `, `777`},
		"a verdict":               {stores, []execution{repeated, other}, `as fast as etcd.* Not shown: b@1 `, `777`},
		"no store is named":       {"nodes:1", []execution{etcd, redis, other}, `64,001 .* Not shown: b@1 `, `777`},
		"one store":               {"store:etcd", []execution{etcd, other}, `32,001 .* Not shown: b@1 `, `777|Too few`},
		"no workload has both":    {stores, []execution{redis, other}, `777`, `Not shown`},
		"listed experiments":      {stores + " experiment:1,2,3", []execution{etcd, redis, other}, `777`, `Not shown`},
		"named workloads":         {stores + " workload:a,b", []execution{etcd, redis, other}, `777`, `Not shown`},
		"a try-out that agrees":   {stores, []execution{repeated, agreeing}, `2 runs of experiment 2`, `Experiment 2`},
		"a try-out that reverses": {stores, []execution{repeated, reversing}, `Experiment 2 `, `Not shown`},
		"an older reversal":       {stores, []execution{reversing, repeated}, `2 runs of experiment 1`, `Experiment 1`},
	} {
		answer := shortAnswer(t, c.selected, c.executions)
		if !regexp.MustCompile(c.want).MatchString(answer) || regexp.MustCompile(c.unsaid).MatchString(answer) {
			t.Errorf("%s: want %s without %s:\n%s", name, c.want, c.unsaid, answer)
		}
	}
}

func TestOnlyAQuestionAboutExperimentsKeepsTheChangesOverTime(t *testing.T) {
	both := execution{"a", map[string]float64{"etcd": 1000, "redis": 2000}, []int{1, 8}, 6}
	for _, c := range []struct {
		selected string
		by       []string
		kept     bool
	}{
		{"store:etcd,redis", nil, false},
		{"store:etcd,redis", []string{"threads"}, false},
		{"store:etcd,redis", []string{"experiment"}, true},
		{"experiment:1,2", nil, true},
	} {
		expression, err := selection.Parse(c.selected)
		if err != nil {
			t.Fatal(err)
		}
		r := &results.Result{Comparison: comparisontest.Compare(t, recordsOf([]execution{both, both}))}
		r.Summarize(nil, nil)
		r.OverTime = overtime.NewAnswer([]*overtime.Table{{Workload: "a@1", Rows: []overtime.Row{{Result: &overtime.Result{}}}}})
		Focus(t.Context(), nil, results.Query{Selection: expression, By: c.by}, r)
		if kept := !r.OverTime.IsZero(); kept != c.kept {
			t.Errorf("%s by %v: kept is %v", c.selected, c.by, kept)
		}
	}
}
