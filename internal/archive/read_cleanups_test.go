package archive

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

// lockedWithFailedDelete archives a run of a mix as an older plugin reports it: a lock, its unlock, and a failed delete.
func lockedWithFailedDelete(t *testing.T, mix string) *Archive {
	t.Helper()
	ctx := t.Context()
	a := open(t)
	source := "name: w\nversion: 1\nkeys: {space: shared, count: 1}\nvalues: {size: 8}\nphases: [{name: busy, for: 1s, mix: " + mix + "}]\n"
	d, err := workload.Parse("w", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	environment, err := a.Environment(ctx, record.Environment{CPU: "test cpu", Cores: 2})
	experiment, beginErr := a.BeginExperiment(ctx, record.Experiment{Plan: json.RawMessage(`{}`)})
	err = errors.Join(err, beginErr, a.Workload(ctx, record.Workload{Name: "w", Version: 1, SHA256: d.SHA256(), Definition: json.RawMessage(`{}`), Source: source}))
	if err != nil {
		t.Fatal(err)
	}
	w, err := a.BeginRun(ctx, record.Run{
		Experiment: experiment, Store: "memory", Nodes: 1, Threads: 1, Setup: json.RawMessage(`{}`), Guarantees: json.RawMessage(`{}`),
		Workload: "w", WorkloadVersion: 1, WorkloadSHA256: d.SHA256(), Environment: environment,
	}, []record.Phase{{Name: "busy"}})
	if err != nil {
		t.Fatal(err)
	}
	samples := []sample.Sample{
		{Intended: 10, Start: 10, Latency: 5, Op: sample.OpLock},
		{Intended: 20, Start: 20, Latency: 5, Op: sample.OpUnlock},
		{Intended: 30, Start: 30, Latency: 5, Op: sample.OpDelete, Status: sample.Unavailable},
	}
	err = errors.Join(
		w.Started(time.Now(), ""),
		w.PhaseStarted(0, 0),
		w.Chunk(sample.Header{Count: len(samples)}, sample.NewEncoder().Append(nil, samples)),
		w.AddWarnings(warning.OperationNeverSucceeded.New(warning.Phase("busy"), warning.Ops("delete"), warning.Int("failed", 1), warning.Detail("down"))),
		w.PhaseEnded(0, time.Second, 3, 0),
		w.Finish(ctx, record.Complete, ""),
	)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestOnlyRequestedDeletesInvalidate(t *testing.T) {
	for mix, want := range map[string]bool{"{lock: 1}": false, "{election: 1}": false, "{lock: 1, create: 1, delete: 1}": true} {
		ctx := t.Context()
		a := lockedWithFailedDelete(t, mix)
		account, accountErr := a.Account(ctx, 1)
		compared, comparedErr := a.Compared(ctx)
		figures, figuresErr := a.Figures(ctx, false)
		lines, linesErr := a.Lines(ctx)
		var selected []string
		err := a.Values(ctx, []string{"invalid"}, func(_ int64, values []string) { selected = append(selected, values[0]) })
		err = errors.Join(err, accountErr, comparedErr, figuresErr, linesErr)
		if err != nil {
			t.Fatal(err)
		}
		deletes := func(s record.Summary) bool { return s.Op == "delete" }
		for reader, got := range map[string]bool{
			"the account's warning":   account.WarningDetails[0].Code != warning.CleanupFailed.Code,
			"the account's summaries": slices.ContainsFunc(account.Summaries, deletes),
			"the account's failures":  len(account.Failures) > 0,
			"the compared warning":    warning.OfRun(&compared[0])[0].Severity == record.SeverityInvalid,
			"the compared summaries":  slices.ContainsFunc(figures, deletes),
			"the list's state":        lines[0].Invalid,
			"the list's failures":     lines[0].Errors > 0,
			"the selection":           slices.Contains(selected, strconv.FormatBool(true)),
		} {
			if got != want {
				t.Errorf("%s: the delete counts in %s: %t, want %t", mix, reader, got, want)
			}
		}
		if !want && (lines[0].Ops != 1 || lines[0].Throughput != figures[0].Throughput) {
			t.Errorf("%s: the list has %d operations at %g/s, want only the lock", mix, lines[0].Ops, lines[0].Throughput)
		}
		if n := one[int](t, a, "select count(*) from summaries"); n != 3 {
			t.Errorf("%s: SQL has %d summaries, want 3", mix, n)
		}
		sound(t, a)
	}
}
