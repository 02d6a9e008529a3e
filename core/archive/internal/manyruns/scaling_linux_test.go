//go:build !short

package manyruns_test

import (
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/archive/internal/manyruns"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/pages"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/testenv"
)

// generated returns the path of a labelled archive. It is padded, because reads check whole
// tables of a small file.
func generated(t *testing.T, runs int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "many.db")
	if err := errors.Join(manyruns.Write(t.Context(), path, runs, 0, 1), manyruns.Label(t.Context(), path)); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite3", path+"?_synchronous=off")
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec("create table padding as select zeroblob(32 << 20)")
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

// usage counts the bytes that an operation reads from files and allocates.
type usage struct{ read, allocated float64 }

func usageSoFar(t *testing.T) (u usage) {
	t.Helper()
	counters, err := os.ReadFile("/proc/self/io")
	if err == nil {
		_, err = fmt.Sscanf(string(counters), "rchar: %g", &u.read)
	}
	if err != nil {
		t.Fatal(err)
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	u.allocated = float64(memory.TotalAlloc)
	return u
}

func usageOf(t *testing.T, path string, do func(*archive.Archive) error) usage {
	t.Helper()
	a, err := archive.OpenReadOnly(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	before := usageSoFar(t)
	if err := do(a); err != nil {
		t.Fatal(err)
	}
	after := usageSoFar(t)
	return usage{after.read - before.read, after.allocated - before.allocated}
}

func parse(t *testing.T, text string) *selection.Expression {
	t.Helper()
	e, err := selection.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// commands leaves the command lines of pages empty.
type commands struct{ pages.Commands }

func (commands) Runs(string) string { return "" }

// TestLargeArchives limits what each further run adds to the bytes that commands read and
// allocate. A run takes about 6,000 bytes of the file.
func TestLargeArchives(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	// The archives differ by whole experiments, so that their newest experiments have the same size.
	// The front page reads those.
	const runsPerExperiment = 162
	const few = 2000
	const many = few + 38*runsPerExperiment
	// In a larger archive, the front page reads about 20 more pages for the same newest runs. It needs
	// a greater difference in size, so that this constant does not look like growth.
	const most = few + 76*runsPerExperiment
	ctx := t.Context()
	archives := map[int]string{few: generated(t, few), many: generated(t, many), most: generated(t, most)}
	list := func(text string) func(*archive.Archive) error {
		return func(a *archive.Archive) error {
			ids, _, err := comparison.Find(ctx, a, parse(t, text))
			if err != nil {
				return err
			}
			lines, err := a.RunList(ctx, ids...)
			if err != nil {
				return err
			}
			return report.WriteRuns(io.Discard, lines)
		}
	}
	for _, c := range []struct {
		name   string
		runs   int
		perRun usage
		do     func(*archive.Archive) error
	}{
		{"show last", many, usage{10, 10}, func(a *archive.Archive) error {
			id, _, err := a.Newest(ctx)
			if err == nil {
				_, err = a.Account(ctx, id)
			}
			return err
		}},
		{"last:5", many, usage{10, 10}, list("last:5")},
		{"last:5 of a store", many, usage{10, 10}, list("store:etcd last:5")},
		{"an experiment", many, usage{10, 10}, func(a *archive.Archive) error { _, err := a.RunsOf(ctx, 5); return err }},
		{"front page", most, usage{25, 10}, func(a *archive.Archive) error { // counting the runs reads an index
			response := httptest.NewRecorder()
			(&pages.Server{Archive: a, Commands: commands{}}).Handler(ctx).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "http://127.0.0.1/", nil))
			if response.Code != http.StatusOK {
				return fmt.Errorf("status %d: %s", response.Code, response.Body)
			}
			return nil
		}},
		{"selection", many, usage{200, 100}, func(a *archive.Archive) error {
			_, _, err := comparison.Find(ctx, a, parse(t, "store:etcd nodes:3 label.build:b5 state:complete"))
			return err
		}},
		{"runs", many, usage{1800, 700}, list("")},
		{"report", many, usage{2400, 15000}, func(a *archive.Archive) error {
			r, err := results.Of(ctx, a, results.Query{Selection: parse(t, "")})
			if err != nil {
				return err
			}
			return report.Terminal{More: "--notes"}.Print(io.Discard, r.Comparison)
		}},
	} {
		from := usageOf(t, archives[few], c.do)
		to := usageOf(t, archives[c.runs], c.do)
		added := float64(c.runs - few)
		got := usage{(to.read - from.read) / added, (to.allocated - from.allocated) / added}
		t.Logf("%s: %+.0f bytes per run", c.name, got)
		if got.read > c.perRun.read || got.allocated > c.perRun.allocated {
			t.Errorf("%s: %+.0f bytes per run, want at most %+.0f", c.name, got, c.perRun)
		}
		if growth := to.allocated / from.allocated; growth > 1.1*float64(c.runs)/few {
			t.Errorf("%s: %d times the runs allocate %.1f times the memory", c.name, c.runs/few, growth)
		}
	}

	a, err := archive.OpenReadOnly(ctx, archives[many])
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	for _, text := range []string{
		"last:1", "last:700", "last:8000", "last:9000", "store:etcd last:5", "state:failed last:20", "op:delete last:3", "store:etcd,ectd last:2",
		"label.build:b5 last:2", "(label.none:/./ OR nodes:1) last:2", "workload:read-write@1 last:4", "store:none last:1",
	} {
		got, gotMissing, gotErr := comparison.Find(ctx, a, parse(t, text))
		want, wantMissing, wantErr := comparison.Find(ctx, struct{ comparison.Source }{a}, parse(t, text))
		if !slices.Equal(got, want) || !slices.Equal(gotMissing, wantMissing) || fmt.Sprint(gotErr) != fmt.Sprint(wantErr) {
			t.Errorf("%s: the newest runs give %v, %v, %v, but all runs give %v, %v, %v", text, got, gotMissing, gotErr, want, wantMissing, wantErr)
		}
	}
}
