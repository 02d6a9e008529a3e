//go:build !short

package benchmarks_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// reads returns a workload of identical phases that are measured separately. Its primary
// metric is median latency, because one pause of the machine can change the throughput of
// such a short phase by more than 10%.
func reads(phases int, each string) string {
	var b strings.Builder
	b.WriteString("name: reads\nversion: 1\nsummary: The same again and again\nsource: the benchmarks of verdicts\n" +
		"keys: {space: shared, count: 100}\nvalues: {size: 10}\nanswers: {figures: [p50]}\nphases:\n" +
		"  - {name: fill, warmup: true, fill: true, mix: {create: 1}}\n  - {name: warm-up, warmup: true, for: 20ms, mix: {get: 1}}\n")
	for i := range phases {
		fmt.Fprintf(&b, "  - {name: p%d, for: %s, mix: {get: 1}}\n", i, each)
	}
	return b.String()
}

// twins is an experiment with two identical setups and a third setup whose operations take
// 10% longer. Apart from the configured delay, an operation takes about 0.3 µs.
const twins = `name: twins
repeat: 10
stores: memory
threads: 1
verify: none
setups:
  - {name: one, nodes: 1, options: {memory.delay: 20us}}
  - {name: other, nodes: 1, options: {memory.delay: 20us}}
  - {name: slower, nodes: 1, options: {memory.delay: 22.03us}}
workloads: [reads.yaml]
`

const (
	inEach   = 10  // comparisons per experiment, one for each phase
	enough   = 200 // comparisons needed to estimate an error rate
	maxFalse = 0.08
	minSeen  = 0.9
)

// BenchmarkVerdicts runs the experiment [twins] with ten repeats in each iteration, and
// evaluates the results with `compare`. For median latency, it reports the false positive
// rate, the detection rate and the run-to-run spread. It also reports the detection rate
// for throughput.
func BenchmarkVerdicts(b *testing.B) {
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	write(b, filepath.Join(dir, "reads.yaml"), reads(inEach, "30ms"))
	write(b, filepath.Join(dir, "twins.yaml"), twins)
	run := func(args ...string) []byte {
		cmd := exec.Command(filepath.Join(bin, "benchctl"), append(args, "--archive", filepath.Join(dir, "twins.db"))...)
		var said strings.Builder
		cmd.Stderr = &said
		out, err := cmd.Output()
		if err != nil {
			b.Fatalf("benchctl %v: %v\n%s", args, err, said.String())
		}
		return out
	}
	type judged struct{ figure, side string }
	of, differ := map[judged]int{}, map[judged]int{}
	spreads := map[string][]float64{}
	for experiment := 1; b.Loop(); experiment++ {
		run("run", filepath.Join(dir, "twins.yaml"), "--seed", fmt.Sprint(experiment))
		var document jsondoc.Differences
		if err := json.Unmarshal(run("compare", "--by", "label.setup", "--vs", "one", "--json", fmt.Sprintf("experiment:%d", experiment)), &document); err != nil {
			b.Fatal(err)
		}
		d := document.Differences[0]
		for _, table := range d.Tables {
			worse := map[string]float64{"p50": 1, "throughput": -1}[table.Name]
			for _, row := range table.Rows {
				for side, c := range row.Cells {
					if worse == 0 || c.Difference == nil {
						continue
					}
					j := judged{table.Name, d.Sides[side].Name}
					of[j]++
					spreads[j.figure] = append(spreads[j.figure], c.Difference.Spread)
					if c.Difference.P <= comparison.Significance && (j.side == "other" || worse*c.Difference.Effect > 0) {
						differ[j]++
					}
				}
			}
		}
	}
	for _, figure := range []string{"throughput", "p50"} {
		same, slower, spread := judged{figure, "other"}, judged{figure, "slower"}, stats.Summarize(spreads[figure]).Value
		b.Logf("%s: of %d comparisons of the same thing %d differ, of %d with one that is a tenth slower %d; runs of a block spread by %.1f %%, of which ten repeats show %.1f %% in 80 %%",
			figure, of[same], differ[same], of[slower], differ[slower], 100*spread, 100*stats.DetectableInBlocks(spread, 10))
	}
	same, slower := judged{"p50", "other"}, judged{"p50", "slower"}
	wrong, found := share(differ[same], of[same]), share(differ[slower], of[slower])
	b.ReportMetric(100*wrong, "%false")
	b.ReportMetric(100*found, "%found")
	b.ReportMetric(0, "ns/op")
	if of[same] >= enough && (wrong > maxFalse || found < minSeen) {
		b.Errorf("at most %g %% may be false, and at least %g %% found", 100*maxFalse, 100*minSeen)
	}
}

func share(n, of int) float64 { return float64(n) / float64(max(of, 1)) }

func write(b *testing.B, file, text string) {
	b.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkChanges records 24 experiments in each iteration, with a 10% slowdown that starts at
// the thirteenth. The history must locate this change point to within two results,
// and must find no other change point.
func BenchmarkChanges(b *testing.B) {
	dir := b.TempDir()
	load := filepath.Join(dir, "reads.yaml")
	write(b, load, reads(1, "60ms"))
	histories, found, others := 0, 0, 0
	for b.Loop() {
		histories++
		file := filepath.Join(dir, fmt.Sprintf("%d.db", histories))
		for _, delay := range []string{"20us", "22.03us"} {
			write(b, filepath.Join(dir, "delay"), delay)
			for range 12 {
				cmd := exec.Command("benchctl", "run", load, "--store", "aging", "--nodes", "1", "--threads", "1", "--repeat", "1", "--verify", "none", "--archive", file)
				cmd.Env = append(os.Environ(), "HOME="+dir)
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, out)
				}
			}
		}
		for _, change := range changesIn(b, file) {
			if change.At >= 10 && change.At <= 14 && change.After > change.Before {
				found++
			} else {
				others++
			}
		}
	}
	b.Logf("of %d histories with one change %d have it within two runs, and there are %d others", histories, found, others)
	b.ReportMetric(100*share(found, histories), "%found")
	b.ReportMetric(100*share(others, histories), "%false")
	b.ReportMetric(0, "ns/op")
}

// changesIn returns the changes of the median latency that `benchctl history` lists.
func changesIn(b *testing.B, file string) (listed []*history.Shift) {
	b.Helper()
	from, err := archive.OpenReadOnly(b.Context(), file)
	if err != nil {
		b.Fatal(err)
	}
	defer from.Close()
	all, err := selection.Parse("")
	if err != nil {
		b.Fatal(err)
	}
	h, _, err := reader.History(b.Context(), difference.Criteria{Metrics: []string{"p50"}}, from, all)
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range h.Changes {
		for _, s := range c.Shifts {
			if s.Line.Metric.Name == "p50" {
				listed = append(listed, s)
			}
		}
	}
	return listed
}
