package archive

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func unseen(string, int, int) {}

// prune deletes the samples of the given runs, or of all runs.
func prune(t *testing.T, a *Archive, ids ...int64) Pruned {
	t.Helper()
	p, err := a.Prunable(t.Context(), time.Now().Add(time.Hour), ids...)
	if err == nil {
		p, err = a.Prune(t.Context(), p, unseen)
	}
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPruneDropsOnlySamples(t *testing.T) {
	a := openAt(t, eventful(t))
	before := toldBy(t, a)
	if p, err := a.Prunable(t.Context(), time.Now().Add(-time.Hour)); err != nil || len(p.Runs) != 0 {
		t.Errorf("of runs that are older: %+v, %v", p, err)
	}
	p := prune(t, a, 2)
	if !cmp.Equal(p.Runs, []int64{2}) || p.Samples != 3*3*12*40 || p.Bytes == 0 || p.Unused != 0 {
		t.Errorf("%+v", p)
	}
	after := toldBy(t, a)
	for uid, of := range after {
		if of.Account.PrunedAt.IsZero() {
			continue
		}
		of.Account.PrunedAt, of.Chunks = time.Time{}, before[uid].Chunks
		after[uid] = of
	}
	if diff := cmp.Diff(before, after); diff != "" {
		t.Error("something else has changed:", diff)
	}
	sound(t, a)
	if v, err := a.Verify(t.Context(), nil); err != nil || !slices.Contains(v.Notes, "the samples of 1 of 3 runs were dropped, so their results cannot be checked against samples") {
		t.Errorf("%+v, %v", v, err)
	}
	if again := prune(t, a, 2); len(again.Runs) != 0 || again.Samples != 0 {
		t.Errorf("once more: %+v", again)
	}
	if last := prune(t, a); len(last.Runs) != 2 || last.Freed == 0 {
		t.Errorf("the others: %+v", last)
	}
	sound(t, a)
}

func TestPruneSkipsRunInProgress(t *testing.T) {
	a := open(t)
	finished(t, a, 1, 1, 10)
	w, err := begin(t.Context(), a, 2, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := writeLoad(w, 2, 1, 3, 100); err != nil {
		t.Fatal(err)
	}
	for one[int](t, a, "select count(*) from chunks where run_id = ?", w.ID()) < 2*3 {
		time.Sleep(time.Millisecond)
	}
	if p := prune(t, a); !cmp.Equal(p.Runs, []int64{1}) {
		t.Errorf("%+v", p)
	}
	if _, err := loadPhases(w, 2, 1, len(testPhases), 3, 100); err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
		t.Fatal(err)
	}
	if n := one[int](t, a, "select count(*) from samples where run_id = ?", w.ID()); n != 2*3*3*100 {
		t.Errorf("%d samples", n)
	}
	sound(t, a)
}

// TestReadersReportPrunedSamples tries every way of reading samples.
func TestReadersReportPrunedSamples(t *testing.T) {
	a := openAt(t, eventful(t))
	prune(t, a, 2)
	ignored := func(sample.Header, []sample.Sample) {}
	for name, ask := range map[string]func() error{
		"in order": func() error {
			return a.Samples(t.Context(), 2, func(sample.Header, []sample.Sample) error { return nil })
		},
		"side by side":  func() error { return a.Scan(t.Context(), 2, []func(sample.Header, []sample.Sample){ignored, ignored}) },
		"sql":           func() error { return asked(t, a, "select max(latency_ns) from samples where run_id = 2") },
		"sql, all runs": func() error { return asked(t, a, "select count(*) from samples") },
	} {
		err := ask()
		if !errors.Is(err, ErrPruned) || errors.Is(err, ErrArchive) || !strings.Contains(err.Error(), "the samples of run 2 were dropped on "+time.Now().UTC().Format("2006-")) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := asked(t, a, "select count(*) from samples where run_id in (select id from runs where pruned_at is null)"); err != nil {
		t.Error("of runs that have theirs:", err)
	}
}

// asked returns the error from running a query or reading its rows.
func asked(t *testing.T, a *Archive, query string) error {
	t.Helper()
	rows, err := a.Query(t.Context(), query)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
	}
	return rows.Err()
}

// TestPruneRewritesOldArchiveOnce uses an archive without incremental vacuum. The rewrite
// must not block a run in progress.
func TestPruneRewritesOldArchiveOnce(t *testing.T) {
	a := openAt(t, ofSchema(t, 3))
	w, err := begin(t.Context(), a, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	if p := prune(t, a); p.Unused == 0 || p.Samples == 0 {
		t.Errorf("while a run is recorded: %+v", p)
	}
	if err := w.Finish(t.Context(), record.Interrupted, ""); err != nil {
		t.Fatal(err)
	}
	if p := prune(t, a); p.Unused != 0 || p.Freed == 0 || len(p.Runs) != 0 {
		t.Errorf("when it has ended: %+v", p)
	}
	finished(t, a, 1, 4, 4000)
	if p := prune(t, a); p.Unused != 0 || p.Freed < p.Bytes/2 {
		t.Errorf("after the next run: %+v", p)
	}
}
