package archive

import (
	"database/sql"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func importable(uid string) External {
	return External{
		UID: uid, StartedAt: time.Now(), EndedAt: time.Now(), Store: "s", Threads: 1, Setup: []byte("{}"), Guarantees: []byte("{}"),
		Workload: uid, WorkloadSHA256: uid, Origin: &record.Origin{Kind: record.External},
		Environment: &record.Environment{CPU: uid},
		Phases:      []record.Phase{{Name: "get"}},
		Summaries:   []record.Summary{{Phase: "get", Op: "get", Throughput: 5}},
		Load:        record.Workload{Name: uid, SHA256: uid, Definition: []byte("{}")},
	}
}

func TestARejectedImportWritesNothing(t *testing.T) {
	a := openAt(t, filepath.Join(t.TempDir(), "a.db"))
	for name, spoil := range map[string]func(*External){
		"year 10000":        func(r *External) { r.StartedAt = time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC) },
		"infinite duration": func(r *External) { r.Summaries[0].Seconds = math.Inf(1) },
		"overflowing count": func(r *External) { r.Summaries[0].Ops, r.Summaries[0].Errors = math.MaxInt64, 1 },
		"failing insert":    func(r *External) { r.Threads = 0 },
	} {
		bad := importable("bad")
		spoil(&bad)
		if _, err := a.Import(t.Context(), "import", []External{importable("good"), bad}); err == nil || errors.Is(err, ErrDamaged) {
			t.Errorf("%s: got %v", name, err)
		}
		if n := one[int64](t, a, "select (select count(*) from runs) + (select count(*) from experiments) + (select count(*) from workloads) + (select count(*) from environments)"); n != 0 {
			t.Errorf("%s left %d rows", name, n)
		}
	}
}

func TestBatchesSkipAndSealLikeSingleRuns(t *testing.T) {
	a := openAt(t, filepath.Join(t.TempDir(), "a.db"))
	const distinct = importBatch/2 + 10
	var runs []External
	for i := range 2 * distinct {
		r := importable(fmt.Sprint(i % 3))
		r.UID = fmt.Sprint((i + 1) / 2 % distinct) // repeats within a batch, and across batches
		r.Environment.Cores = 1 + i%5
		r.Summaries[0].Throughput += float64(i)
		runs = append(runs, r)
	}
	ids, err := a.Import(t.Context(), "import", runs)
	if err != nil || len(ids) != distinct {
		t.Fatalf("imported %d runs, %v; want %d", len(ids), err, distinct)
	}
	const seals = "select group_concat(seal) from runs"
	together := one[string](t, a, seals)
	err = a.commit(t.Context(), "seal", func(tx *sql.Tx) (err error) {
		for _, id := range ids {
			err = errors.Join(err, seal(t.Context(), tx, id, nil))
		}
		return err
	})
	if err != nil || one[string](t, a, seals) != together {
		t.Errorf("sealing each run alone changed the seals: %v", err)
	}
}

// Earlier releases imported and sealed runs that no reader accepts.
func TestMergeSkipsUnreadableImports(t *testing.T) {
	for _, change := range []string{"update summaries set seconds = 1e999 where run_id = 1", "update runs set started_at = '10000-01-01T04:59:59.000Z' where id = 1"} {
		from, into := openAt(t, filepath.Join(t.TempDir(), "from.db")), openAt(t, filepath.Join(t.TempDir(), "into.db"))
		_, err := from.Import(t.Context(), "import", []External{importable("bad"), importable("good")})
		err = errors.Join(err, from.commit(t.Context(), "spoil", func(tx *sql.Tx) error {
			_, err := tx.Exec(change)
			return errors.Join(err, seal(t.Context(), tx, 1, nil))
		}))
		if err != nil {
			t.Fatal(err)
		}
		merged, err := into.Merge(t.Context(), from, MergeOptions{}, func(_, _ int) {})
		if err != nil || merged.Runs != 1 || !errors.Is(merged.Err(), ErrDamaged) {
			t.Errorf("%s: got %+v, %v", change, merged, err)
		}
		if figures, err := into.Figures(t.Context(), true); err != nil || len(figures) != 1 {
			t.Errorf("%s: read %v, %v", change, figures, err)
		}
	}
}

func TestAnAmendmentDoesNotSealAModifiedRun(t *testing.T) {
	a := openAt(t, filepath.Join(t.TempDir(), "a.db"))
	r := importable("run")
	_, err := a.Import(t.Context(), "import", []External{r})
	err = errors.Join(err, a.commit(t.Context(), "modify", func(tx *sql.Tx) error {
		_, err := tx.Exec("update summaries set throughput = 6")
		return err
	}))
	if err != nil {
		t.Fatal(err)
	}
	r.Labels = map[string]string{SourceVersionLabel: "2"}
	_, err = a.Import(t.Context(), "import", []External{r})
	if !errors.Is(err, ErrDamaged) {
		t.Errorf("got %v, want a corrupt archive", err)
	}
}
