package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Verification is the result of Verify.
type Verification struct {
	Runs     int64     `json:"runs"`
	Chunks   int64     `json:"chunks"`
	Samples  int64     `json:"samples"`
	Notes    []string  `json:"notes"` // findings that are not corruption
	Problems []Problem `json:"problems"`
}

// Problem is one instance of corruption.
type Problem struct {
	RunID int64  `json:"run,omitempty"` // 0 if it concerns the whole file
	Text  string `json:"text"`

	shared string // the table's name, if the problem is only in a row that several runs share
}

// String returns the problem as one line.
func (p Problem) String() string {
	if p.RunID == 0 {
		return p.Text
	}
	return fmt.Sprintf("run %d: %s", p.RunID, p.Text)
}

// Err returns nil if nothing is wrong, and else an error that matches ErrDamaged.
func (v Verification) Err(path string) error {
	if len(v.Problems) == 0 {
		return nil
	}
	err := archiveErrorf(ErrDamaged, "archive %s is corrupt in %d places, and intact everywhere else", path, len(v.Problems))
	return usererr.With(usererr.RepairArchive, err)
}

// Verify checks the archive's integrity:
//
//   - SQLite's file structure and foreign keys
//   - the table definitions, and the values in each row
//   - the checksum, samples and order of every chunk
//   - that summaries, thread-seconds, failure counts and fault impact match the samples
//   - that no run has been modified since it was sealed
//   - that the write-ahead log has lost no transactions
//
// If progress is not nil, it receives the number of chunks checked and the total.
func (a *Archive) Verify(ctx context.Context, progress func(done, total int64)) (Verification, error) {
	v := a.newVerifier(progress)
	if err := v.damage(0, v.log()); err != nil {
		return v.Verification, err
	}
	return v.contents(ctx)
}

func (a *Archive) newVerifier(progress func(done, total int64)) *verifier {
	if progress == nil {
		progress = func(int64, int64) {}
	}
	return &verifier{archive: a, progress: progress, digests: map[string]uint64{}}
}

// contents checks everything but the log.
func (v *verifier) contents(ctx context.Context) (Verification, error) {
	a := v.archive
	a.noticeRemoval()
	ranges := a.removedRanges.Load()
	steps := []func(context.Context) error{
		v.definitions, v.pages, v.references, v.states, v.runs, v.others, v.removals, v.gaps,
	}
	for _, step := range steps {
		if err := v.damage(0, step(ctx)); err != nil {
			return v.Verification, err
		}
	}
	a.noticeRemoval()
	if len(v.Problems) > 0 && a.removedRanges.Load() != ranges {
		return Verification{}, a.removedMeanwhile("verify")
	}
	return v.Verification, nil
}

type verifier struct {
	Verification
	archive  *Archive
	progress func(done, total int64)
	total    int64             // chunks
	unsealed int               // finished runs without a seal
	pruned   int               // runs whose samples were dropped
	digests  map[string]uint64 // cached digests of shared rows
	whole    []int64           // runs whose rows can be read
	named    map[string]bool   // tables that already have a reported problem for the current run
}

func (v *verifier) found(runID int64, format string, args ...any) {
	v.Problems = append(v.Problems, Problem{RunID: runID, Text: fmt.Sprintf(format, args...)})
}

func (v *verifier) note(format string, args ...any) {
	v.Notes = append(v.Notes, fmt.Sprintf(format, args...))
}

// damage records a corruption error as a problem, so that verification can continue. It
// returns any other error.
func (v *verifier) damage(runID int64, err error) error {
	err = explain(v.archive.path, "verify", err)
	if errors.Is(err, ErrDamaged) {
		v.found(runID, "%s", reason(err))
		return nil
	}
	return err
}

// log checks the write-ahead log.
func (v *verifier) log() error {
	found, err := readLog(v.archive.path)
	if found.last {
		v.note("%s", found)
	}
	if lost := found.lostSome(); lost != "" {
		v.found(0, "%s", lost)
	}
	return err
}

// pages asks SQLite to check its own pages, indexes and types.
func (v *verifier) pages(ctx context.Context) error {
	rows, err := v.archive.reader.QueryContext(ctx, "pragma integrity_check")
	if err != nil {
		return err
	}
	lines, err := collect(rows, func(s *string) error { return readRow(rows, s) })
	for _, line := range lines {
		if line != "ok" {
			v.found(0, "%s", line)
		}
	}
	return err
}

func (v *verifier) references(ctx context.Context) error {
	rows, err := v.archive.reader.QueryContext(ctx, "pragma foreign_key_check")
	if err != nil {
		return err
	}
	type reference struct {
		table, parent string
		rowid         sql.NullInt64
		key           int
	}
	broken, err := collect(rows, func(r *reference) error { return readRow(rows, &r.table, &r.rowid, &r.parent, &r.key) })
	for _, r := range broken {
		v.found(0, "a row of %s (rowid %d) refers to a missing row of %s", r.table, r.rowid.Int64, r.parent)
	}
	return err
}

// states finds runs whose state contradicts their other columns. It does not check values
// that the seal covers, because the seal check does that.
func (v *verifier) states(ctx context.Context) error {
	rows, err := v.archive.reader.QueryContext(ctx, `
		select id, wrong from (select id, case
			when state = 'running' and (ended_at is not null or seal is not null or exists (select 1 from summaries where run_id = runs.id))
				then 'the run is marked as running, but has an end time, checksum or summaries'
			when state <> 'running' and ended_at is null and seal is null and origin is null
				then 'the run has ended, but has no end time'
			when pruned_at is not null and exists (select 1 from chunks where run_id = runs.id)
				then 'the run is marked as pruned, but still has samples'
			end as wrong from runs)
		where wrong is not null`)
	if err != nil {
		return err
	}
	wrong, err := collect(rows, func(p *Problem) error { return readRow(rows, &p.RunID, &p.Text) })
	v.Problems = append(v.Problems, wrong...)
	return err
}

// runs checks each run separately, so that an unreadable run does not hide the others.
func (v *verifier) runs(ctx context.Context) error {
	// The total is only for progress reports, so an error can be ignored.
	_ = v.archive.reader.QueryRowContext(ctx, "select count(*) from chunks").Scan(&v.total)
	ids, err := v.archive.numbers(ctx)
	if err := v.damage(0, err); err != nil {
		return err
	}
	for _, id := range ids {
		if err := v.damage(id, v.run(ctx, id)); err != nil {
			return err
		}
		v.Runs++
	}
	if v.pruned > 0 {
		v.note("the samples of %d of %d runs were dropped, so their results cannot be checked against samples", v.pruned, v.Runs)
	}
	if v.unsealed > 0 {
		v.note("%d of %d runs have no checksum (older benchctl releases wrote none), so their results are checked only against their samples",
			v.unsealed, v.Runs)
	}
	return nil
}

// run checks a run's chunks. For a finished run it also checks the derived rows and the
// seal.
func (v *verifier) run(ctx context.Context, id int64) error {
	v.named = map[string]bool{}
	run, err := v.row(ctx, id)
	if err != nil {
		return err
	}
	phases, err := v.archive.Phases(ctx, id)
	if err != nil {
		return err
	}
	counted := slices.Clone(phases)
	for i := range counted {
		counted[i].Samples = 0
	}
	totals := newAggregate(run.Run, counted)
	before := v.Chunks
	var rows []record.ThreadSecond
	err = v.archive.chunks(ctx, id, func(_ int64, h sample.Header, data []byte) error {
		v.Chunks++
		v.Samples += int64(h.Count)
		if err := totals.add(h, data); err != nil {
			v.found(id, "%v", err)
			v.named["chunks"] = true
			totals.skip(h)
		}
		rows = append(rows, totals.takeRows()...)
		v.progress(v.Chunks, max(v.total, v.Chunks)) // a run in progress may have added chunks
		return nil
	})
	if err != nil || run.State == record.Running {
		return err
	}
	if !run.PrunedAt.IsZero() {
		v.pruned++
	}
	measured := run.PrunedAt.IsZero() && (run.Origin == nil || v.Chunks > before)
	usable := measured && !v.named["chunks"] && !v.named["runs"]
	if usable {
		if err := v.follows(ctx, id, phases, totals, rows); err != nil {
			return err
		}
	}
	err = v.evidence(ctx, run.Run, usable)
	if err != nil {
		return err
	}
	return v.seal(ctx, run, totals.sealed)
}

// row reads a run's row. If the row is corrupt, it reads only the columns needed to check
// the rest of the run.
func (v *verifier) row(ctx context.Context, id int64) (run archivedRun, err error) {
	take := func(r *archivedRun) error { run = *r; return nil }
	err = runTable.each(ctx, v.archive.reader, "where id = ?", []any{id}, take)
	if err := v.damage(id, explain(v.archive.path, "read the run's row", err)); err != nil {
		return run, err
	}
	if run.ID == id {
		v.whole = append(v.whole, id)
		return run, nil
	}
	v.named["runs"] = true
	err = runTable.only("id", "state", "threads", "watchers", "seal").each(ctx, v.archive.reader, "where id = ?", []any{id}, take)
	if err == nil && run.ID != id {
		err = unreadablef("the run is in an index, but not in the table")
	}
	return run, err
}

// seal compares a run's seal with its current rows.
func (v *verifier) seal(ctx context.Context, run archivedRun, counted tally) error {
	if run.seal == "" {
		v.unsealed++
		return nil
	}
	sealed, ok := digestsOf(run.seal)
	if !ok {
		v.found(run.ID, "the run's checksum (column seal) is invalid")
		return nil
	}
	for i, p := range parts {
		if p.pruned && !run.PrunedAt.IsZero() {
			continue
		}
		digest, err := v.digest(ctx, p, run, counted)
		if err != nil {
			return err
		}
		if !v.named[p.table] && digest != sealed[i] {
			v.found(run.ID, "its rows in table %s were modified after the run ended", p.table)
			if p.shared {
				v.Problems[len(v.Problems)-1].shared = p.table
			}
		}
	}
	return nil
}

// digest returns the digest of a run's rows in one table. Digests of shared rows are
// cached.
func (v *verifier) digest(ctx context.Context, p part, run archivedRun, counted tally) (uint64, error) {
	if !p.shared || run.Experiment == 0 {
		return p.digest(ctx, v.archive.reader, run.ID, counted)
	}
	of := fmt.Sprintf("%s %d %s %d", p.table, run.Environment, run.WorkloadSHA256, run.Experiment)
	digest, known := v.digests[of]
	if !known {
		var err error
		if digest, err = p.digest(ctx, v.archive.reader, run.ID, counted); err != nil {
			return 0, err
		}
		v.digests[of] = digest
	}
	return digest, nil
}

// others checks that every row of the remaining tables is readable.
func (v *verifier) others(ctx context.Context) error {
	a := v.archive
	var whole []int64 // nil means all runs; excludes runs already reported as unreadable
	if int64(len(v.whole)) < v.Runs {
		whole = v.whole
	}
	for _, read := range []func() error{
		func() error { _, err := a.readEntries(ctx, whole...); return err }, // also runs the cross-checks
		func() error { _, err := a.Experiments(ctx); return err },
		func() error { _, err := a.Environments(ctx); return err },
		func() error { _, err := a.Workloads(ctx); return err },
		func() error { _, err := a.Verdicts(ctx); return err },
		func() error { return failureTable.each(ctx, a.reader, "", nil, ignore[record.Failure]) },
		func() error { return eventTable.each(ctx, a.reader, "", nil, ignore[record.Event]) },
		func() error { return faultTable.each(ctx, a.reader, "", nil, ignore[record.Fault]) },
		func() error { return hostTable.each(ctx, a.reader, "", nil, ignore[record.Host]) },
		func() error { return clockTable.each(ctx, a.reader, "", nil, ignore[record.Clock]) },
		func() error { return nodeSecondTable.each(ctx, a.reader, "", nil, ignore[record.NodeSecond]) },
		func() error { return serverMetricTable.each(ctx, a.reader, "", nil, ignore[record.ServerMetric]) },
		func() error { return serverSecondTable.each(ctx, a.reader, "", nil, ignore[record.ServerSecond]) },
		func() error { return serverPhaseTable.each(ctx, a.reader, "", nil, ignore[record.ServerPhase]) },
		func() error { return serverScrapeTable.each(ctx, a.reader, "", nil, ignore[record.ServerScrape]) },
		func() error { return profileTable.each(ctx, a.reader, "", nil, ignore[record.Profile]) },
	} {
		if err := v.damage(0, read()); err != nil {
			return err
		}
	}
	return nil
}

func ignore[T any](*T) error { return nil }

// gaps adds a note for each gap in the run ids that benchctl has no record of.
func (v *verifier) gaps(ctx context.Context) error {
	rows, err := v.archive.reader.QueryContext(ctx, unexplainedGaps(runTable.name))
	if err != nil {
		return err
	}
	type gap struct{ first, last int64 }
	found, err := collect(rows, func(g *gap) error { return readRow(rows, &g.first, &g.last) })
	for _, g := range found {
		if g.first == g.last {
			v.note("run %d was deleted or lost: it is missing, and no removal is recorded", g.first)
			continue
		}
		v.note("runs %d to %d were deleted or lost: they are missing, and no removal is recorded", g.first, g.last)
	}
	return err
}
