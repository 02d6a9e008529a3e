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
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/manyruns"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/workload/selection"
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
	// Start with empty buffer pools and keep what they receive. Otherwise the scheduler and the
	// garbage collector decide how often a buffer is allocated.
	processors := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(processors)
	percent := debug.SetGCPercent(-1)
	defer debug.SetGCPercent(percent)
	runtime.GC()
	runtime.GC() // a pool survives one collection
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
type commands struct{ web.Commands }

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
	ctx := t.Context()
	small := generated(t, few)
	large := generated(t, many)
	page := func(path, want string) func(*archive.Archive) error {
		return func(a *archive.Archive) error {
			server := &web.Server{Archive: a, Commands: commands{}}
			response := httptest.NewRecorder()
			server.Handler(ctx).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+path, nil))
			if response.Code != http.StatusOK || !strings.Contains(response.Body.String(), want) {
				return fmt.Errorf("status %d: %s", response.Code, response.Body)
			}
			return nil
		}
	}
	list := func(text string) func(*archive.Archive) error {
		return func(a *archive.Archive) error {
			ids, _, err := reader.Find(ctx, a, parse(t, text))
			if err != nil {
				return err
			}
			lines, err := a.RunList(ctx, ids...)
			if err != nil {
				return err
			}
			return rundetails.WriteRuns(io.Discard, lines)
		}
	}
	for _, c := range []struct {
		name   string
		perRun usage
		do     func(*archive.Archive) error
	}{
		{"show last", usage{10, 10}, func(a *archive.Archive) error {
			id, _, err := a.Newest(ctx)
			if err == nil {
				_, err = a.Account(ctx, id)
			}
			return err
		}},
		{"last:5", usage{10, 10}, list("last:5")},
		{"last:5 of a store", usage{10, 10}, list("store:etcd last:5")},
		{"an experiment", usage{10, 10}, func(a *archive.Archive) error { _, err := a.RunsOf(ctx, 5); return err }},
		{"a page of runs", usage{25, 10}, page("/runs?page=2", `runs?experiment="`)}, // counting the runs reads an index
		{"a page with filters", usage{1200, 100}, page("/runs?experiment=", `name="store" value="etcd"`)},
		{"selection", usage{200, 100}, func(a *archive.Archive) error {
			_, _, err := reader.Find(ctx, a, parse(t, "store:etcd nodes:3 label.build:b5 state:complete"))
			return err
		}},
		{"runs", usage{1800, 800}, list("")},
		{"report", usage{2400, 15000}, func(a *archive.Archive) error {
			r, err := results.Of(ctx, a, results.Query{Selection: parse(t, "")})
			if err != nil {
				return err
			}
			return compose.Printer{More: "--notes"}.Print(io.Discard, r.Comparison)
		}},
	} {
		from := usageOf(t, small, c.do)
		to := usageOf(t, large, c.do)
		const added = many - few
		got := usage{(to.read - from.read) / added, (to.allocated - from.allocated) / added}
		t.Logf("%s: %+.0f bytes per run", c.name, got)
		if got.read > c.perRun.read || got.allocated > c.perRun.allocated {
			t.Errorf("%s: %+.0f bytes per run, want at most %+.0f", c.name, got, c.perRun)
		}
		if growth := to.allocated / from.allocated; growth > 1.1*many/few {
			t.Errorf("%s: %d times the runs allocate %.1f times the memory", c.name, many/few, growth)
		}
	}

	// The front page adds the findings of the newest experiments, which take the same in any archive, apart from a
	// few percent that vary with the width of the rows. Even a scan of the index runs_keys would exceed its limit.
	const maxPerRun = 40
	from := usageOf(t, small, page("/", "Experiments"))
	to := usageOf(t, large, page("/", "Experiments"))
	t.Logf("front page: %+.0f bytes with %d runs, %+.0f with %d", from, few, to, many)
	if to.read > from.read+maxPerRun*(many-few) || to.allocated > 1.1*from.allocated {
		t.Errorf("the front page takes too much more with %d times the runs", many/few)
	}

	a, err := archive.OpenReadOnly(ctx, large)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	for _, text := range []string{
		"last:1", "last:700", "last:8000", "last:9000", "store:etcd last:5", "state:failed last:20", "op:delete last:3", "store:etcd,ectd last:2",
		"label.build:b5 last:2", "(label.none:/./ OR nodes:1) last:2", "workload:read-write@1 last:4", "store:none last:1",
	} {
		got, gotMissing, gotErr := reader.Find(ctx, a, parse(t, text))
		want, wantMissing, wantErr := reader.Find(ctx, struct{ comparison.Source }{a}, parse(t, text))
		if !slices.Equal(got, want) || !slices.Equal(gotMissing, wantMissing) || fmt.Sprint(gotErr) != fmt.Sprint(wantErr) {
			t.Errorf("%s: the newest runs give %v, %v, %v, but all runs give %v, %v, %v", text, got, gotMissing, gotErr, want, wantMissing, wantErr)
		}
	}
}
