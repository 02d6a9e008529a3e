//go:build !short

package benchmarks_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// BenchmarkLongRun loads the memory store at full speed for a minute. It reports the
// memory growth of benchctl and the plugin after the first ten seconds, and the time from
// the end of the load to the end of the run.
func BenchmarkLongRun(b *testing.B) {
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	benchctl := filepath.Join(bin, "benchctl")
	for b.Loop() {
		file := filepath.Join(b.TempDir(), "long.db")
		cmd := exec.Command(benchctl, "run", "read-write", "--param", "reads=50", "--store", "memory", "--nodes", "1", "--threads", "2",
			"--duration", "60s", "--warmup", "1s", "--verify", "none", "--archive", file)
		var said strings.Builder
		cmd.Stdout, cmd.Stderr = &said, &said
		if err := cmd.Start(); err != nil {
			b.Fatal(err)
		}
		ended := make(chan error, 1)
		go func() { ended <- cmd.Wait() }()
		grown := growth(cmd.Process.Pid, 10, ended)
		end := time.Now()
		var runs []struct {
			Samples, Stalls, Spilled int64
			EndedNS                  int64 `json:"ended_ns"`
		}
		out, err := exec.Command(benchctl, "sql", `select sum(samples) as samples, client_stalls as stalls, client_spilled_bytes as spilled,
			zero_unix_ns + max(ended_ns) as ended_ns from runs join phases on run_id = runs.id where state = 'complete'`, "--format", "json", "--archive", file).Output()
		if err != nil {
			b.Fatalf("%v\n%s", err, said.String())
		}
		if err := json.Unmarshal(out, &runs); err != nil || len(runs) != 1 || runs[0].Samples == 0 {
			b.Fatalf("%s, %v\n%s", out, err, said.String())
		}
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(float64(runs[0].Samples)/1e6, "Msamples")
		b.ReportMetric(float64(runs[0].Stalls), "stalls")
		b.ReportMetric(float64(runs[0].Spilled), "spilledB")
		b.ReportMetric(grown[0], "%benchctl")
		b.ReportMetric(grown[1], "%plugin")
		b.ReportMetric(float64(end.UnixNano()-runs[0].EndedNS)/1e9, "s-to-end")
	}
}

// growth watches the memory of a process and its child until the process exits. For each
// of the two, it returns the percentage by which peak memory exceeded the memory at the
// given second.
func growth(pid, second int, ended <-chan error) [2]float64 {
	var then, most [2]float64
	for n := 1; ; n++ {
		select {
		case <-ended:
			return [2]float64{100 * (most[0]/then[0] - 1), 100 * (most[1]/then[1] - 1)}
		case <-time.After(time.Second):
		}
		for i, process := range []int{pid, child(pid)} {
			pages := resident(process)
			if n == second {
				then[i] = pages
			}
			if n >= second {
				most[i] = max(most[i], pages)
			}
		}
	}
}

func child(pid int) int {
	lists, _ := filepath.Glob("/proc/" + strconv.Itoa(pid) + "/task/*/children")
	for _, list := range lists {
		data, _ := os.ReadFile(list)
		if fields := strings.Fields(string(data)); len(fields) > 0 {
			id, _ := strconv.Atoi(fields[0])
			return id
		}
	}
	return 0
}

// resident returns a process's resident set size in pages, or 0 if it has exited.
func resident(pid int) float64 {
	data, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/statm")
	if fields := strings.Fields(string(data)); len(fields) > 1 {
		pages, _ := strconv.ParseFloat(fields[1], 64)
		return pages
	}
	return 0
}
