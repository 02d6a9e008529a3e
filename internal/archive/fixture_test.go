package archive

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestMain(m *testing.M) {
	if task := os.Getenv("ARCHIVE_TEST_TASK"); task != "" {
		os.Exit(childTask(task))
	}
	// A closed sql.DB stops its connection opener asynchronously.
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("database/sql.(*DB).connectionOpener"))
}

// atLength returns `long` under `make endure`, and `short` otherwise.
func atLength[T any](short, long T) T {
	if os.Getenv("ARCHIVE_TEST_LONG") != "" {
		return long
	}
	return short
}

// open opens a new archive that the test closes.
func open(t testing.TB) *Archive {
	t.Helper()
	path := filepath.Join(t.TempDir(), "test.db")
	content, err := migrated()
	if err := errors.Join(err, os.WriteFile(path, content, 0o644)); err != nil {
		t.Fatal(err)
	}
	return openAt(t, path)
}

// migrated returns the bytes of an empty archive. It is cached because creating one takes
// longer than most tests.
var migrated = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "archive-*")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "empty.db")
	a, err := Open(context.Background(), path)
	if err != nil {
		return nil, err
	}
	if err := a.Close(); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
})

func openAt(t testing.TB, path string) *Archive {
	t.Helper()
	a, err := Open(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := a.Close(); err != nil {
			t.Error("close:", err)
		}
	})
	return a
}

var testPhases = []record.Phase{{Name: "warm", Warmup: true}, {Name: "create"}, {Name: "mixed"}}

// begin stores a run's experiment, workload and environment, and begins the run.
func begin(ctx context.Context, a *Archive, threads int, phases []record.Phase) (*RunWriter, error) {
	environment, err := a.Environment(ctx, record.Environment{CPU: "test cpu", Cores: 2, MemoryBytes: 4 << 30, Kernel: "6.1", OS: "linux", Filesystem: "ext4", ClockSource: "tsc"})
	if err != nil {
		return nil, err
	}
	w := record.Workload{Name: "create-set-delete", Version: 1, SHA256: "abc", Definition: json.RawMessage(`{"name":"create-set-delete"}`), Source: "name: create-set-delete\n"}
	if err := a.Workload(ctx, w); err != nil {
		return nil, err
	}
	experiment, err := a.BeginExperiment(ctx, record.Experiment{Seed: 7, Plan: json.RawMessage(`{"runs":[{"position":0,"store":"memory"}]}`), Command: "benchctl run"})
	if err != nil {
		return nil, err
	}
	return a.BeginRun(ctx, record.Run{
		Experiment: experiment, Store: "memory", StoreVersion: "1", PluginVersion: "0.1", PluginSHA256: "def", Nodes: 3,
		Setup: json.RawMessage(`{"nodes":3}`), Guarantees: json.RawMessage(`{"durability":"fsync","reads":"linearizable"}`),
		Workload: w.Name, WorkloadVersion: w.Version, WorkloadSHA256: w.SHA256, Params: map[string]string{"size": "100"},
		Threads: threads, Position: 4, Repeat: 2, Seed: math.MaxUint64, Environment: environment, Labels: map[string]string{"branch": "main"},
	}, phases)
}

// likely generates n closed-loop samples of one thread, starting at time `at`. There are
// two kinds of operation, and one sample in 50 fails.
func likely(rng *rand.Rand, at int64, n int, median float64) []sample.Sample {
	samples := make([]sample.Sample, n)
	for i := range samples {
		at += 60 + rng.Int64N(40)
		s := sample.Sample{Intended: at, Start: at, Op: sample.OpCreate, Latency: int64(median * math.Exp(0.4*rng.NormFloat64()))}
		if rng.IntN(3) == 0 {
			s.Op = sample.OpGet
		}
		if rng.IntN(50) == 0 {
			s.Status = sample.Timeout
		}
		samples[i] = s
		at = s.End()
	}
	return samples
}

// written holds the samples that [load] wrote, by phase and thread.
type written map[[2]int][]sample.Sample

// writeLoad writes the first phases of a run, with the given number and size of chunks for each
// thread and phase.
func writeLoad(w *RunWriter, threads, phases, chunks, size int) (written, error) {
	if err := w.Started(time.Now(), ""); err != nil {
		return nil, err
	}
	return loadPhases(w, threads, 0, phases, chunks, size)
}

func loadPhases(w *RunWriter, threads, from, to, chunks, size int) (written, error) {
	rng := rand.New(rand.NewPCG(3, uint64(w.ID())))
	encoder := sample.NewEncoder()
	all := written{}
	at := int64(from) * 100e9
	for phase := from; phase < to; phase++ {
		if err := w.PhaseStarted(phase, time.Duration(at)); err != nil {
			return nil, err
		}
		var count, last int64
		ends := make([]int64, threads)
		for thread := range threads {
			ends[thread] = at
		}
		for chunk := range chunks {
			for thread := range threads {
				samples := likely(rng, ends[thread], size, 1e6)
				ends[thread] = samples[size-1].End()
				last = max(last, ends[thread])
				key := [2]int{phase, thread}
				all[key] = append(all[key], samples...)
				h := sample.Header{Phase: phase, Thread: thread, First: int64(chunk * size), Count: size}
				if err := w.Chunk(h, encoder.Append(nil, samples)); err != nil {
					return nil, err
				}
				count += int64(size)
			}
		}
		at = last
		if err := w.PhaseEnded(phase, time.Duration(at), count, 0); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// finished archives a complete run and returns its id and samples.
func finished(t testing.TB, a *Archive, threads, chunks, size int) (int64, written) {
	t.Helper()
	w, err := begin(t.Context(), a, threads, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	all, err := writeLoad(w, threads, len(testPhases), chunks, size)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
		t.Fatal(err)
	}
	return w.ID(), all
}

// one returns the single value of a query.
func one[T any](t testing.TB, a *Archive, query string, args ...any) T {
	t.Helper()
	var value T
	if err := a.reader.QueryRowContext(t.Context(), query, args...).Scan(&value); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return value
}

// files returns the hashes of an archive and its side files, except the -shm file.
func files(t testing.TB, path string) map[string]string {
	t.Helper()
	names, err := filepath.Glob(path + "*")
	if err != nil {
		t.Fatal(err)
	}
	hashes := map[string]string{}
	for _, name := range names {
		if strings.HasSuffix(name, "-shm") {
			hashes[filepath.Base(name)] = ""
			continue
		}
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		hashes[filepath.Base(name)] = fmt.Sprintf("%d bytes, %x", len(data), sha256.Sum256(data))
	}
	return hashes
}

// checkSums checks that summaries, thread-seconds, phases and decoded samples all give the
// same operation count.
func checkSums(t testing.TB, a *Archive, run int64) int64 {
	t.Helper()
	samples := one[int64](t, a, "select count(*) from samples where run_id = ?", run)
	for _, query := range []string{
		"select coalesce(sum(ops + errors), 0) from summaries where run_id = ?",
		"select coalesce(sum(ops + errors), 0) from thread_seconds where run_id = ?",
		"select coalesce(sum(samples), 0) from phases where run_id = ?",
		"select coalesce(sum(count), 0) from chunks where run_id = ?",
	} {
		if got := one[int64](t, a, query, run); got != samples {
			t.Errorf("run %d has %d samples, but %s gives %d", run, samples, query, got)
		}
	}
	return samples
}

// sound checks that the archive passes Verify.
func sound(t testing.TB, a *Archive) {
	t.Helper()
	v, err := a.Verify(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range v.Problems {
		t.Error(p)
	}
}

func childTask(task string) int {
	if err := childTasks[task](context.Background(), os.Getenv("ARCHIVE_TEST_PATH")); err != nil {
		fmt.Fprintln(os.Stderr, task+":", err)
		return 1
	}
	return 0
}
