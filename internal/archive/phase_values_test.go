package archive

import (
	"errors"
	"math"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestPhaseValues(t *testing.T) {
	a := openAt(t, filepath.Join(t.TempDir(), "values.db"))
	w, err := begin(t.Context(), a, 2, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	phase := testPhases[0].Name
	for _, invalid := range []float64{math.NaN(), math.Inf(1)} {
		if w.PhaseValue(record.PhaseValue{Phase: phase, Name: "invalid", Value: invalid}) == nil {
			t.Errorf("%v was accepted", invalid)
		}
	}
	err = errors.Join(
		w.PhaseValue(record.PhaseValue{Phase: phase, Name: "zero"}),
		w.PhaseValue(record.PhaseValue{Phase: phase, Name: "replaced", Value: 1}),
		w.PhaseValue(record.PhaseValue{Phase: phase, Name: "replaced", Value: 2}),
		w.Finish(t.Context(), record.Interrupted, ""),
	)
	if err != nil {
		t.Fatal(err)
	}
	want := []record.PhaseValue{{RunID: w.ID(), Phase: phase, Name: "replaced", Value: 2}, {RunID: w.ID(), Phase: phase, Name: "zero"}}
	got, err := a.PhaseValues(t.Context())
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
	account, err := a.Account(t.Context(), w.ID())
	if diff := cmp.Diff(want, account.PhaseValues); err != nil || diff != "" {
		t.Error(err, diff)
	}
}
