package clitest

import (
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Measured runs a command as a new process in each iteration, and reports the median wall
// time, the median CPU time and the peak memory.
func Measured(b *testing.B, name string, args ...string) time.Duration {
	b.Helper()
	var took, used []time.Duration
	var maxRSS int64
	for b.Loop() {
		cmd := exec.Command(name, args...)
		var said strings.Builder
		cmd.Stdout, cmd.Stderr = io.Discard, &said
		began := time.Now()
		if err := cmd.Run(); err != nil {
			b.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, said.String())
		}
		took = append(took, time.Since(began))
		used = append(used, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
		maxRSS = max(maxRSS, MaxRSS(cmd.ProcessState))
	}
	slices.Sort(took)
	slices.Sort(used)
	median := took[len(took)/2]
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(median.Microseconds())/1e3, "ms")
	b.ReportMetric(float64(used[len(used)/2].Microseconds())/1e3, "cpu-ms")
	b.ReportMetric(float64(maxRSS)/(1<<20), "MiB")
	return median
}

// MaxRSS returns a process's peak memory in bytes.
func MaxRSS(ended *os.ProcessState) int64 {
	usage, ok := ended.SysUsage().(*syscall.Rusage)
	if !ok {
		return 0
	}
	return int64(usage.Maxrss) << 10 //nolint:unconvert // kilobytes; of 32 bits on some systems
}

// The peer tools and the settings of the benchmarks in internal/e2e/benchmarks, which compare the load
// generator with etcd's benchmark command, go-ycsb and a bare go-zookeeper loop.
const (
	EtcdBenchmark = "go.etcd.io/etcd/v3/tools/benchmark@v3.6.8"
	Ycsb          = "github.com/pingcap/go-ycsb/cmd/go-ycsb@v1.0.3"
	PhaseLasts    = 3 * time.Second // long enough to span whole seconds of CPU samples
	PeerKeys      = 10_000
	PeerValue     = 100
)

// Rate is one tool's result for one operation.
type Rate struct {
	Ops float64 // per second
	CPU float64 // the load generator's CPU seconds per operation; 0 if no whole second was sampled
	P99 float64 // in seconds; 0 if it is not compared
}
