package answers_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestThreeNodesOrFive(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const µs, ms = time.Microsecond, time.Millisecond
	model := func(slowdown time.Duration) clitest.StoreModel {
		return clitest.StoreModel{
			Workers:  4,
			Read:     slowdown * 5 * ms,
			Write:    map[int]time.Duration{1: slowdown * 5 * ms, 3: slowdown * 10 * ms, 5: slowdown * 15 * ms},
			WriteCPU: map[int]time.Duration{1: 200 * µs, 3: 210 * µs, 5: 240 * µs},
			ReadCPU:  map[int]time.Duration{1: 300 * µs, 3: 150 * µs, 5: 110 * µs},
		}
	}
	stores := map[string]clitest.StoreModel{"alpha": model(2), "beta": model(4)}
	answer := clitest.RunModelledSuite(t, "compare-stores", stores, "--nodes", "1,3,5", "--threads", "1,4", "--duration", "1s", "--warmup", "200ms")
	slide := answer.Read(t, filepath.Join("slides", "replication.svg"))
	clitest.ExpectMentions(t, slide, "CPU time per write", "CPU time per read")
	for _, view := range []string{slide, string(clitest.ArchiveOutput(t, answer.Archive, "report", "1", "--notes"))} {
		clitest.ExpectMentions(t, view, "200 µs", "210 µs", "240 µs", "300 µs", "150 µs", "110 µs", "predicts no", "one thread")
	}

	changeArchive(t, answer.Archive, "update runs set setup = json_set(setup, '$.node_cores', 1)")
	notes := string(clitest.ArchiveOutput(t, answer.Archive, "report", "1", "--notes"))
	if !strings.Contains(notes, "write throughput") || strings.Contains(notes, "busiest node's CPU per write") {
		t.Errorf("with cores of their own, the answer is:\n%s", notes)
	}
}
