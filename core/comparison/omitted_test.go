package comparison_test

import (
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
