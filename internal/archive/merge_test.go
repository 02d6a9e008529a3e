package archive

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func silent(int, int) {}

// mergeFrom merges the archive at path into another.
func mergeFrom(t *testing.T, into *Archive, path string) Merged {
	t.Helper()
	from, err := OpenReadOnly(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	m, err := into.Merge(t.Context(), from, MergeOptions{}, silent)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// content is all of a run's archived data, including its raw chunks but excluding ids that
// are local to the archive.
type content struct {
	Account       record.Account
	ThreadSeconds []record.ThreadSecond
	NodeSeconds   []record.NodeSecond
	Histograms    string
	Chunks        string
}

// toldBy returns the content of an archive's finished runs, by uid.
func toldBy(t *testing.T, a *Archive) map[string]content {
	t.Helper()
	runs, err := a.Runs(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]content{}
	for _, r := range runs {
		if r.EndedAt.IsZero() {
			continue
		}
		var of content
		var errs [4]error
		of.Account, errs[0] = a.Account(t.Context(), r.ID)
		of.ThreadSeconds, errs[1] = a.ThreadSeconds(t.Context(), r.ID)
		of.NodeSeconds, errs[2] = a.NodeSeconds(t.Context(), r.ID)
		histograms, chunks := sha256.New(), sha256.New()
		errs[3] = errors.Join(
			a.Histograms(t.Context(), func(s record.Summary) error {
				_, err := histograms.Write(s.HDR)
				return err
			}, r.ID),
			a.chunks(t.Context(), r.ID, func(_ int64, h sample.Header, data []byte) error {
				_, err := fmt.Fprintf(chunks, "%v %x\n", h, data)
				return err
			}))
		if err := errors.Join(errs[:]...); err != nil {
			t.Fatal(err)
		}
		of.Histograms, of.Chunks = fmt.Sprintf("%x", histograms.Sum(nil)), fmt.Sprintf("%x", chunks.Sum(nil))
		for i := range of.ThreadSeconds {
			of.ThreadSeconds[i].RunID = 0
		}
		for i := range of.NodeSeconds {
			of.NodeSeconds[i].RunID = 0
		}
		account := &of.Account
		account.ID, account.Experiment, account.Run.Environment, account.Environment.ID = 0, 0, 0, 0
		for i := range account.Summaries {
			account.Summaries[i].RunID = 0
		}
		for i := range account.Phases {
			account.Phases[i].RunID = 0
		}
		for i := range account.Verdicts {
			account.Verdicts[i].RunID = 0
		}
		for i := range account.Failures {
			account.Failures[i].RunID = 0
		}
		for i := range account.Events {
			account.Events[i].RunID = 0
		}
		for i := range account.Faults {
			account.Faults[i].RunID = 0
		}
		for i := range account.Hosts {
			account.Hosts[i].RunID = 0
		}
		for i := range account.Clocks {
			account.Clocks[i].RunID = 0
		}
		all[r.UID] = of
	}
	return all
}

func TestArchivesOfEverySchemaMerge(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	into := open(t)
	finished(t, into, 1, 2, 50)
	wanted := toldBy(t, into)
	killed := 0
	for version := int64(1); version <= Schema; version++ {
		path := filepath.Join(t.TempDir(), "new.db")
		if version < Schema {
			path = ofSchema(t, version)
		} else {
			a := openAt(t, path)
			finished(t, a, 2, 3, 50)
			closeNow(t, a)
		}
		before := files(t, path)
		from := openReadOnly(t, path)
		settled := openAt(t, tampered(t, path, "select 1")) // the merge must finish a killed run as Open does
		killed += len(settled.Changes().Settled)
		there, lacking := toldBy(t, settled), 0
		for uid, of := range there {
			if _, here := wanted[uid]; !here { // some fixtures are copies of the same archive
				wanted[uid] = of
				lacking++
			}
		}
		expected, err := Lacking(t.Context(), into, from, from)
		if err != nil {
			t.Fatal(err)
		}
		merged, err := into.Merge(t.Context(), from, MergeOptions{}, silent)
		if err != nil || merged.Runs != lacking || merged.Present != len(there)-lacking || merged.Err() != nil {
			t.Errorf("schema %d: %+v, %v; it has %d runs, %d of them lacking", version, merged, err, len(there), lacking)
		}
		if diff := cmp.Diff(expected[0], merged, cmp.AllowUnexported(LeftOut{})); diff != "" {
			t.Errorf("schema %d: it was said that other things would come: %s", version, diff)
		}
		if expected[1].Runs != 0 || expected[1].Present != len(there) || expected[1].Experiments != 0 {
			t.Errorf("schema %d: the same archive would come twice: %+v", version, expected[1])
		}
		closeNow(t, from)
		if diff := cmp.Diff(before, files(t, path)); diff != "" {
			t.Errorf("schema %d: the other archive has changed: %s", version, diff)
		}

		// Merge again, before and after upgrading the source.
		for range 2 {
			again := mergeFrom(t, into, path)
			if again.Runs+again.Experiments+again.Workloads+again.Environments > 0 || again.Present != len(there) || again.Samples > 0 || again.Err() != nil {
				t.Errorf("schema %d, merged again: %+v", version, again)
			}
			if _, err := prepare(t.Context(), path); err != nil {
				t.Fatal(err)
			}
		}
	}
	if diff := cmp.Diff(wanted, toldBy(t, into)); diff != "" {
		t.Error(diff)
	}
	if killed != 1 { // in the schema 3 fixture
		t.Errorf("%d runs were killed", killed)
	}
	for _, table := range []string{"runs", "experiments"} {
		if n := one[int](t, into, "select count(*) - count(distinct uid) from "+table); n != 0 {
			t.Errorf("%d %s are there twice", n, table)
		}
	}
	if n := one[int](t, into, "select count(*) from pragma_foreign_key_check"); n != 0 {
		t.Errorf("%d broken references", n)
	}
}

// TestMergeJoinsSplitExperiment resumes one experiment in two copies of an archive.
func TestMergeJoinsSplitExperiment(t *testing.T) {
	a, b := open(t), filepath.Join(t.TempDir(), "b.db")
	w, err := begin(t.Context(), a, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context(), record.Interrupted, ""); err != nil {
		t.Fatal(err)
	}
	if err := a.Backup(t.Context(), b, false, silent); err != nil {
		t.Fatal(err)
	}
	other := openAt(t, b)
	for _, into := range []*Archive{a, other} {
		finished(t, into, 1, 1, 10)
		run, err := into.Run(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		more, err := into.BeginRun(t.Context(), run, testPhases)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := writeLoad(more, 1, len(testPhases), 1, 10); err != nil {
			t.Fatal(err)
		}
		if err := more.Finish(t.Context(), record.Complete, ""); err != nil {
			t.Fatal(err)
		}
	}
	running, err := begin(t.Context(), other, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	m := mergeFrom(t, a, b)
	if m.Runs != 2 || m.Present != 1 || m.Experiments != 2 || m.Workloads+m.Environments != 0 || len(m.LeftOut) != 1 || m.LeftOut[0].RunID != running.ID() || !errors.Is(m.Err(), ErrLeftBehind) {
		t.Errorf("%+v", m)
	}
	runs, err := a.RunsOf(t.Context(), 1)
	if err != nil || len(runs) != 3 {
		t.Errorf("the experiment has %d runs, %v", len(runs), err)
	}
	sound(t, a)
	if err := running.Finish(t.Context(), record.Interrupted, ""); err != nil {
		t.Fatal(err)
	}
	if m := mergeFrom(t, a, b); m.Runs != 1 || m.Present != 3 || len(m.LeftOut) != 0 {
		t.Errorf("when the run had ended: %+v", m)
	}
}

func TestMergeWorkloadsWithSameName(t *testing.T) {
	a, path := open(t), filepath.Join(t.TempDir(), "b.db")
	finished(t, a, 1, 1, 10)
	b := openAt(t, path)
	w := record.Workload{Name: "create-set-delete", Version: 1, SHA256: "of another", Definition: json.RawMessage(`{"name":"create-set-delete","x":1}`)}
	if err := b.Workload(t.Context(), w); err != nil {
		t.Fatal(err)
	}
	if m := mergeFrom(t, a, path); m.Workloads != 1 {
		t.Errorf("%+v", m)
	}
	found, err := a.Workloads(t.Context())
	if err != nil || len(found) != 2 || found[0].Name != found[1].Name || found[0].SHA256 == found[1].SHA256 {
		t.Errorf("%+v, %v", found, err)
	}
	if err := a.Workload(t.Context(), w); err != nil {
		t.Errorf("a workload that came cannot be run: %v", err)
	}
}

func TestMergeSkipsCorruptRuns(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	whole := eventful(t) // three runs
	for name, c := range map[string]struct{ change, why string }{
		"a lost chunk":     {"delete from chunks where run_id = 2 and first > 0", "in its chunks"},
		"a lost summary":   {"delete from summaries where run_id = 2 and phase = 'mixed'", "in its summaries"},
		"a lost phase":     {"delete from phases where run_id = 2 and phase = 1", "FOREIGN KEY"},
		"a changed chunk":  {"update chunks set data = cast(data || x'00' as blob) where run_id = 2 and first = 0 and phase = 1", "checksum"},
		"a changed figure": {"update runs set nodes = 5 where id = 2", "its rows in table runs were modified"},
		"no experiment":    {"delete from experiments where id = 2", "FOREIGN KEY"},
		"unreadable label": {"update runs set labels = '[1]' where id = 2", "labels"},
	} {
		t.Run(name, func(t *testing.T) {
			into := open(t)
			m := mergeFrom(t, into, tampered(t, whole, c.change))
			if m.Runs != 2 || len(m.LeftOut) != 1 || m.LeftOut[0].RunID != 2 || !strings.Contains(m.LeftOut[0].Why, c.why) || !errors.Is(m.Err(), ErrDamaged) {
				t.Errorf("%+v, %v", m, m.Err())
			}
			sound(t, into)
		})
	}
}

// TestNothingDamagedComes merges archives with flipped bits, lost pages or a truncated
// end. Copied samples must be unchanged, and skipped runs must be reported.
func TestNothingDamagedComes(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	path := eventful(t)
	whole := toldBy(t, openReadOnly(t, path))
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const page = 4096
	came := 0
	for range atLength(8, 200) {
		damaged := slices.Clone(data)
		at := page + rand.IntN(len(data)-page)
		switch rand.IntN(5) {
		case 0:
			damaged = damaged[:at]
		case 1, 2:
			clear(damaged[at/page*page:][:page])
		default:
			damaged[at] ^= 1 << rand.IntN(8)
		}
		path := filepath.Join(t.TempDir(), "damaged.db")
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		from, err := OpenReadOnly(t.Context(), path)
		if err != nil {
			if !errors.Is(err, ErrDamaged) {
				t.Errorf("place %d: %v", at, err)
			}
			continue
		}
		into := open(t)
		m, err := into.Merge(t.Context(), from, MergeOptions{}, silent)
		if err != nil && !errors.Is(err, ErrDamaged) || err == nil && m.Runs+len(m.LeftOut) != len(whole) {
			t.Errorf("place %d: %+v, %v", at, m, err)
		}
		sound(t, into)
		came += m.Runs
		for uid, is := range toldBy(t, into) {
			if is.Chunks != whole[uid].Chunks {
				t.Errorf("place %d: the samples of run %s are others", at, uid)
			}
		}
		closeNow(t, from)
		closeNow(t, into)
	}
	t.Log(came, "runs came")
}

func TestMergeKeepsExistingRunOnConflict(t *testing.T) {
	whole := eventful(t)
	// Run 1 is sealed only in the destination, run 2 has different seals, and run 3 has
	// different states.
	a := openAt(t, tampered(t, whole, "update runs set seal = iif(id = 3, null, 'x'), state = iif(id = 3, 'interrupted', state)"))
	m := mergeFrom(t, a, tampered(t, whole, "update runs set seal = iif(id = 1, null, 'y'), store = 'changed'"))
	if m.Runs != 0 || m.Present != 1 || len(m.LeftOut) != 2 || m.LeftOut[0].RunID != 2 || m.LeftOut[1].RunID != 3 || !errors.Is(m.Err(), ErrLeftBehind) {
		t.Errorf("%+v, %v", m, m.Err())
	}
	if n := one[int](t, a, "select count(*) from runs where store = 'changed'"); n != 0 {
		t.Errorf("%d runs were changed", n)
	}
}

// TestMergeChecksSealInDestination merges a run whose experiment has been modified in the
// destination.
func TestMergeChecksSealInDestination(t *testing.T) {
	whole := eventful(t)
	a := openAt(t, tampered(t, whole, "pragma foreign_keys = on; delete from runs where id = 2; update experiments set command = 'x' where id = 2"))
	m := mergeFrom(t, a, whole)
	if m.Runs != 0 || m.Present != 2 || len(m.LeftOut) != 1 || !strings.Contains(m.LeftOut[0].Why, "the run's rows in table experiments were modified in one of the two archives") {
		t.Errorf("%+v", m)
	}
}

func TestInterruptedMergeResumes(t *testing.T) {
	a, from := open(t), openReadOnly(t, eventful(t))
	ctx, cancel := context.WithCancel(t.Context())
	if _, err := a.Merge(ctx, from, MergeOptions{}, func(int, int) { cancel() }); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if n := one[int](t, a, "select count(*) from runs"); n != 1 {
		t.Errorf("%d runs have come", n)
	}
	sound(t, a)
	m, err := a.Merge(t.Context(), from, MergeOptions{}, silent)
	if err != nil || m.Runs != 2 || m.Present != 1 {
		t.Errorf("%+v, %v", m, err)
	}
	if diff := cmp.Diff(toldBy(t, from), toldBy(t, a)); diff != "" {
		t.Error(diff)
	}
	sound(t, a)
}
