package archive

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
)

func evidenceOf(t *testing.T, a *Archive, id int64) *evidence.Record {
	t.Helper()
	found, err := a.Evidence(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// withEvidence returns an archive whose two runs have both their samples and their evidence.
func withEvidence(t *testing.T) *Archive {
	t.Helper()
	a := openAt(t, fewRows(t, 2, record.Phase{Name: "create"}))
	if err := errors.Join(a.addEvidenceOf(t.Context(), 1), a.addEvidenceOf(t.Context(), 2)); err != nil {
		t.Fatal(err)
	}
	return a
}

func TestEvidenceSurvivesPruneMergeAndRepair(t *testing.T) {
	a := withEvidence(t)
	want := evidenceOf(t, a, 1)
	if len(want.Rows) != 4 || want.Rows[3].Group != "b" || want.Rows[3].Deviation.Latency == 0 {
		t.Fatalf("want two operations of two groups, got %+v", want)
	}
	sound(t, a)
	prune(t, a)
	merged := open(t)
	finished(t, merged, 1, 1, 10)
	if _, err := merged.Merge(t.Context(), a, MergeOptions{}, func(int, int) {}); err != nil {
		t.Fatal(err)
	}
	closeNow(t, a)
	if _, err := Repair(t.Context(), a.path, nil); err != nil {
		t.Fatal(err)
	}
	for id, copied := range map[int64]*Archive{1: openAt(t, a.path), 2: merged} {
		if got := evidenceOf(t, copied, id); !reflect.DeepEqual(got, want) {
			t.Errorf("run %d has %+v, want %+v", id, got, want)
		}
		sound(t, copied)
	}
}

func TestCorruptEvidenceIsReportedAndReplacedByPrune(t *testing.T) {
	for name, change := range map[string]string{
		"data":        "update evidence set data = x'00' where run_id = 1",
		"checksum":    "update evidence set checksum = checksum + 1 where run_id = 1",
		"another run": "delete from evidence where run_id = 1; update evidence set run_id = 1",
	} {
		t.Run(name, func(t *testing.T) {
			a := withEvidence(t)
			want := evidenceOf(t, a, 1)
			if _, err := a.writer.ExecContext(t.Context(), change); err != nil {
				t.Fatal(err)
			}
			if _, err := a.Evidence(t.Context(), 1); !errors.Is(err, ErrDamaged) {
				t.Errorf("reading it returns %v", err)
			}
			if problems := verification(t, a.path).Problems; len(problems) != 1 || problems[0].RunID != 1 {
				t.Errorf("verification finds %v", problems)
			}
			merged, err := open(t).Merge(t.Context(), a, MergeOptions{}, func(int, int) {})
			if err != nil || merged.Runs != 1 || len(merged.LeftOut) != 1 {
				t.Errorf("a merge returns %+v, %v", merged, err)
			}
			prune(t, a)
			if got := evidenceOf(t, a, 1); !reflect.DeepEqual(got, want) {
				t.Errorf("the prune kept %+v, want %+v", got, want)
			}
		})
	}
}

func TestVerifyRecomputesEvidence(t *testing.T) {
	a := withEvidence(t)
	wrong := evidenceOf(t, a, 1)
	wrong.Rows[0].Deviation.Latency++
	checksum := evidenceChecksum(one[string](t, a, "select uid from runs where id = 1"), wrong.Encode())
	if _, err := a.writer.ExecContext(t.Context(), "update evidence set data = ?, checksum = ? where run_id = 1", wrong.Encode(), checksum); err != nil {
		t.Fatal(err)
	}
	problems := verification(t, a.path).Problems
	if !slices.ContainsFunc(problems, func(p Problem) bool { return p.RunID == 1 && strings.Contains(p.Text, "evidence") }) {
		t.Errorf("verification finds %v", problems)
	}
}
