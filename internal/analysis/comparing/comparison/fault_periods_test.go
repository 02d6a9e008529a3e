package comparison_test

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

const withPeriods = `name: w
version: 1
summary: s
source: t
keys: {space: thread}
values: {size: 1}
phases:
  - name: load
    mix: {set: 1}
    for: 4s
    until-recovered: 1m
    faults: [{do: kill, to: all, at: 1s}, {do: replace-member, to: 1, at: 2s}, {do: defragment, to: 2, at: 3s}]
`

func TestRestartCatchUpAndStall(t *testing.T) {
	const s = time.Second
	const pass, fail, notJudged = targetcheck.Pass, targetcheck.Fail, targetcheck.NotJudged
	targets := []string{"restart<30s", "catch-up<30s", "stall<1s"}
	for name, c := range map[string]struct {
		kill    record.Fault
		lost    int
		restart time.Duration // the estimate
		want    string
	}{
		"met":                      {record.Fault{Restart: 4 * s}, 0, 4 * s, pass},
		"missed":                   {record.Fault{Restart: 40 * s}, 0, 40 * s, fail},
		"it never ended":           {record.Fault{Restart: 4 * s, Unended: true}, 0, 0, fail},
		"and the nodes were lost":  {record.Fault{Restart: 4 * s, Unended: true}, 3, 0, fail},
		"the driver cannot tell":   {record.Fault{Unmeasured: "unsupported"}, 0, 0, notJudged},
		"an earlier release's run": {record.Fault{}, 0, 0, notJudged},
	} {
		t.Run(name, func(t *testing.T) {
			c.kill.Action = "kill"
			faults := []record.Fault{c.kill, {Action: "replace-member", CatchUp: 9 * s}, {Action: "defragment", Stall: 2 * s}}
			for i := range faults {
				faults[i].Phase, faults[i].EndsPhase, faults[i].Recovery = "load", true, &record.Recovery{FirstAck: new(s), RateBefore: 100}
			}
			records := []comparisontest.Record{{Run: 1, Store: "s", Nodes: 3, Threads: 1, Phase: "load", Op: "set", Ops: 100, Errors: 900, Throughput: 10, P50: time.Millisecond, Faults: faults, Workload: "w", Definition: withPeriods}}
			compared, measured := comparisontest.Compare(t, records), comparisontest.Measured(t, records)
			measured.Runs[0].LostNodes = c.lost
			if err := targetcheck.Judge(t.Context(), compared.Comparison, comparisontest.AccountSource{Measured: measured}, targets); err != nil {
				t.Fatal(err)
			}
			want := []string{c.want, pass, fail}
			for i, r := range compared.Targets {
				if r.Result != want[i] && (i == 0 || c.lost == 0) {
					t.Errorf("%s: got %+v, want %s", targets[i], r, want[i])
				}
			}
			w := compared.Workloads[0]
			restart, _ := comparison.FindMetric("restart")
			if parts := restart.Parts(w.Workload); len(parts) != 1 || w.Series[0].Answer("restart", parts[0]).Value != float64(c.restart) {
				t.Errorf("parts %v, faults %+v", parts, w.Series[0].Faults)
			}
			if i := slices.IndexFunc(w.Caveats, func(c comparison.Caveat) bool {
				return c.Code == warning.NotRecovered.Code || c.Severity == record.SeverityInvalid
			}); i >= 0 {
				t.Errorf("a phase that ended on purpose has the warning %+v", w.Caveats[i])
			}
		})
	}
}
