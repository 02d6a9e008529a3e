package archive

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestARunIsFollowedWhileItIsWritten(t *testing.T) {
	a := open(t)
	if id, err := a.UnderWay(t.Context()); id != 0 || err != nil {
		t.Errorf("run %d is in progress in an empty archive, %v", id, err)
	}
	finished(t, a, 2, 2, 50)
	w, err := begin(t.Context(), a, 2, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	if id, err := a.UnderWay(t.Context()); id != w.ID() || err != nil {
		t.Errorf("run %d is in progress, %v", id, err)
	}
	all, err := writeLoad(w, 2, 1, 3, 50)
	if err != nil {
		t.Fatal(err)
	}
	seen, last := 0, int64(0)
	glimpse := func(maximum int64) int {
		t.Helper()
		before := seen
		if last, err = a.Glimpse(t.Context(), w.ID(), last, maximum, func(samples []sample.Sample) { seen += len(samples) }); err != nil {
			t.Fatal(err)
		}
		return seen - before
	}
	for deadline := time.Now().Add(time.Minute); seen < 6*50; time.Sleep(10 * time.Millisecond) {
		if glimpse(1000); time.Now().After(deadline) {
			t.Fatalf("%d samples of %d were seen", seen, 6*50)
		}
	}
	if more := glimpse(1000); more != 0 {
		t.Errorf("%d samples came twice", more)
	}
	if _, err := loadPhases(w, 2, 1, len(testPhases), 3, 50); err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
		t.Fatal(err)
	}
	if some := glimpse(200); some != 200 {
		t.Errorf("%d samples were seen, want 200 of 600", some)
	}
	seconds, err := a.LoadSeconds(t.Context(), w.ID(), 0)
	if err != nil {
		t.Fatal(err)
	}
	count := int64(0)
	for _, s := range seconds {
		if s.Second < 100 { // the first phase
			count += s.Ops + s.Errors
		}
	}
	if want := int64(len(all[[2]int{0, 0}]) + len(all[[2]int{0, 1}])); count != want {
		t.Errorf("its seconds have %d operations, want %d", count, want)
	}
	mustExec(t, a, "update thread_seconds set errors = iif(second = 0 and thread = 0, 8, 0)")
	late, err := a.LoadSeconds(t.Context(), w.ID(), math.MaxInt32)
	if err != nil || len(late) != 1 || late[0].Second != 0 || late[0].Errors < 8 {
		t.Errorf("the failures of earlier seconds are %v, %v", late, err)
	}
	mustExec(t, a, "update or replace thread_seconds set op = 'watch'")
	seconds, err = a.LoadSeconds(t.Context(), w.ID(), 0)
	if err != nil || seconds[0].Ops != 0 {
		t.Errorf("watch events count as operations: %v, %v", seconds, err)
	}
	if id, err := a.UnderWay(t.Context()); id != 0 || err != nil {
		t.Errorf("run %d is in progress when all have ended, %v", id, err)
	}
}

func TestPluginStats(t *testing.T) {
	a := open(t)
	id, _ := finished(t, a, 1, 1, 5)
	proven, err := a.Proven(t.Context())
	if err != nil || len(proven) != 1 || proven[0].Store != "memory" || proven[0].Complete != 1 || proven[0].Last.IsZero() {
		t.Errorf("run %d proves %+v, %v", id, proven, err)
	}
	uses, err := a.Uses(t.Context())
	if err != nil || len(uses) != 1 || uses[0] != (record.Use{WorkloadSHA256: "abc", Store: "memory", Runs: 1}) {
		t.Errorf("workloads are used by %+v, %v", uses, err)
	}
}
