package runs_test

import (
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
)

const burningWorkload = `name: burning
version: 1
summary: creates keys
source: this test
keys: {space: thread}
values: {size: 10}
phases:
  - {name: warm-up, warmup: true, mix: {create: 1}, for: 200ms}
  - {name: create, mix: {create: 1}, for: 1500ms}
`

// The planted leader defers a quarter of its work, and its followers use a quarter of its CPU time.
func TestNodeCPUOfPlantedStore(t *testing.T) {
	testenv.Slow(t)
	const want = teststores.LeaderBurns + teststores.LeaderDefers
	file := filepath.Join(t.TempDir(), "burning.yaml")
	testenv.Must(t, os.WriteFile(file, []byte(burningWorkload), 0o600))
	for name, c := range map[string]struct {
		flags []string
		runs  int
	}{
		"unpaired":        {[]string{"--nodes", "1,3", "--threads", "2"}, 2},
		"reused clusters": {[]string{"--nodes", "3", "--threads", "1,2", "--reuse-clusters"}, 2},
		"paired":          {[]string{"--nodes", "1,3", "--threads", "2", "--paired"}, 2},
		"shared clusters": {[]string{"--nodes", "1,3", "--threads", "1,2", "--paired"}, 4},
	} {
		t.Run(name, func(t *testing.T) {
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append([]string{"run", file, "--store", "burning", "--repeat", "1"}, c.flags...)...)
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
			}
			check := func(when string) {
				rows := s.Rows("select nodes, threads, cast(value as integer) from phase_values join runs on id = run_id where name = 'node-cpu' order by 1, 2")
				if len(rows) != c.runs {
					t.Fatalf("%s: %d runs have a value, want %d", when, len(rows), c.runs)
				}
				for _, row := range rows {
					off := float64(row[2])/float64(want) - 1
					t.Logf("%s, %d nodes, %d threads: %v, %+.1f %%", when, row[0], row[1], time.Duration(row[2]), 100*off)
					if math.Abs(off) > 0.05 {
						t.Errorf("want %v within 5 %%", want)
					}
				}
				s.Says(`node-cpu-ns/op`, cmdenv.ExitDone, "export", "invalid:true,false", "--format", "benchfmt", "--metric", "node-cpu")
			}
			check("before the prune")
			s.Says(``, cmdenv.ExitDone, "archive", "prune", "store:burning")
			s.Expect("select count(*) from chunks", "0")
			check("after the prune")
			s.Verify()
		})
	}
}

func TestNodeCPUOfModelledStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms, us = time.Millisecond, time.Microsecond
	model := clitest.StoreModel{
		Workers:  4,
		Read:     5 * ms,
		Write:    map[int]time.Duration{1: 10 * ms, 3: 20 * ms},
		WriteCPU: map[int]time.Duration{1: 100 * us, 3: 150 * us},
		ReadCPU:  map[int]time.Duration{1: 60 * us, 3: 25 * us},
	}
	answer := clitest.RunModelledSuite(t, "compare-stores", map[string]clitest.StoreModel{"alpha": model, "beta": model})
	got := clitest.ArchiveOutput(t, answer.Archive, "sql", `select group_concat(line, '; ') from (
		select distinct format('%d %s %.0f', nodes, s.phase, value / 1000) as line from summaries s join runs on id = s.run_id
		left join phase_values v on v.run_id = s.run_id and v.phase = s.phase and name = 'node-cpu' where not warmup order by 1)`)
	clitest.ExpectMentions(t, string(got), "1 reads 60; 1 writes 100; 3 reads 25; 3 writes 150")
	clitest.ExpectMentions(t, answer.Read(t, "index.html"), ">CPU/op</th>", "busiest node")

	s := &clitest.Process{T: t, Bin: clitest.Installed(t), Archive: answer.Archive}
	s.Says(`Targets met`, cmdenv.ExitDone, "report", "--require", "node-cpu<160us")
	s.Says(`meet node-cpu < 140 µs on 1 node.* miss it on 3 nodes`, cmdenv.ExitThreshold, "report", "--require", "node-cpu<140us")
	s.Says(`100 µs.*150 µs`, cmdenv.ExitDone, "compare", "nodes:1", "nodes:3", "--metric", "node-cpu")
	for _, kind := range []string{"boxplot", "sweep"} {
		chart := filepath.Join(t.TempDir(), "chart.svg")
		s.Says(`wrote`, cmdenv.ExitDone, "plot", kind, "nodes:3", "--metric", "node-cpu", "-o", chart)
		svg, err := os.ReadFile(chart)
		testenv.Must(t, err)
		clitest.ExpectMentions(t, string(svg), "busiest node")
	}
}

// The manual's archive was recorded before the metric existed.
func TestNodeCPUOfEarlierRuns(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	from, err := archive.OpenReadOnly(t.Context(), clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz"))
	testenv.Must(t, err)
	defer from.Close()
	for experiment, derived := range map[int64]bool{2: false, 3: true} { // 2 is paired
		c, err := reader.Experiment(t.Context(), from, experiment, difference.Needs{Latency: true})
		testenv.Must(t, err)
		known := 0
		for _, w := range c.Workloads {
			for _, s := range w.Series {
				for _, phase := range w.Phases {
					e := s.Answer(metric.NodeCPU, comparison.Part{Phase: phase})
					if e.N == 0 {
						continue
					}
					known++
					t.Logf("%s, phase %s: %v", s.Name, phase, time.Duration(e.Value))
					if phase == "load_failover" {
						t.Error("a node was killed in this phase")
					}
				}
			}
		}
		if (known > 0) != derived {
			t.Errorf("experiment %d has %d values", experiment, known)
		}
	}
}
