package archive

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive/recovery"
	"github.com/benchctl/benchctl/internal/model/record"
)

// follows checks a run's derived rows against totals recomputed from its samples. `rows`
// holds the thread-seconds that were already taken from `totals`.
func (v *verifier) follows(ctx context.Context, runID int64, phases []record.Phase, totals *aggregate, rows []record.ThreadSecond) error {
	summaries, err := totals.summaries()
	if err != nil {
		return err
	}
	for i, p := range totals.phases {
		if p.Samples != phases[i].Samples {
			v.found(runID, "phase %s has %d samples, but table phases records %d", p.Name, p.Samples, phases[i].Samples)
			v.named["phases"] = true
		}
	}
	if err := v.groups(ctx, runID, totals); err != nil {
		return err
	}
	if err := v.failures(ctx, runID, totals); err != nil {
		return err
	}
	if err := v.faults(ctx, runID); err != nil {
		return err
	}
	return v.derived(ctx, runID, summaries, append(rows, totals.takeRows()...))
}

// failures checks the failure counts against the samples. Runs that predate the failures
// table have no counts.
func (v *verifier) failures(ctx context.Context, runID int64, totals *aggregate) error {
	archived, err := v.archive.Failures(ctx, runID)
	if err != nil || len(archived) == 0 {
		return err
	}
	compare(v, runID, "failures", archived, totals.failures(), failureName, func(a, b record.Failure) bool {
		a.Error = "" // samples do not contain the error text
		return a == b
	})
	return nil
}

// faults checks the stored fault impact against the samples.
func (v *verifier) faults(ctx context.Context, runID int64) error {
	archived, err := v.archive.storedFaults(ctx, runID)
	if err != nil || len(archived) == 0 {
		return err
	}
	right, err := v.archive.costs(ctx, runID)
	if err != nil {
		return err
	}
	for i := range min(len(archived), len(right)) {
		if archived[i].Stall == 0 { // earlier releases did not measure it
			right[i].Stall, right[i].Unended = 0, archived[i].Unended
		}
	}
	sameImpact := func(a, b record.Fault) bool { return reflect.DeepEqual(a.Recovery, b.Recovery) }
	// The run may have been written by an earlier release.
	for _, impact := range []impactFunc{recovery.OfEarlier, countingIdleTime} {
		if slices.EqualFunc(archived, right, sameImpact) {
			break
		}
		earlier, err := v.archive.faultImpacts(ctx, runID, impact)
		if err != nil {
			return err
		}
		if slices.EqualFunc(archived, earlier, sameImpact) {
			for i := range min(len(earlier), len(right)) {
				right[i].Recovery = earlier[i].Recovery
			}
		}
	}
	compare(v, runID, "faults", archived, right, func(f record.Fault) string { return fmt.Sprintf("fault %d", f.Number) },
		func(a, b record.Fault) bool { return reflect.DeepEqual(a, b) })
	return nil
}

// skip advances the aggregate past a chunk that it could not add.
func (a *aggregate) skip(h sample.Header) {
	if h.Phase >= 0 && h.Phase < len(a.phases) && h.Thread >= 0 && h.Thread < a.numbers {
		a.phases[h.Phase].thread(h.Thread).samples = h.First + int64(h.Count)
	}
}

// derived compares the stored summaries and thread-seconds with the recomputed ones.
func (v *verifier) derived(ctx context.Context, runID int64, summaries []record.Summary, rows []record.ThreadSecond) error {
	var archived []record.Summary
	err := v.archive.Histograms(ctx, func(s record.Summary) error { archived = append(archived, s); return nil }, runID)
	if err != nil {
		return err
	}
	compare(v, runID, "summaries", archived, summaries, func(s record.Summary) string { return s.Phase + ", " + s.Op },
		sameSummary)
	seconds, err := read(ctx, v.archive, "read thread-seconds", threadSecondTable, "where run_id = ?", []int64{runID})
	if err != nil {
		return err
	}
	compare(v, runID, "thread_seconds", seconds, rows,
		func(s record.ThreadSecond) string {
			return fmt.Sprintf("%s, thread %d, %s, second %d", s.Phase, s.Thread, s.Op, s.Second)
		},
		func(a, b record.ThreadSecond) bool { return a == b })
	return nil
}

// sameSummary compares two summaries. It decodes the histograms, because their compressed
// form can differ between versions of the compressor.
func sameSummary(a, b record.Summary) bool {
	if (a.Ops > 0) != (b.Ops > 0) {
		return false
	}
	if a.Ops > 0 {
		x, errX := Histogram(a)
		y, errY := Histogram(b)
		if errX != nil || errY != nil || !x.Equals(y) {
			return false
		}
	}
	a.HDR, b.HDR = nil, nil
	return reflect.DeepEqual(a, b)
}

// compare reports the extra, incorrect and missing rows of a derived table.
func compare[T any](v *verifier, runID int64, table string, archived, right []T, name func(T) string, same func(a, b T) bool) {
	before := len(v.Problems)
	defer func() { v.named[table] = len(v.Problems) > before }()
	wanted := make(map[string]T, len(right))
	for _, row := range right {
		wanted[name(row)] = row
	}
	for _, row := range archived {
		want, ok := wanted[name(row)]
		switch {
		case !ok:
			v.found(runID, "table %s has a row with no matching samples: %s", table, name(row))
		case !same(row, want):
			v.found(runID, "table %s does not match the samples: %s", table, name(row))
		}
		delete(wanted, name(row))
	}
	for _, row := range right {
		if _, missing := wanted[name(row)]; missing {
			v.found(runID, "table %s is missing a row: %s", table, name(row))
		}
	}
}
