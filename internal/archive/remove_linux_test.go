package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func removeExperiments(ctx context.Context, a *Archive, experiments ...int64) error {
	plan, err := a.PlanRemoval(ctx, experiments)
	if err != nil {
		return err
	}
	return a.Remove(ctx, plan)
}

func deriveNothing(*Archive) error { return nil }

func backupOf(t *testing.T, a *Archive, experiments ...int64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "part.db")
	testenv.Must(t, a.BackupExperiments(t.Context(), path, false, experiments, func(into *Archive) error {
		deriveAll(t, into)
		return nil
	}))
	return path
}

// allRows returns the rows of every table that the migrations create, except for the records of removals.
func allRows(t *testing.T, a *Archive) map[string][]string {
	t.Helper()
	defined, err := definitions(t.Context(), Schema)
	testenv.Must(t, err)
	all := map[string][]string{}
	for _, d := range defined {
		if d.kind == "table" && d.name != removedTable.name && d.name != digestTable.name {
			columns := one[string](t, a, "select group_concat('quote(' || name || ')') from pragma_table_info(?)", d.name)
			all[d.name], err = readTexts(t.Context(), a.reader, "select json_array("+columns+") from "+d.name+" order by 1")
			testenv.Must(t, err)
		}
	}
	return all
}

func expectRows(t *testing.T, a *Archive, want map[string][]string) {
	t.Helper()
	if diff := cmp.Diff(want, allRows(t, a)); diff != "" {
		t.Error(diff)
	}
}

// addMarked adds an experiment that has rows in every table, and a marker in its texts.
func addMarked(t *testing.T, a *Archive, marker string) {
	t.Helper()
	path := fewRows(t, 1, record.Phase{Name: "create"})
	execute(t, path, strings.ReplaceAll(`
		update environments set cpu = 'MARK';
		update workloads set sha256 = 'MARK', source = 'MARK';
		insert into workloads values ('unstarted MARK', 'MARK', 1, '{}', '');
		update experiments set command = 'MARK',
			plan = '{"runs":[{"workload":"create-set-delete@1"},{"workload":"MARK@1"}]}';
		update runs set seal = null, workload_sha256 = 'MARK', labels = '{"a":"MARK"}', error = 'MARK';
		update events set detail = 'MARK';
		update failures set error = 'MARK';
		update hosts set host = 'MARK'`, "MARK", marker))
	testenv.Must(t, mergeFrom(t, a, path).Err())
	run := one[int64](t, a, "select max(id) from runs")
	mustExec(t, a, "insert or ignore into evidence values (?, 0, cast(? as blob))", run, marker)
	_, err := a.Accept(t.Context(), marker, []record.Acceptance{{Run: run, Metric: "p99", Results: 1}})
	testenv.Must(t, err)
	testenv.Must(t, a.SetNote(t.Context(), one[int64](t, a, "select max(id) from experiments"), marker))
	deriveAll(t, a)
}

func TestRemovalAndPartialBackupCoverEveryTable(t *testing.T) {
	a := open(t)
	empty := allRows(t, a)
	addMarked(t, a, "public-marker")
	before := allRows(t, a)
	addMarked(t, a, "private-marker")
	for name, rows := range allRows(t, a) {
		if len(rows) == len(before[name]) {
			t.Errorf("an experiment has no rows in table %s: add some to addMarked", name)
		}
	}
	mustExec(t, a, "create table mine as select 'private-marker' as note")

	path := backupOf(t, a, 1)
	data, err := os.ReadFile(path)
	testenv.Must(t, err)
	for marker, want := range map[string]bool{"public-marker": true, "private-marker": false} {
		if bytes.Contains(data, []byte(marker)) != want {
			t.Errorf("the backup has %s: want %v", marker, want)
		}
	}
	expectRows(t, openReadOnly(t, path), before)

	testenv.Must(t, removeExperiments(t.Context(), a, 2))
	expectRows(t, a, before)
	testenv.Must(t, removeExperiments(t.Context(), a, 1))
	expectRows(t, a, empty)
	expectAnswer(t, a, "select note from mine", "private-marker")
}

func withExperiments(t *testing.T, n int) *Archive {
	t.Helper()
	a := open(t)
	for range n {
		finished(t, a, 1, 1, 10)
	}
	return a
}

func TestNumbersAreNeverUsedAgain(t *testing.T) {
	repair := func(t *testing.T, a *Archive) {
		_, err := Repair(t.Context(), a.Path(), nil)
		testenv.Must(t, err)
	}
	other := withExperiments(t, 1).Path()
	for name, add := range map[string]func(*testing.T, *Archive){
		"run":   func(t *testing.T, a *Archive) { finished(t, a, 1, 1, 10) },
		"merge": func(t *testing.T, a *Archive) { mergeFrom(t, a, other) },
		"import": func(t *testing.T, a *Archive) {
			_, err := a.Import(t.Context(), "benchctl import", external(t, other))
			testenv.Must(t, err)
		},
		"repair": func(t *testing.T, a *Archive) {
			repair(t, a)
			finished(t, a, 1, 1, 10)
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := withExperiments(t, 2)
			testenv.Must(t, removeExperiments(t.Context(), a, 1, 2))
			add(t, a)
			expectAnswer(t, a, "select id, experiment, environment from runs", "3 3 2")
			sound(t, a)
		})
	}
	t.Run("a corrupt run", func(t *testing.T) {
		a := withExperiments(t, 2)
		mustExec(t, a, "update runs set seed = 1 where id = 2")
		repair(t, a)
		finished(t, a, 1, 1, 10)
		expectAnswer(t, a, "select max(id), max(experiment) from runs", "3 3")
		expectNotes(t, a, "repair: experiment 2; run 2")
	})
}

func expectNotes(t *testing.T, a *Archive, want ...string) {
	t.Helper()
	v, err := a.Verify(t.Context(), nil)
	if err != nil || len(v.Problems) > 0 || !slices.EqualFunc(v.Notes, want, strings.Contains) {
		t.Errorf("got %+v (error: %v), want the notes %q", v, err, want)
	}
}

func TestVerifyTellsARemovalFromALoss(t *testing.T) {
	a := withExperiments(t, 5)
	expectNotes(t, openReadOnly(t, backupOf(t, a, 3)), "backup: experiments 1 to 2; runs 1 to 2")
	testenv.Must(t, removeExperiments(t.Context(), a, 1, 2, 5))
	expectNotes(t, a, "runs 1 to 2, 5")
	mustExec(t, a, "delete from runs where id = 4")
	expectNotes(t, a, "runs 1 to 2, 5", "run 4 was deleted or lost")
}

func TestARejectedRemovalChangesNothing(t *testing.T) {
	const trigger = "create trigger mine before delete on runs begin select %s; end"
	for name, c := range map[string]struct {
		afterThePlan string
		want         error
	}{
		"another run": {"update runs set experiment = 1", ErrBusy},
		"an acceptance": {
			"insert into acceptances select 'a', uid, '', '', 0, '', started_at, null from runs", ErrBusy,
		},
		"resumed":               {"update runs set state = 'running'", ErrUnderWay},
		"removed":               {"delete from runs; delete from experiments", ErrNoExperiment},
		"a foreign key":         {"create table mine (run references runs); insert into mine values (1)", ErrArchive},
		"an aborting trigger":   {fmt.Sprintf(trigger, "raise(abort, 'no')"), ErrArchive},
		"a skipping trigger":    {fmt.Sprintf(trigger, "raise(ignore)"), ErrArchive},
		"a trigger that breaks": {fmt.Sprintf(trigger, "unknown()"), ErrArchive},
	} {
		t.Run(name, func(t *testing.T) {
			a := withExperiments(t, 2)
			plan, err := a.PlanRemoval(t.Context(), []int64{1})
			testenv.Must(t, err)
			mustExec(t, a, c.afterThePlan)
			before := allRows(t, a)
			err = a.Remove(t.Context(), plan)
			if !errors.Is(err, c.want) || errors.Is(err, ErrDamaged) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			testenv.Must(t, a.Withdraw(t.Context(), "none")) // the transaction has ended
			expectRows(t, a, before)
		})
	}
}

func TestARunningExperimentIsLeftAlone(t *testing.T) {
	a := withExperiments(t, 1)
	plan, err := a.PlanRemoval(t.Context(), []int64{1})
	testenv.Must(t, err)
	w, err := begin(t.Context(), openAt(t, a.Path()), 1, testPhases)
	testenv.Must(t, err)
	for _, err := range []error{
		removeExperiments(t.Context(), a, 2),
		a.BackupExperiments(t.Context(), a.Path()+".part", false, []int64{2}, deriveNothing),
	} {
		if !errors.Is(err, ErrUnderWay) {
			t.Error(err)
		}
	}
	testenv.Must(t, a.Remove(t.Context(), plan))
	testenv.Must(t, w.Finish(t.Context(), record.Interrupted, ""))
	sound(t, a)
}

func TestARunBeginsAfterItsSharedRowsWereRemoved(t *testing.T) {
	a := withExperiments(t, 1)
	run, err := a.Run(t.Context(), 1)
	testenv.Must(t, err)
	testenv.Must(t, removeExperiments(t.Context(), openAt(t, a.Path()), 1))
	run.Experiment, err = a.BeginExperiment(t.Context(), record.Experiment{Plan: []byte("{}")})
	testenv.Must(t, err)
	w, err := a.BeginRun(t.Context(), run, testPhases)
	testenv.Must(t, err)
	testenv.Must(t, w.Finish(t.Context(), record.Interrupted, ""))
	sound(t, a)
}

func TestAWorkloadStaysWhileAPlanNeedsIt(t *testing.T) {
	a := withExperiments(t, 1)
	_, err := a.BeginExperiment(t.Context(), record.Experiment{Plan: []byte(`{"runs":[{"workload":"create-set-delete@1"}]}`)})
	testenv.Must(t, err)
	testenv.Must(t, removeExperiments(t.Context(), a, 1))
	expectAnswer(t, a, "select count(*) from workloads", "1")
	testenv.Must(t, removeExperiments(t.Context(), a, 2))
	expectAnswer(t, a, "select count(*) from workloads", "0")
}

func TestARemovalDuringAReadIsNoCorruption(t *testing.T) {
	a := withExperiments(t, 3)
	reader := openReadOnly(t, a.Path())
	_, check, err := reader.runsBefore(t.Context(), "read", nil)
	testenv.Must(t, err)
	testenv.Must(t, removeExperiments(t.Context(), a, 3))
	for _, want := range []error{ErrBusy, ErrDamaged} { // a removal explains only one mismatch
		if err := check(2); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	_, err = reader.Verify(t.Context(), func(done, _ int64) {
		if done == 1 {
			testenv.Must(t, removeExperiments(t.Context(), a, 2))
		}
	})
	if !errors.Is(err, ErrBusy) {
		t.Error(err)
	}
}

func TestMergingBackRestoresAnExperimentOfEverySchema(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for version := int64(1); version < Schema; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			old := openReadOnly(t, ofSchema(t, version))
			path := backupOf(t, old, 1)
			plan, err := old.PlanRemoval(t.Context(), []int64{1})
			testenv.Must(t, err)
			closeNow(t, old)
			a := openAt(t, old.Path())
			before := toldBy(t, a)
			testenv.Must(t, a.Remove(t.Context(), plan))
			for _, want := range []int{len(plan.Runs), 0} {
				if merged := mergeFrom(t, a, path); merged.Runs != want {
					t.Errorf("got %+v, want %d runs", merged, want)
				}
			}
			if diff := cmp.Diff(before, toldBy(t, a)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func init() {
	childTasks["move out"] = func(ctx context.Context, path string) error {
		vacuumPages = 8
		a, err := Open(ctx, path)
		if err != nil {
			return err
		}
		err = a.BackupExperiments(ctx, path+".part", false, []int64{1, 2}, func(*Archive) error {
			fmt.Println("copied")
			return nil
		})
		plan, unplanned := a.PlanRemoval(ctx, []int64{1, 2})
		if err != nil || unplanned != nil {
			return errors.Join(err, unplanned)
		}
		fmt.Println("planned")
		err = a.Remove(ctx, plan)
		fmt.Println("removed")
		_, unshrunk := a.Prune(ctx, Pruned{}, unseen)
		return errors.Join(err, unshrunk, a.Close())
	}
}

func TestAKilledRemovalLeavesTheOldStateOrTheNew(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	source := fewRows(t, 3, testPhases...)
	execute(t, source, "update experiments set owner = null") // to the child, this process is still running them
	copied := func() string {
		path := filepath.Join(t.TempDir(), "a.db")
		testenv.Must(t, copyFile(source, path))
		return path
	}
	whole := openAt(t, copied())
	before := allRows(t, whole)
	testenv.Must(t, removeExperiments(t.Context(), whole, 1, 2))
	after := allRows(t, whole)
	for range atLength(10, 100) {
		path := copied()
		killedAtRandom(t, "move out", path, 3)
		a := openReadOnly(t, path)
		sound(t, a)
		if one[bool](t, a, "select count(*) > 0 from removed_numbers") {
			expectRows(t, a, after)
		} else {
			expectRows(t, a, before)
		}
		if beside(path, ".part") {
			part := openReadOnly(t, path+".part")
			sound(t, part)
			expectAnswer(t, part, "select count(*) from runs", "2")
		}
	}
}

// TestRemovalOnFullDisk frees more and more space, so that the disk fills up at different steps.
func TestRemovalOnFullDisk(t *testing.T) {
	testenv.WithoutRace(t)
	directory := tmpfs(t, "size=4m")
	path := filepath.Join(directory, "a.db")
	testenv.Must(t, copyFile(fewRows(t, 2, testPhases...), path))
	a := openAt(t, path)
	before := allRows(t, a)
	part := path + ".part"
	ballast := filepath.Join(directory, "ballast")
	for i, work := range []func() error{
		func() error { return a.BackupExperiments(t.Context(), part, false, []int64{1}, deriveNothing) },
		func() error { return removeExperiments(t.Context(), a, 1) },
	} {
		free := fillUp(t, directory)
		failures := 0
		for err := work(); err != nil; err = work() {
			failures++
			if !errors.Is(err, ErrFull) || i == 0 && beside(part, "") {
				t.Fatalf("step %d, attempt %d: %v", i, failures, err)
			}
			expectRows(t, a, before)
			info, err := os.Stat(ballast)
			testenv.Must(t, err)
			testenv.Must(t, os.Truncate(ballast, info.Size()-32<<10))
		}
		free()
		if failures == 0 {
			t.Errorf("step %d needed no space", i)
		}
	}
	expectAnswer(t, a, "select id from runs", "2")
	mergeFrom(t, a, part)
	expectAnswer(t, a, "select count(*) from runs", "2")
	sound(t, a)
}
