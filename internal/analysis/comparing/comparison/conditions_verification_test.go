package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestASampleIsNotCountedAsAPass(t *testing.T) {
	passed := &ComparedRun{Verified: record.Held}
	partial := &ComparedRun{Verified: record.Undecided, Sample: &record.Coverage{Checked: 1000, Of: 210_000}}
	older := &ComparedRun{Verified: record.Held, Sample: &record.Coverage{Checked: 1000}}
	interrupted := &ComparedRun{Verified: record.Held.InAll(record.Interrupted), Sample: older.Sample}
	for want, runs := range map[string][]*ComparedRun{
		"verification passed in 2 of 2 runs": {passed, passed},
		"verification passed in 1 of 2 runs; a check of a sample (1,000 of 210,000 values) found no violation in 1 of 2 runs": {passed, partial},
		"a check of a sample (2,000 values) found no violation in 2 of 2 runs":                                                {older, partial},
		"verification passed in 1 of 2 runs; nothing was verified in 1 of 2 runs":                                             {passed, interrupted},
		"verification failed in 1 of 2 runs; verification passed in 1 of 2 runs":                                              {passed, {Verified: record.Violated}},
	} {
		if got := verified(runs); len(got) != 1 || got[0] != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAnEmptySampleOfAnEarlierReleaseIsInvalid(t *testing.T) {
	for checked, invalid := range map[int64]int{0: 1, 400: 0} {
		r := &ComparedRun{Run: &record.Run{State: record.Complete}, Verified: record.Undecided}
		r.noteSample(record.Coverage{Checked: checked, Of: 444})
		if got := r.Voiding(Part{Phase: "load"}); len(got) != invalid {
			t.Errorf("%d values were checked: %+v", checked, got)
		}
	}
}
