package comparison_test

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

func TestNoTargetPassesAfterAnIncompleteFill(t *testing.T) {
	unfilled := warning.FillIncomplete.New(warning.Phase("fill"), warning.Int("missing", 1), warning.Int("keys", 1000))
	for want, warnings := range map[string][]record.Warning{comparison.TargetPass: nil, comparison.TargetNotJudged: {unfilled}} {
		records := []comparisontest.Record{{
			Run: 1, Store: "s", Nodes: 1, Threads: 1, Phase: "load", Op: "get", Ops: 1000, Throughput: 1000, P50: time.Millisecond,
			Warnings: warning.Texts(warnings), WarningDetails: warnings,
		}}
		c := comparisontest.Compare(t, records)
		err := c.JudgeTargets(t.Context(), measuredSource{m: comparisontest.Measured(t, records)}, []string{"p50<1s"})
		if err != nil || len(c.Targets) != 1 || c.Targets[0].Result != want {
			t.Errorf("%+v, %v; want %s", c.Targets, err, want)
		}
	}
}

func TestFailuresAreExpectedInAPhaseThatEndsWithItsOutage(t *testing.T) {
	for endsPhase, want := range map[bool]record.Severity{true: record.SeverityNote, false: record.SeverityInvalid} {
		l := comparisontest.Workload(t, []comparisontest.Record{{
			Run: 1, Store: "s", Nodes: 1, Threads: 1, Phase: "restart", Op: "set", Ops: 100, Errors: 900, Throughput: 100,
			Faults: []record.Fault{{Phase: "restart", Action: "kill", EndsPhase: endsPhase}},
		}})
		i := slices.IndexFunc(l.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.OperationsFailed.Code })
		if i < 0 || l.Caveats[i].Severity != want {
			t.Errorf("%+v, want the severity %s", l.Caveats, want)
		}
	}
}
