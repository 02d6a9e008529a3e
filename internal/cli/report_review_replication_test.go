package cli

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestThreeNodesOrFive(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const µs, ms = time.Microsecond, time.Millisecond
	model := func(slowdown time.Duration) storeModel {
		return storeModel{
			workers:  4,
			read:     slowdown * 5 * ms,
			write:    map[int]time.Duration{1: slowdown * 5 * ms, 3: slowdown * 10 * ms, 5: slowdown * 15 * ms},
			writeCPU: map[int]time.Duration{1: 200 * µs, 3: 210 * µs, 5: 240 * µs},
			readCPU:  map[int]time.Duration{1: 300 * µs, 3: 150 * µs, 5: 110 * µs},
		}
	}
	stores := map[string]storeModel{"alpha": model(2), "beta": model(4)}
	answer := runModelledSuite(t, "compare-stores", stores, "--nodes", "1,3,5", "--threads", "1,4", "--duration", "1s", "--warmup", "200ms")
	const group = "Replication: 1 → 3 → 5 nodes, with 4 threads: "
	r := reviewOf(t, answer.archive)
	cells := cellsOf(r)
	for name, want := range map[string]string{"write": "200 µs → 210 µs → 240 µs", "read": "300 µs → 150 µs → 110 µs"} {
		got := cells[group+"busiest node's CPU per "+name]
		if got != want+" | "+want {
			t.Errorf("a %s costs %q, want %q for both stores", name, got, want)
		}
	}
	latencies := regexp.MustCompile(`^(9\.|10\.).* ms → (19|20)\..* ms → (29|30)\..* ms \|`)
	if !latencies.MatchString(cells[group+"p50 of one thread's writes"]) {
		t.Errorf("the cells are %q", cells)
	}
	ofThroughput := func(row scorecard.Row) bool { return strings.Contains(row.Name, "against 1 node") }
	if !r.Rows[slices.IndexFunc(r.Rows, ofThroughput)].Omitted {
		t.Error("the review prints the throughput on shared cores beside the costs")
	}
	slide := answer.read(t, filepath.Join("slides", "replication.svg"))
	expectMentions(t, slide, "More nodes spread the work of reads, but not of writes")
	for _, view := range []string{slide, string(archiveOutput(t, answer.archive, "report", "1", "--notes"))} {
		expectMentions(t, view, "240 µs", "110 µs", "predicts no", "one thread")
	}

	changeArchive(t, answer.archive, "update runs set setup = json_set(setup, '$.node_cores', 1)")
	cells = cellsOf(reviewOf(t, answer.archive))
	if cells[group+"write throughput"] == "" || cells[group+"busiest node's CPU per write"] != "" {
		t.Errorf("with cores of their own, the cells are %q", cells)
	}
}
