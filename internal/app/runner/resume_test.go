package runner_test

import (
	"database/sql"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestResumeRepeatsARunThatLostANode(t *testing.T) {
	testenv.Slow(t)
	for name, c := range map[string]struct {
		paired   bool
		repeated int
	}{
		"one run":      {false, 1},
		"paired round": {true, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec, _, err := runner.Load("testdata/twins.yaml")
			if err != nil {
				t.Fatal(err)
			}
			spec.Paired = c.paired
			r := runner.Runner{Archive: filepath.Join(t.TempDir(), "a.db")}
			first, err := r.Run(t.Context(), spec)
			if err != nil {
				t.Fatal(err)
			}
			// The memory store has no process that could be killed.
			db, err := sql.Open("sqlite3", r.Archive)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			// The last run loses a node, and so does the last run of the resume. A third resume
			// finds nothing to do.
			for _, lost := range []int{1, 1, 0} {
				var before, after int
				if err := db.QueryRowContext(t.Context(), "update runs set lost_nodes = ? where id = (select max(id) from runs) returning id", lost).Scan(&before); err != nil {
					t.Fatal(err)
				}
				got, err := r.Resume(t.Context(), runner.Resumption{Experiment: first.Experiment})
				if err != nil {
					t.Fatal(err)
				}
				if err := db.QueryRowContext(t.Context(), "select max(id) from runs").Scan(&after); err != nil {
					t.Fatal(err)
				}
				if after-before != lost*c.repeated || got.Outcome.Complete != 4 || got.Compared != 4 || got.Attempts.Obstacles() != nil {
					t.Errorf("repeated %d runs, want %d; %d are complete and %d compared, with the attempts %+v",
						after-before, lost*c.repeated, got.Outcome.Complete, got.Compared, got.Attempts)
				}
			}
		})
	}
}
