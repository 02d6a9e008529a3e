package plot

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// visibleText returns the text that one picture draws, without the file's description.
func visibleText(t *testing.T, picture chart.Figure) string {
	t.Helper()
	var svg bytes.Buffer
	err := picture.Render(&svg, chart.SVG, chart.Slide)
	if err != nil {
		t.Fatal(err)
	}
	var texts []string
	for _, text := range slidetest.Texts(t, picture.Title, svg.Bytes()) {
		texts = append(texts, text.Text)
	}
	return strings.Join(texts, " ")
}

// workloadFor returns a workload that a kind can draw, and the source of its per-run data.
func workloadFor(t *testing.T, k Kind) (*concluded.Workload, sizing.Detailed) {
	t.Helper()
	switch {
	case k.Name == "stability":
		o := openArchive(t, "compat/2ea75c2/archive.db")
		complete, err := selection.Parse("state:complete")
		o.must(err)
		c, err := concluded.OfRead(reader.Runs(t.Context(), o.archive, []int64{7}, complete, NeedsOf(k)))
		o.must(err)
		return c.Workloads[0], o.archive
	case k.ofSizing:
		o := openArchive(t, sizingArchive)
		c, err := concluded.OfRead(reader.Experiment(t.Context(), o.archive, 1, NeedsOf(All...)))
		o.must(err)
		o.must(results.JudgeGates(t.Context(), o.archive, c))
		return c.Workloads[0], o.archive
	case k.needsRunData():
		synthetic := ofTwo
		if k.Name == "timeline" {
			synthetic = ofTwo.only()
		}
		from, all := synthetic.made()
		return comparisontest.Workload(t, all), from
	}
	special := map[string]func() []testRecord{
		"boxplot": costed, "cost": costed, "verdict": costed, "grid": gridded, "hardware": onTwoDisks, "outage": faulted, "recovery": faulted,
		"history": func() []testRecord { return nightly(30, 20, 12) },
	}
	all := only(records(), func(r testRecord) bool { return r.Nodes == 3 || k.Name == "replication" })
	if special[k.Name] != nil {
		all = special[k.Name]()
	}
	return comparisontest.Workload(t, all), &comparisontest.Detailed{}
}

func TestLawEveryPictureShowsItsOrigin(t *testing.T) {
	testenv.Slow(t)
	for i, k := range All {
		t.Run(k.Name, func(t *testing.T) {
			for seed := range uint64(2) {
				random := rand.New(rand.NewPCG(seed, uint64(i)))
				w, from := workloadFor(t, k)
				err := k.Read(t.Context(), from, w)
				if err != nil {
					t.Fatal(err)
				}
				origin := &record.Origin{Kind: record.External, Source: fmt.Sprint("source ", random.Int(), strings.Repeat(" of old", random.IntN(30)))}
				want := "Imported from " + origin.Source
				if seed%2 == 0 {
					origin.Kind = record.Published
					want = "Published in " + origin.Source
				}
				store := w.Runs[random.IntN(len(w.Runs))].Store
				everyStore := random.IntN(2) == 0
				for _, r := range w.Runs {
					if everyStore || r.Store == store {
						r.Origin = origin
					}
				}
				f, err := k.Make(w, Options{Brief: random.IntN(2) == 0})
				if err != nil {
					t.Fatal(err)
				}
				for _, picture := range f.Pictures() {
					text := visibleText(t, picture)
					if !strings.Contains(text, want) || !strings.Contains(text, "benchctl did not measure") {
						t.Errorf("seed %d: %q lacks %q", seed, text, want)
					}
				}
			}
		})
	}
}

// importedAt is a source whose only experiment was created at some time.
type importedAt struct {
	plannedSource
	created time.Time
}

func (a importedAt) Experiments(_ context.Context, ids ...int64) ([]record.Experiment, error) {
	return []record.Experiment{{ID: ids[0], CreatedAt: a.created}}, nil
}

func TestOnlyAKnownDateIsShown(t *testing.T) {
	now := time.Date(2026, 9, 7, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		origin  *record.Origin
		started time.Time
		shown   bool
	}{
		"measured":              {nil, now, true},
		"a dated import":        {&record.Origin{Kind: record.External}, now.Add(-time.Hour), true},
		"an undated import":     {&record.Origin{Kind: record.External}, now.Add(-time.Second), false},
		"a dated publication":   {&record.Origin{Kind: record.Published}, time.Date(2018, 2, 3, 0, 0, 0, 0, time.UTC), true},
		"a year of publication": {&record.Origin{Kind: record.Published}, time.Date(2014, 1, 1, 0, 0, 0, 0, time.UTC), false},
	} {
		w := comparisontest.Workload(t, []testRecord{{Run: 1, Store: "etcd", Nodes: 1, Threads: 1, Op: "set", Ops: 10, Throughput: 10, Started: c.started}})
		w.Runs[0].Origin = c.origin
		err := condition.Read(t.Context(), importedAt{created: now}, w)
		if err != nil {
			t.Fatal(err)
		}
		f := figure("", "", w)
		describe(&f, w)
		for _, text := range []string{methodOf(f), f.Caption[0]} {
			if strings.Contains(text, fmt.Sprint(c.started.Year(), "-")) != c.shown {
				t.Errorf("%s: got %q", name, text)
			}
		}
	}
}

func TestTheRedLineNamesEveryAffectedSetup(t *testing.T) {
	warn := func(r *testRecord, w record.Warning) {
		r.Warnings = append(r.Warnings, w.Text)
		r.WarningDetails = append(r.WarningDetails, w)
	}
	fail := func(r *testRecord) {
		if r.Store == "etcd" && r.Threads == 100 {
			r.Ops, r.Errors = 600, 400
		}
	}
	weaken := func(r *testRecord) {
		if r.Store == "zookeeper" {
			r.Durability = driver.DurableMemory
		}
	}
	const failed = "Of the requests to etcd with 100 threads, 40 % failed."
	const unequal = "Not like for like: writes acknowledged after fsync on a majority for etcd; writes acknowledged in memory of a majority for ZooKeeper."
	for name, c := range map[string]struct {
		edit      func(*testRecord)
		red, grey string
	}{
		"nothing":  {func(*testRecord) {}, "", ""},
		"failures": {fail, failed, ""},
		"fewer failures elsewhere": {func(r *testRecord) {
			fail(r)
			if r.Store == "zookeeper" {
				r.Ops = 980
				r.Errors = 20
			}
		}, "Of the requests to etcd with 100 threads, 40 % failed, and a smaller share of those to ZooKeeper.", ""},
		"one failure": {func(r *testRecord) {
			r.Ops, r.Errors = 10000, 1
		}, "", "Some requests failed."},
		"unequal": {weaken, unequal, ""},
		"both": {func(r *testRecord) {
			fail(r)
			weaken(r)
		}, unequal + " " + failed, ""},
		"overload": {func(r *testRecord) {
			if r.Store == "zookeeper" && r.Threads < 100 {
				warn(r, warning.RateNotReached.New(warning.Fraction(0.5)))
			}
		}, "ZooKeeper with 1 thread or 10 threads did not keep up with the rate.", ""},
		"cold": {func(r *testRecord) {
			if r.Store == "zookeeper" {
				warn(r, warning.ColdStore.New())
			}
		}, "Cold or still warming up: ZooKeeper.", ""},
	} {
		all := edited(only(records(), func(r testRecord) bool { return r.Nodes == 3 }), func(r *testRecord) {
			r.Durability = driver.DurableFsync
			c.edit(r)
		})
		f := figureOf(t, "threads", all)
		var red []string
		for _, line := range f.Warnings {
			red = appendOnce(red, f.Wordings[line])
		}
		if strings.Join(red, " ") != c.red {
			t.Errorf("%s: got %q, want %q", name, red, c.red)
		}
		text := visibleText(t, f.Pictures()[0])
		if !strings.Contains(text, c.red) || !strings.Contains(text, c.grey) {
			t.Errorf("%s: the picture has %q", name, text)
		}
	}
}

func TestAHeadingCountsManyVersionsAndOmitsUnknownReads(t *testing.T) {
	var all []testRecord
	for i := range 4 {
		all = append(all, testRecord{
			Run: int64(i + 1), Store: "alpha", StoreVersion: fmt.Sprint("1.", i), Nodes: 3, Threads: 1, Op: "get", Ops: 10, Throughput: 10,
		})
	}
	w := comparisontest.Workload(t, all)
	for _, r := range w.Runs {
		r.Guarantees.Reads = driver.NotKnown
	}
	heading := condition.Heading(w)
	if !strings.HasPrefix(heading, "4 versions of alpha on 3 nodes") || strings.Contains(heading, "known") {
		t.Errorf("the heading is %q", heading)
	}
	reads := condition.Of(w).Phrase(condition.Reads)
	if reads != "reads of unknown consistency" {
		t.Errorf("the reads are %q", reads)
	}
}

func TestSeveralReadModesAreNamedInFull(t *testing.T) {
	all := edited(only(records(), func(r testRecord) bool { return r.Store == "etcd" && r.Nodes == 3 && r.Op == "set" }), func(r *testRecord) {
		r.Op = "get"
		if r.Threads == 1 {
			r.Reads = driver.Sequential
		}
	})
	got := condition.Of(comparisontest.Workload(t, all)).Phrase(condition.Reads)
	if got != "linearizable reads and local reads in separate runs" {
		t.Errorf("got %q", got)
	}
}

func TestOnlyTheBarOfASubstituteHasARemark(t *testing.T) {
	var all []testRecord
	for i, store := range []string{"etcd", "zookeeper"} {
		all = append(all, testRecord{Run: int64(i + 1), Store: store, Nodes: 3, Threads: 10, Connections: 1,
			Phase: "load", Op: "create-sequential", Ops: 1000, Throughput: float64(100 * (i + 1))})
	}
	remarks := figureOf(t, "answers", all).Panels[0].Marks[0].(chart.Bars).Remarks
	if remarks[0][0] != warning.BuiltByDriver.Remark || remarks[1][0] != "" {
		t.Errorf("remarks: %q", remarks)
	}
}
