package archive

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// TestNodeCPU uses a phase that spans three whole seconds, each with two operations.
func TestNodeCPU(t *testing.T) {
	for name, c := range map[string]struct {
		change string
		want   float64 // 0 if unknown
	}{
		"derived":                  {"select 1", 0.25e9},
		"recorded":                 {"insert into phase_values select id, 'create', 'node-cpu', 7 from runs", 7},
		"paired":                   {"update runs set setup = json_set(setup, '$.paired', json('true'))", 0},
		"too short":                {"update phases set ended_ns = 3900000000 where name = 'create'", 0},
		"too few ticks":            {"update node_seconds set cpu_seconds = 0.05", 0},
		"a node was never sampled": {"delete from node_seconds where node = 'node-2'", 0},
		"a missing second":         {"delete from node_seconds where node = 'node-2' and second = 2", 0},
		"a late sample":            {"update node_seconds set seconds = 1.6 where second = 1", 0},
		"a restart":                {"insert into events (run_id, at_ns, kind) select id, 2000000000, 'node-started' from runs", 0},
		"a failed measurement":     {"insert into events (run_id, at_ns, kind) select id, 4500000000, 'no-node-cpu' from runs", 0},
		"no operations":            {"update thread_seconds set ops = 0", 0},
	} {
		t.Run(name, func(t *testing.T) {
			do := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			a := open(t)
			w, err := begin(t.Context(), a, 1, testPhases)
			do(err)
			do(w.Started(time.Now(), ""))
			do(w.PhaseStarted(0, 0))
			do(w.PhaseEnded(0, time.Millisecond, 0, 0))
			do(w.PhaseStarted(1, 500*time.Millisecond))
			var samples []sample.Sample
			for at := 600 * time.Millisecond; at < 4500*time.Millisecond; at += 500 * time.Millisecond {
				samples = append(samples, sample.Sample{Intended: int64(at), Start: int64(at), Op: sample.OpCreate, Latency: 1000})
			}
			do(w.Chunk(sample.Header{Phase: 1, Count: len(samples)}, sample.NewEncoder().Append(nil, samples)))
			do(w.PhaseEnded(1, 4500*time.Millisecond, int64(len(samples)), 0))
			do(w.PhaseStarted(2, 4600*time.Millisecond))
			do(w.PhaseEnded(2, 4700*time.Millisecond, 0, 0))
			for second := range 5 {
				for node, cpu := range map[string]float64{"node-1": 0.25, "node-2": 0.5, record.ClientNode: 1} {
					do(w.NodeSecond(record.NodeSecond{Node: node, Second: second, Seconds: 1, CPUSeconds: cpu}))
				}
			}
			do(w.Finish(t.Context(), record.Complete, ""))
			_, err = a.writer.ExecContext(t.Context(), "update runs set nodes = 2; "+c.change)
			do(err)
			var want []record.PhaseValue
			if c.want > 0 {
				want = []record.PhaseValue{{RunID: w.ID(), Phase: "create", Name: metric.NodeCPU, Value: c.want}}
			}
			for _, ids := range [][]int64{nil, {w.ID()}} {
				got, err := a.NodeCPU(t.Context(), ids...)
				if diff := cmp.Diff(want, got); diff != "" || err != nil {
					t.Error(err, diff)
				}
			}
		})
	}
}
