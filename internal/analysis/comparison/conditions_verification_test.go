package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestASampleIsNotCountedAsAPass(t *testing.T) {
	passed := &Run{Verified: record.Held}
	partial := &Run{Verified: record.Undecided, Sample: &record.Coverage{Checked: 1000, Of: 210_000}}
	older := &Run{Verified: record.Held, Sample: &record.Coverage{Checked: 1000}}
	interrupted := &Run{Verified: record.Held.InAll(record.Interrupted), Sample: older.Sample}
	for want, runs := range map[string][]*Run{
		"verification passed in 2 of 2 runs": {passed, passed},
		"verification passed in 1 of 2 runs; in 1 only a sample was checked (1,000 of 210,000 values)": {passed, partial},
		"verification passed in 0 of 2 runs; in 2 only a sample was checked (2,000 values)":            {older, partial},
		"verification passed in 1 of 2 runs; in 1 it was skipped or interrupted":                       {passed, interrupted},
		"verification passed in 0 of 1 run; in 1 it failed":                                            {{Verified: record.Violated}},
	} {
		if got := verified(runs); len(got) != 1 || got[0] != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAnEmptySampleOfAnEarlierReleaseIsInvalid(t *testing.T) {
	for checked, invalid := range map[int64]int{0: 1, 400: 0} {
		r := &Run{Run: &record.Run{State: record.Complete}, Verified: record.Undecided}
		r.noteSample(record.Coverage{Checked: checked, Of: 444})
		if got := r.Voiding(Part{Phase: "load"}); len(got) != invalid {
			t.Errorf("%d values were checked: %+v", checked, got)
		}
	}
}
