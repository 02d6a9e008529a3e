package archive

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"time"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/model/record"
)

// SQLite reports malformed pages, but it does not notice when a well-formed page, such as
// an index page, has lost rows. Reads are therefore cross-checked against another part of
// the file.

// disagree returns the corruption error for a failed cross-check.
func (a *Archive) disagree(doing, format string, args ...any) error {
	if a.noticeRemoval() {
		return a.removedMeanwhile(doing)
	}
	return damaged(a.path, doing, fmt.Errorf(format, args...))
}

// countRuns counts runs through an index, without reading the table.
const countRuns = "select count(*) from main.runs indexed by runs_experiment"

// runsFound checks that a read found as many runs as the archive has with the given ids.
// An empty list of ids means all runs.
func (a *Archive) runsFound(ctx context.Context, doing string, ids []int64, found int) error {
	want, query := len(ids), countRuns
	if len(ids) > 0 && found == want {
		return nil
	}
	if len(ids) > 0 {
		query += whereIn("id", ids)
	}
	if err := a.reader.QueryRowContext(ctx, query, values(ids)...).Scan(&want); err != nil {
		return explain(a.path, doing, err)
	}
	// If all runs are counted, the count may include runs that started after the read.
	if found > want || len(ids) > 0 && found < want {
		return a.disagree(doing, "only %d of %d runs are readable", found, want)
	}
	return nil
}

// runsBefore counts the runs, and is called before a read. The returned `check` function
// fails if the read found fewer runs than that count.
func (a *Archive) runsBefore(ctx context.Context, doing string, ids []int64) (before int, check func(found int) error, err error) {
	if len(ids) > 0 {
		return len(ids), func(found int) error { return a.runsFound(ctx, doing, ids, found) }, nil
	}
	if err := a.reader.QueryRowContext(ctx, countRuns).Scan(&before); err != nil {
		return 0, nil, explain(a.path, doing, err)
	}
	return before, func(found int) error {
		if found < before {
			return a.disagree(doing, "only %d of %d runs are readable", found, before)
		}
		return a.runsFound(ctx, doing, nil, found)
	}, nil
}

// counted holds a run's sample counts, as recorded in the phases table.
type counted struct {
	all, measured int64
	phases, last  int64 // the number of phases, and the highest index
}

// add counts a phase. It reports whether the number of samples is possible.
func (c *counted) add(phase, samples, warmup int64) bool {
	c.all += samples
	c.measured += samples * (1 - warmup) // warmup is 0 or 1
	c.phases++
	c.last = max(c.last, phase)
	return samples >= 0 && c.all >= 0
}

// counts returns the sample counts in the phases table for the given runs, or for all
// runs.
func (a *Archive) counts(ctx context.Context, doing string, ids []int64) (map[int64]counted, error) {
	runs, err := a.expectedRuns(ctx, ids)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	said := make(map[int64]counted, runs)
	var current counted // the rows of a run are mostly adjacent
	var currentRun *int64
	err = a.countPhases(ctx, doing, ids, func(run int64) *counted {
		if currentRun == nil {
			currentRun = new(run)
		} else if run != *currentRun {
			said[*currentRun] = current
			current, *currentRun = said[run], run
		}
		return &current
	})
	if err != nil {
		return nil, err
	}
	if currentRun != nil {
		said[*currentRun] = current
	}
	for run, c := range said {
		if err := a.noPhaseMissing(doing, run, c); err != nil {
			return nil, err
		}
	}
	return said, nil
}

// countPhases adds each phase to the counts that `of` returns for its run, unless they are nil.
func (a *Archive) countPhases(ctx context.Context, doing string, ids []int64, of func(run int64) *counted) error {
	var run, phase, samples, warmup int64
	query := "select run_id, phase, samples, warmup from phases" + whereIn("run_id", ids)
	err := eachRow(ctx, a.reader, query, values(ids), []any{&run, &phase, &samples, &warmup}, func() error {
		if c := of(run); c != nil && !c.add(phase, samples, warmup) {
			return unreadablef("run %d has an impossible number of samples", run)
		}
		return nil
	})
	return explain(a.path, doing, err)
}

func (a *Archive) noPhaseMissing(doing string, run int64, c counted) error {
	if c.phases > 0 && c.phases != c.last+1 {
		return a.disagree(doing, "run %d has a phase with index %d, but only %d phases", run, c.last, c.phases)
	}
	return nil
}

// expectedRuns returns the capacity to allocate for the given runs, or for all runs.
func (a *Archive) expectedRuns(ctx context.Context, ids []int64) (n int, err error) {
	if len(ids) > 0 {
		return len(ids), nil
	}
	err = a.reader.QueryRowContext(ctx, countRuns).Scan(&n)
	return capacityFor(n), err
}

// agree checks each run's operation count from the summaries (`found`) against its sample
// count from the phases (`said`).
func (a *Archive) agree(ctx context.Context, doing string, said map[int64]counted, found map[int64]int64, of func(counted) int64) error {
	var suspects []int64 // every imported run is one, because it has no samples
	for run, c := range said {
		if of(c) != found[run] {
			suspects = append(suspects, run)
		}
	}
	for run := range found {
		if _, known := said[run]; !known {
			suspects = append(suspects, run)
		}
	}
	slices.Sort(suspects)
	return a.agreed(ctx, doing, suspects...)
}

func all(c counted) int64      { return c.all }
func measured(c counted) int64 { return c.measured }

// agreed compares the summaries of some runs with their phases. It uses a single query, because
// another process could write or rewrite a run's results between two queries.
func (a *Archive) agreed(ctx context.Context, doing string, runs ...int64) error {
	if len(runs) == 0 {
		return nil
	}
	type counts struct {
		run         int64
		said, found counted
		measured    bool  // false for imported runs, which have no samples
		indexed     int64 // the measured operations according to the index summaries_measured
	}
	// An addition that overflows gives a real number, hence the casts.
	const query = `
		select r.value,
		     (select coalesce(sum(samples), 0) from phases where run_id = r.value),
		     (select coalesce(sum(samples * (1 - warmup)), 0) from phases where run_id = r.value),
		     (select cast(coalesce(sum(ops + errors), 0) as integer) from summaries where run_id = r.value),
		     (select cast(coalesce(sum((ops + errors) * (1 - warmup)), 0) as integer) from summaries where run_id = r.value),
		     not exists (select 1 from runs where id = r.value and origin is not null),
		     (select cast(coalesce(sum(ops + errors), 0) as integer) from summaries where run_id = r.value and warmup = 0)
		from json_each(?) r`
	rows, err := a.reader.QueryContext(ctx, query, values(runs)...)
	if err != nil {
		return explain(a.path, doing, err)
	}
	read, err := collect(rows, func(c *counts) error {
		return rows.Scan(&c.run, &c.said.all, &c.said.measured, &c.found.all, &c.found.measured, &c.measured, &c.indexed)
	})
	if err != nil {
		return explain(a.path, doing, err)
	}
	for _, c := range read {
		switch {
		case c.measured && c.said != c.found:
			return a.disagree(doing, "run %d has %d samples, %d of them measured, but its summaries count %d, %d of them measured",
				c.run, c.said.all, c.said.measured, c.found.all, c.found.measured)
		case c.indexed != c.found.measured:
			return a.disagree(doing, "the summaries of run %d count %d measured operations, but their index counts %d", c.run, c.found.measured, c.indexed)
		}
	}
	return nil
}

// sound runs SQLite's integrity check on a small table and its indexes. It is for tables
// whose row count cannot be cross-checked. A report reads a table hundreds of times, so a
// check counts until the file or its log changes. A disk can fail at any time, so it also expires.
func (a *Archive) sound(ctx context.Context, doing, table string) error {
	const lifetime = time.Minute
	path := resolveLinks(a.path)
	now := tableCheck{time.Now(), stampOf(path), stampOf(path + "-wal")}
	a.mu.Lock()
	last := a.checked[table]
	a.mu.Unlock()
	if last.file == now.file && last.log == now.log && now.at.Sub(last.at) < lifetime {
		return nil
	}
	var found string
	if err := a.reader.QueryRowContext(ctx, "pragma main.integrity_check("+table+")").Scan(&found); err != nil {
		var lite sqlite3.Error
		if errors.As(err, &lite) && lite.Code == sqlite3.ErrError {
			return nil // this schema version has no such table
		}
		return explain(a.path, doing, err)
	}
	if found != "ok" {
		return a.disagree(doing, "%s", found)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.checked == nil {
		a.checked = map[string]tableCheck{}
	}
	a.checked[table] = now
	return nil
}

// tableCheck holds the state of the archive just before a table passed its integrity check.
type tableCheck struct {
	at        time.Time
	file, log fileStamp
}

// fileStamp changes when a file is written. It is zero for a missing file.
type fileStamp struct{ size, modified int64 }

func stampOf(path string) fileStamp {
	info, err := os.Stat(path)
	if err != nil {
		return fileStamp{}
	}
	return fileStamp{info.Size(), info.ModTime().UnixNano()}
}

// small is the largest archive size at which checking a whole table causes no noticeable
// delay.
const small = 32 << 20

// soundIfSmall calls [Archive.sound] only if the archive is small. In a large archive,
// only Verify checks the big tables.
func (a *Archive) soundIfSmall(ctx context.Context, doing, table string) error {
	if !a.isSmall() {
		return nil
	}
	return a.sound(ctx, doing, table)
}

func (a *Archive) isSmall() bool {
	info, err := os.Stat(a.path)
	return err == nil && info.Size() <= small
}

// operations returns the total operation count of each run, including errors.
func operations(summaries []record.Summary) map[int64]int64 {
	runs := 0
	for i := range summaries {
		if i == 0 || summaries[i].RunID != summaries[i-1].RunID {
			runs++
		}
	}
	sums := make(map[int64]int64, runs)
	for i := range summaries {
		sums[summaries[i].RunID] += summaries[i].Ops + summaries[i].Errors
	}
	return sums
}

// plausible returns an error if a summary has impossible values.
func plausible(s *record.Summary) error {
	if s.Ops < 0 || s.Errors < 0 || !(s.Seconds >= 0) || math.IsInf(s.Seconds, 0) || !(s.Throughput >= 0) || math.IsInf(s.Throughput, 0) {
		return unreadablef("run %d, phase %s, %s: %d operations, %d errors and %v ops/s in %v seconds are implausible",
			s.RunID, s.Phase, s.Op, s.Ops, s.Errors, s.Throughput, s.Seconds)
	}
	// Throughput must match the count and the duration that it was computed from.
	if rate := float64(s.Ops) / s.Seconds; s.Seconds > 0 && math.Abs(rate-s.Throughput) > 1e-6*rate {
		return unreadablef("run %d, phase %s, %s: %d operations in %v seconds contradict a throughput of %v ops/s",
			s.RunID, s.Phase, s.Op, s.Ops, s.Seconds, s.Throughput)
	}
	last := int64(0)
	for _, ns := range []int64{s.P50NS, s.P90NS, s.P95NS, s.P99NS, s.P999NS, s.MaxNS} {
		if ns == 0 {
			continue // the latencies were not read, or no operation succeeded
		}
		if ns < last {
			return unreadablef("run %d, phase %s, %s: a higher latency percentile is smaller than a lower one", s.RunID, s.Phase, s.Op)
		}
		last = ns
	}
	return nil
}
