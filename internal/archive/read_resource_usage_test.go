package archive

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// TestResourceUsage uses a warm-up, a phase of 2.7 s that spans two whole seconds, and a
// phase that spans none.
func TestResourceUsage(t *testing.T) {
	const second = int64(time.Second)
	a := open(t)
	w, err := begin(t.Context(), a, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	encoder := sample.NewEncoder()
	do := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	do(w.Started(time.Now(), ""))
	for phase, p := range []struct {
		from, to time.Duration
		ends     []float64 // end times of the phase's operations
	}{
		{0, 500 * time.Millisecond, []float64{0.2}},
		{500 * time.Millisecond, 3200 * time.Millisecond, []float64{0.7, 0.9, 1.1, 1.5, 2.5, 2.9, 3.1}},
		{3200 * time.Millisecond, 3900 * time.Millisecond, []float64{3.5}},
	} {
		do(w.PhaseStarted(phase, p.from))
		var samples []sample.Sample
		for _, end := range p.ends {
			at := int64(end*float64(second)) - 1000
			samples = append(samples, sample.Sample{Intended: at, Start: at, Op: sample.OpCreate, Latency: 1000})
		}
		do(w.Chunk(sample.Header{Phase: phase, Count: len(samples)}, encoder.Append(nil, samples)))
		do(w.PhaseEnded(phase, p.to, int64(len(samples)), 0))
	}
	for second := range 4 {
		for _, node := range []string{"node-1", "node-2", record.ClientNode} {
			do(w.NodeSecond(record.NodeSecond{Node: node, Second: second, Seconds: 1, CPUSeconds: float64(second), RSSBytes: int64(10 * second), WrittenBytes: new(int64(100))}))
		}
	}
	do(w.Finish(t.Context(), record.Complete, ""))

	got, err := a.Costs(t.Context(), w.ID())
	want := []record.Cost{{RunID: w.ID(), Phase: "create", Ops: 4, CPUSeconds: 6, RSSBytes: 40, WrittenBytes: new(int64(400))}}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Error(err, diff)
	}
	if of, err := a.Costs(t.Context()); len(of) != 1 || err != nil {
		t.Errorf("of all: %v, %v", of, err)
	}

	// The busiest node is known only now that all nodes of the run were sampled. Another checksum makes the run be read again.
	mustExec(t, a, "update runs set nodes = 2, seal = 'another'")
	mustExec(t, a, "update node_seconds set cpu_seconds = 0, rss_bytes = 30 where node = 'node-2'")
	got, err = a.Costs(t.Context(), w.ID())
	do(err)
	if diff := cmp.Diff([]*float64{new(1.5), new(30.0)}, []*float64{got[0].NodeCores, got[0].NodeMemory}); diff != "" {
		t.Error(diff)
	}
}

func TestUncountedWritesAreUnknown(t *testing.T) {
	for name, c := range map[string]struct {
		durability, filesystem string
		before                 int // the bytes that the node wrote before the phase
		known                  bool
	}{
		"emulated disk":               {"fsync", "ext4", 0, false},
		"unsynced log on tmpfs":       {"memory", "tmpfs", 0, false},
		"in-memory store":             {"memory", "ext4", 0, true},
		"reads after a counted write": {"fsync", "ext4", 4096, true},
	} {
		t.Run(name, func(t *testing.T) {
			a := open(t)
			run, _ := finished(t, a, 1, 1, 20)
			mustExec(t, a, "update runs set guarantees = json_object('durability', ?)", c.durability)
			mustExec(t, a, "update environments set filesystem = ?", c.filesystem)
			mustExec(t, a, "update phases set started_ns = 1e9, ended_ns = 2e9; delete from node_seconds")
			mustExec(t, a, `insert into node_seconds (run_id, node, second, cpu_seconds, rss_bytes, read_bytes, written_bytes)
				values (?1, 'node-1', 0, 1, 1, 0, ?2), (?1, 'node-1', 1, 1, 1, 0, 0), (?1, 'client', 1, 1, 1, 0, 512)`, run, c.before)
			costs, errCosts := a.Costs(t.Context())
			seconds, errSeconds := a.NodeSeconds(t.Context(), run)
			followed, errFollowed := a.NodeSecondsFrom(t.Context(), run, 1)
			err := errors.Join(errCosts, errSeconds, errFollowed)
			if err != nil {
				t.Fatal(err)
			}
			for i, written := range []*int64{costs[0].WrittenBytes, seconds[2].WrittenBytes, followed[1].WrittenBytes} {
				if (written != nil) != c.known {
					t.Errorf("reader %d returns %v", i, written)
				}
			}
		})
	}
}
