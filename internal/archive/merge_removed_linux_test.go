package archive

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var skipRemoved = MergeOptions{SkipRemoved: true}

// expectRemoved merges, and checks the restored or skipped experiments, and that a dry run agrees.
func expectRemoved(t *testing.T, into, from *Archive, options MergeOptions, want ...RemovedExperiment) Merged {
	t.Helper()
	dry, err := LackingWith(t.Context(), into, options, from)
	testenv.Must(t, err)
	merged, err := into.Merge(t.Context(), from, options, silent)
	testenv.Must(t, err)
	if diff := cmp.Diff(dry[0], merged, cmpopts.IgnoreFields(RemovedExperiment{}, "RestoredAs"), cmp.AllowUnexported(LeftOut{})); diff != "" {
		t.Error("the dry run differs:", diff)
	}
	got, other := merged.Restored, merged.Skipped
	if options.SkipRemoved {
		got, other = other, got
	}
	diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.IgnoreFields(RemovedExperiment{}, "RemovedAt"))
	if diff != "" || len(other) > 0 || slices.ContainsFunc(got, func(e RemovedExperiment) bool { return e.RemovedAt.IsZero() }) {
		t.Errorf("got %+v\n%s", merged, diff)
	}
	return merged
}

func importNamed(t *testing.T, a *Archive, uids ...string) *Archive {
	t.Helper()
	var runs []External
	for _, uid := range uids {
		runs = append(runs, importable(uid))
	}
	_, err := a.Import(t.Context(), "import", runs)
	testenv.Must(t, err)
	return a
}

// labAndTeam returns an archive with two experiments, and one that has merged it and removed the second.
func labAndTeam(t *testing.T) (lab, team *Archive) {
	t.Helper()
	lab = importNamed(t, importNamed(t, open(t), "good"), "bad 1", "bad 2")
	team = open(t)
	expectRemoved(t, team, lab, MergeOptions{})
	testenv.Must(t, removeExperiments(t.Context(), team, 2))
	return lab, team
}

func TestAMergeReportsEachRestorationOnce(t *testing.T) {
	lab, team := labAndTeam(t)
	for number := int64(3); number <= 4; number++ {
		expectRemoved(t, team, lab, skipRemoved, RemovedExperiment{Experiment: 2, Runs: 2})
		expectAnswer(t, team, "select count(*) from runs", "1")
		expectRemoved(t, team, lab, MergeOptions{}, RemovedExperiment{Experiment: 2, Runs: 2, RestoredAs: number})
		expectRemoved(t, team, lab, MergeOptions{})
		expectRemoved(t, team, lab, skipRemoved)
		expectAnswer(t, team, "select count(*) from runs", "3")
		testenv.Must(t, removeExperiments(t.Context(), team, number))
	}
	sound(t, team)
}

func TestSkippingLeavesEveryTableAsAfterTheRemoval(t *testing.T) {
	lab, team := open(t), open(t)
	addMarked(t, lab, "public-marker")
	addMarked(t, lab, "private-marker")
	mustExec(t, lab, "delete from evidence") // addMarked's evidence cannot be decoded
	testenv.Must(t, expectRemoved(t, team, lab, MergeOptions{}).Err())
	testenv.Must(t, removeExperiments(t.Context(), team, 2))
	before := allRows(t, team)
	expectRemoved(t, team, lab, skipRemoved, RemovedExperiment{Experiment: 2, Runs: 1})
	expectRows(t, team, before)
	expectAnswer(t, team, "select count(*), count(*) filter (where length(sha256) = 64 and unhex(sha256) is not null) from "+digestTable.name, "2 2")
	expectRemoved(t, team, lab, MergeOptions{}, RemovedExperiment{Experiment: 2, Runs: 1, RestoredAs: 3})
	expectAnswer(t, team, "select count(*) from acceptances", "2")
}

func TestRunsThatARemovedExperimentGainedAreSkipped(t *testing.T) {
	lab, team := labAndTeam(t)
	importNamed(t, lab, "gained")
	importNamed(t, lab, "next")
	mustExec(t, lab, "update runs set experiment = 2, seal = null where uid = 'gained'; delete from experiments where id = 3")
	_, err := lab.Accept(t.Context(), "", []record.Acceptance{{Run: 4, Metric: "p99", Results: 1}})
	testenv.Must(t, err)
	twice, err := LackingWith(t.Context(), team, skipRemoved, lab, lab)
	testenv.Must(t, err)
	if twice[1].Runs != 0 || !cmp.Equal(twice[0].Skipped, twice[1].Skipped) {
		t.Errorf("a dry run of two sources: %+v", twice)
	}
	expectRemoved(t, team, lab, skipRemoved, RemovedExperiment{Experiment: 2, Runs: 3})
	expectAnswer(t, team, "select group_concat(uid order by id), (select count(*) from acceptances) from runs", "good,next 0")
}

func TestRemovedRowsAreRecognizedInAnotherMachinesImport(t *testing.T) {
	_, team := labAndTeam(t)
	expectRemoved(t, team, importNamed(t, open(t), "good", "bad 1"), skipRemoved, RemovedExperiment{Experiment: 1, Runs: 1})
	expectAnswer(t, team, "select count(*) from experiments", "1")
	other := importNamed(t, open(t), "bad 1", "new", "bad 2")
	for range 2 {
		expectRemoved(t, team, other, skipRemoved, RemovedExperiment{Experiment: 1, Runs: 2})
		for _, names := range []string{"uid) from runs", "name) from workloads", "cpu) from environments"} {
			expectAnswer(t, team, "select group_concat("+names, "good,new")
		}
	}
	expectRemoved(t, team, other, MergeOptions{}, RemovedExperiment{Experiment: 1, Runs: 2, RestoredAs: 3})
	sound(t, team)
}

func TestWhichCopiesRememberARemoval(t *testing.T) {
	lab, team := labAndTeam(t)
	bad := RemovedExperiment{Experiment: 2, Runs: 2}
	full := filepath.Join(t.TempDir(), "full.db")
	testenv.Must(t, team.Backup(t.Context(), full, false, silent))
	expectRemoved(t, openAt(t, full), lab, skipRemoved, bad)

	merged := open(t)
	expectRemoved(t, merged, team, skipRemoved)
	for _, forgetful := range []*Archive{openAt(t, backupOf(t, team, 1)), merged} {
		expectAnswer(t, forgetful, "select count(*) from "+digestTable.name, "0")
		if m := expectRemoved(t, forgetful, lab, skipRemoved); m.Runs != 2 || len(m.PossiblyRestored) > 0 {
			t.Errorf("got %+v", m)
		}
	}

	_, err := Repair(t.Context(), team.Path(), nil)
	testenv.Must(t, err)
	expectRemoved(t, team, lab, skipRemoved, bad)
}

func TestRestoredRunsThatARepairSetsAsideAreNotRemoved(t *testing.T) {
	lab, team := labAndTeam(t)
	expectRemoved(t, team, lab, MergeOptions{}, RemovedExperiment{Experiment: 2, Runs: 2, RestoredAs: 3})
	mustExec(t, team, "update runs set seed = 1 where experiment = 3")
	_, err := Repair(t.Context(), team.Path(), nil)
	testenv.Must(t, err)
	if merged := expectRemoved(t, team, lab, skipRemoved); merged.Runs != 2 {
		t.Errorf("got %+v", merged)
	}
}

func TestAnInterruptedRestorationIsReported(t *testing.T) {
	lab, team := labAndTeam(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	merged, err := team.Merge(ctx, lab, MergeOptions{}, func(int, int) { cancel() })
	if err == nil || len(merged.Restored) != 1 || merged.Restored[0].Runs != 1 {
		t.Errorf("got %+v, %v", merged, err)
	}
	expectRemoved(t, team, lab, MergeOptions{}, RemovedExperiment{Experiment: 2, Runs: 1, RestoredAs: 3})
}

func TestRemovalsWithoutDigestsAreAdmitted(t *testing.T) {
	lab := importNamed(t, importNamed(t, open(t), "older"), "newer")
	mustExec(t, lab, "update runs set seal = null, started_at = ? where id = 1", stamp(time.Unix(0, 0)))
	for cause, want := range map[string][]int64{causeRemove: {1}, causeBackup: {}, causeRepair: {}} {
		path := withUserObjects(t, digestsSchema-1, "insert into removed_numbers values ('runs', 99, 99, '"+cause+"', '2000-01-01T00:00:00.000Z')")
		old := openReadOnly(t, path)
		dry, err := Lacking(t.Context(), old, lab)
		testenv.Must(t, err)
		closeNow(t, old)
		merged := expectRemoved(t, openAt(t, path), lab, skipRemoved)
		if merged.Runs != 2 || !slices.Equal(merged.PossiblyRestored, want) || !slices.Equal(dry[0].PossiblyRestored, want) {
			t.Errorf("%s: got %+v, and %+v in a dry run, want %v", cause, merged, dry[0], want)
		}
	}
}
