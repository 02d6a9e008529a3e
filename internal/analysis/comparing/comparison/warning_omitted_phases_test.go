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

const optionalPhase = `name: w
version: 1
summary: s
source: s
keys: {space: thread}
values: {size: 100}
phases:
  - {name: plain, mix: {create: 1}, ops: 1000}
  - {name: compact, optional: true, mix: {create: 1}, ops: 1000, faults: [{do: compact, at: 0s}]}
require: ['plain:p50<1h', 'compact:p50<1h']
`

func TestAnOmittedPhaseDropsOnlyItsOwnTargets(t *testing.T) {
	omitted := warning.PhaseOmitted.New(warning.Phase("compact"), warning.String("reason", "unsupported"))
	busy := warning.BackgroundLoad.New(warning.Phase("compact"), warning.Float("used", 1.8), warning.Cores(2), warning.Fraction(0.9))
	warn := func(r *comparisontest.Record, w record.Warning) {
		w.Text = w.Message
		r.Warnings = []string{w.Text}
		r.WarningDetails = []record.Warning{w}
	}
	for loaded, result := range map[bool]string{false: "pass", true: "not judged"} {
		plain := comparisontest.Record{Run: 1, Store: "etcd", Nodes: 1, Threads: 1, Definition: optionalPhase, Phase: "plain", Op: "create", Ops: 1000, Throughput: 1000, P50: time.Millisecond}
		compact := plain
		compact.Phase = "compact"
		memory := plain
		memory.Run = 2
		memory.Position = 1
		memory.Store = "memory"
		warn(&memory, omitted)
		if loaded {
			warn(&plain, busy) // a run's warnings come from its first record
		}
		records := []comparisontest.Record{plain, compact, memory}
		compared := comparisontest.Compare(t, records)
		if err := targetcheck.Judge(t.Context(), compared.Comparison, comparisontest.AccountSource{Measured: comparisontest.Measured(t, records)}, []string{"compact:p50<2h"}); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range compared.Targets {
			got = append(got, r.Target+" "+r.Result)
		}
		want := []string{"plain:p50<1h pass", "compact:p50<1h " + result, "compact:p50<2h " + result, "plain:p50<1h pass"}
		if !slices.Equal(got, want) {
			t.Errorf("with background load %v: got %q, want %q", loaded, got, want)
		}
	}
}

func TestNoTargetPassesAfterAnIncompleteFill(t *testing.T) {
	unfilled := warning.FillIncomplete.New(warning.Phase("fill"), warning.Int("missing", 1), warning.Int("keys", 1000))
	for want, warnings := range map[string][]record.Warning{targetcheck.Pass: nil, targetcheck.NotJudged: {unfilled}} {
		records := []comparisontest.Record{{
			Run: 1, Store: "s", Nodes: 1, Threads: 1, Phase: "load", Op: "get", Ops: 1000, Throughput: 1000, P50: time.Millisecond,
			Warnings: warning.Texts(warnings), WarningDetails: warnings,
		}}
		c := comparisontest.Compare(t, records)
		err := targetcheck.Judge(t.Context(), c.Comparison, comparisontest.AccountSource{Measured: comparisontest.Measured(t, records)}, []string{"p50<1s"})
		if err != nil || len(c.Targets) != 1 || c.Targets[0].Result != want {
			t.Errorf("%+v, %v; want %s", c.Targets, err, want)
		}
	}
}

func TestFailuresAreExpectedInAPhaseThatEndsWithItsOutage(t *testing.T) {
	for endsPhase, want := range map[bool]record.Severity{true: record.SeverityNote, false: record.SeverityInvalid} {
		w := comparisontest.Workload(t, []comparisontest.Record{{
			Run: 1, Store: "s", Nodes: 1, Threads: 1, Phase: "restart", Op: "set", Ops: 100, Errors: 900, Throughput: 100,
			Faults: []record.Fault{{Phase: "restart", Action: "kill", EndsPhase: endsPhase}},
		}})
		i := slices.IndexFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.OperationsFailed.Code })
		if i < 0 || w.Caveats[i].Severity != want {
			t.Errorf("%+v, want the severity %s", w.Caveats, want)
		}
	}
}
