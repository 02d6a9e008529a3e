package archive

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const deadOwner = `'{"boot":"another machine","pid":1,"started":1}'`

// stagesOfARun returns copies of an archive that were made on another machine during its only run, and after it.
// The second and third copies have the same samples.
func stagesOfARun(t *testing.T) (paths []string) {
	t.Helper()
	a := open(t)
	w, err := begin(t.Context(), a, 2, testPhases)
	testenv.Must(t, err)
	keepCopy := func() {
		path := filepath.Join(t.TempDir(), "stage.db")
		testenv.Must(t, a.Backup(t.Context(), path, false, silent))
		paths = append(paths, path)
	}
	// Rows are committed in order, so an event shows that the earlier ones have arrived.
	commit := func() {
		testenv.Must(t, w.Event(record.Event{Kind: "mark"}))
		for one[int](t, a, "select count(*) from events where kind = 'mark'") < len(paths) {
			time.Sleep(time.Millisecond)
		}
		keepCopy()
	}
	keepCopy()
	testenv.Must(t, w.Started(time.Now(), ""))
	_, err = loadPhases(w, 2, 0, 1, 2, 10)
	testenv.Must(t, err)
	testenv.Must(t, w.Profile(record.Profile{Phase: "warm", Node: "n1", Kind: "cpu", Format: "pprof", Data: []byte("profile")}))
	commit()
	commit()
	_, err = loadPhases(w, 2, 1, len(testPhases), 2, 10)
	testenv.Must(t, err)
	testenv.Must(t, w.Finish(t.Context(), record.Complete, ""))
	keepCopy()
	for _, path := range paths {
		execute(t, path, "update runs set owner = "+deadOwner+" where state = 'running'")
	}
	return paths
}

func pruneAll(t *testing.T, a *Archive) {
	t.Helper()
	prunable, err := a.Prunable(t.Context(), time.Now().Add(time.Hour))
	testenv.Must(t, err)
	_, err = a.Prune(t.Context(), prunable, func(string, int, int) {})
	testenv.Must(t, err)
}

// TestLawASuccessfulMergeLeavesNothingBehind merges random sequences of killed, finished and pruned copies of a run,
// and prunes the destination now and then.
func TestLawASuccessfulMergeLeavesNothingBehind(t *testing.T) {
	testenv.Slow(t)
	type source struct {
		archive *Archive
		stage   int
		pruned  bool
	}
	var sources []source
	var contents []map[string]content // by stage
	for stage, path := range stagesOfARun(t) {
		settled := openAt(t, tampered(t, path, "select 1"))
		contents = append(contents, toldBy(t, settled))
		sources = append(sources, source{openReadOnly(t, path), stage, false}, source{settled, stage, false})
		if stage > 0 { // the first has no samples
			pruned := fullCopy(t, settled)
			pruneAll(t, pruned)
			sources = append(sources, source{pruned, stage, true})
		}
	}
	random := rand.New(rand.NewPCG(15, 8))
	for range atLength(25, 500) {
		into := open(t)
		held := source{stage: -1}
		var steps []string
		for range 5 {
			if held.stage > 0 && random.IntN(3) == 0 {
				pruneAll(t, into)
				held.pruned = true
			}
			from := sources[random.IntN(len(sources))]
			options := MergeOptions{SkipRemoved: random.IntN(3) == 0}
			steps = append(steps, fmt.Sprint(held.stage, held.pruned, from.stage, from.pruned, options.SkipRemoved))
			merged := expectRemoved(t, into, from.archive, options)
			wantsSamples := held.pruned && !from.pruned && from.stage > 0 && !options.SkipRemoved
			if from.stage > held.stage || from.stage == held.stage && wantsSamples {
				held = from
			}
			if errors.Is(merged.Err(), ErrLeftBehind) != (wantsSamples && held.pruned) || errors.Is(merged.Err(), ErrDamaged) {
				t.Fatalf("%q: got %+v", steps, merged)
			}
			sound(t, into)
			expectHeld(t, into, contents[held.stage], held.pruned)
			if t.Failed() {
				t.Fatalf("after %q", steps)
			}
		}
		closeNow(t, into)
	}
}

// expectHeld checks that an archive has exactly one run, under its first number.
func expectHeld(t *testing.T, a *Archive, want map[string]content, pruned bool) {
	t.Helper()
	expectAnswer(t, a, "select group_concat(id), count(ended_at) from runs", "1 1")
	for uid, got := range toldBy(t, a) {
		if got.Account.PrunedAt.IsZero() == pruned {
			t.Errorf("the run was pruned at %v", got.Account.PrunedAt)
		}
		if pruned {
			got.Account.PrunedAt = time.Time{}
			got.Chunks = want[uid].Chunks
		}
		if diff := cmp.Diff(want[uid], got); diff != "" {
			t.Error(diff)
		}
	}
	expectAnswer(t, a, "select (select count(*) from profiles) = exists (select 1 from chunks)", "1")
}

func TestMergeOfAKilledRun(t *testing.T) {
	stages := stagesOfARun(t)
	killed, complete := stages[1], stages[len(stages)-1]
	t.Run("a lost chunk is noticed", func(t *testing.T) {
		into := open(t)
		merged := mergeFrom(t, into, tampered(t, killed, "delete from chunks where first = 0 and thread = 0"))
		if merged.Runs != 0 || !errors.Is(merged.Err(), ErrDamaged) {
			t.Errorf("got %+v", merged)
		}
		sound(t, into)
	})
	t.Run("a corrupt copy replaces nothing", func(t *testing.T) {
		into := openAt(t, tampered(t, killed, "select 1"))
		before := allRows(t, into)
		merged := mergeFrom(t, into, tampered(t, complete, "update runs set nodes = 5"))
		if len(merged.Replaced) > 0 || !errors.Is(merged.Err(), ErrDamaged) {
			t.Errorf("got %+v", merged)
		}
		expectRows(t, into, before)
	})
	t.Run("a replacement keeps the user's rows and outdates the leads", func(t *testing.T) {
		into := openAt(t, tampered(t, killed, `create table mine (run references runs (id) on delete cascade);
			insert into mine values (1); insert into derivations values (1, 'of the killed run', null)`))
		merged := mergeFrom(t, into, complete)
		if !slices.Equal(merged.Replaced, []int64{1}) || merged.Err() != nil {
			t.Errorf("got %+v", merged)
		}
		expectAnswer(t, into, "select state, (select count(*) from mine), (select count(*) from derivations) from runs", "complete 1 0")
	})
}

func TestMergeCompletesTheDestinationsCopy(t *testing.T) {
	whole := open(t)
	finished(t, whole, 1, 2, 10)
	pruned := fullCopy(t, whole)
	pruneAll(t, pruned)
	for change, from := range map[string]*Archive{"delete from chunks where first > 0": whole, "delete from evidence": pruned} {
		into := fullCopy(t, from)
		mustExec(t, into, change)
		testenv.Must(t, expectRemoved(t, into, from, MergeOptions{}).Err())
		const counts = "select (select count(*) from chunks) || ' ' || (select count(*) from evidence)"
		expectAnswer(t, into, counts, one[string](t, from, counts))
		sound(t, into)
	}
}

func TestMergeFailsForDataThatItCannotCopy(t *testing.T) {
	boot, err := bootIdentity(t.Context())
	testenv.Must(t, err)
	started, _, err := processStart(t.Context(), os.Getppid())
	testenv.Must(t, err)
	liveOwner := fmt.Sprintf(`'{"boot":%q,"pid":%d,"started":%d}'`, boot, os.Getppid(), started)
	const table = `create table "my ""own""" (a, "b c"); `
	const row = table + `insert into "my ""own""" values (1, x'00');`
	a := importNamed(t, open(t), "run")
	closeNow(t, a)
	for name, c := range map[string]struct {
		source, destination string
		want                error
	}{
		"an experiment between two runs": {source: "update experiments set owner = " + liveOwner, want: ErrLeftBehind},
		"an experiment that has ended":   {source: "update experiments set owner = " + deadOwner},
		"an empty table and a view":      {source: table + "create view mine as select 1"},
		"a table":                        {source: row, want: ErrLeftBehind},
		"a table with other rows":        {source: row, destination: row + `update "my ""own""" set a = 2`, want: ErrLeftBehind},
		"a table that was copied":        {source: row, destination: row + `insert into "my ""own""" values (0, 0)`},
		"a column":                       {source: "alter table runs add column mine text", want: ErrLeftBehind},
		"fewer imported values":          {source: "update summaries set p90_ns = null", destination: "update summaries set p90_ns = 1"},
		"more imported values":           {source: "update summaries set p90_ns = 1", destination: "update summaries set p90_ns = null", want: ErrLeftBehind},
	} {
		into := openAt(t, tampered(t, a.Path(), "select 1; "+c.destination))
		merged := expectRemoved(t, into, openReadOnly(t, tampered(t, a.Path(), c.source)), skipRemoved)
		if !errors.Is(merged.Err(), c.want) {
			t.Errorf("%s: got %+v, want %v", name, merged, c.want)
		}
	}
}
