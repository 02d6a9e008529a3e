package compose

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestALockThatIsNotTakenOverIsAResultAndNoFailure(t *testing.T) {
	const op, holders = "silence-takeover", 24
	for name, c := range map[string]struct {
		succeeded, waitedOut int64
		isResult             bool
	}{
		"every waiter reached the limit": {0, holders, true},
		"some failed otherwise":          {0, holders - 1, false},
		"some got the lock":              {4, holders - 4, false},
	} {
		var records []comparisontest.Record
		for i, store := range []string{"etcd", "postgres"} {
			for _, op := range []string{"crash-takeover", op} {
				records = append(records, comparisontest.Record{
					Run: int64(i + 1), Experiment: 1, Store: store, Nodes: 3, Threads: holders, Connections: 1, Phase: "takeover", Op: op,
					Ops: holders, Throughput: 2, P50: 4 * time.Second, Max: 5 * time.Second,
					Definition: "{name: w, version: 1, keys: {space: thread}, values: {size: 8}, " +
						"phases: [{name: takeover, ops: 2, mix: {crash-takeover: 1, silence-takeover: 1}}]}",
				})
			}
		}
		w := warning.NotTakenOver.New(
			warning.Phase("takeover"), warning.Ops(op), warning.Count("waiters", c.waitedOut, "waiter"), warning.Duration("limit_ns", 15*time.Second))
		records[2].Warnings, records[2].WarningDetails = []string{w.Text}, []record.Warning{w}
		records[3].Ops, records[3].Errors = c.succeeded, holders-c.succeeded
		text := printPlanned(t, records, []byte("{}"))
		if strings.Contains(text, "not within 15 s") != c.isResult || strings.Contains(text, "operations failed") == c.isResult {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}
