package archive

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// A run of a pooled sizing experiment gets its evidence when it ends, because every reading needs it.
// Any other run needs it only for a target on a standard deviation or on operations that have failed,
// and gets it when it is pruned.

// archivedEvidence is a row of the table evidence.
type archivedEvidence struct {
	run      int64
	checksum int64
	data     []byte
}

var evidenceTable = table[archivedEvidence]{"evidence", []column[archivedEvidence]{
	{"run_id", func(e *archivedEvidence) any { return &e.run }},
	{"checksum", func(e *archivedEvidence) any { return &e.checksum }},
	{"data", func(e *archivedEvidence) any { return &e.data }},
}}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// evidenceChecksum covers the uid, so that a row cannot pass for that of another run.
func evidenceChecksum(uid string, data []byte) int64 {
	return int64(crc32.Update(crc32.Checksum([]byte(uid), castagnoli), castagnoli, data))
}

// Evidence returns the counts that verdicts need from a run's samples, or nil if the archive does not
// have them. They have an internal type, and are meant for package comparison.
func (a *Archive) Evidence(ctx context.Context, id int64) (*evidence.Record, error) {
	found, err := readEvidence(ctx, a.reader, id)
	return found, explain(a.path, fmt.Sprintf("read the evidence of run %d", id), err)
}

func readEvidence(ctx context.Context, from queryer, id int64) (*evidence.Record, error) {
	rows, err := from.QueryContext(ctx, "select r.uid, e.checksum, e.data from evidence e join runs r on r.id = e.run_id where e.run_id = ?", id)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	if !rows.Next() {
		return nil, rows.Err()
	}
	var uid string
	var row archivedEvidence
	err = readRow(rows, &uid, &row.checksum, &row.data)
	if err != nil {
		return nil, err
	}
	if row.checksum != evidenceChecksum(uid, row.data) {
		return nil, unreadablef("the run's row in table evidence does not match its checksum")
	}
	found, err := evidence.Decode(row.data)
	if err != nil {
		return nil, unreadablef("the run's row in table evidence: %w", err)
	}
	return found, nil
}

// collectEvidence computes the evidence of a run from its samples. It completes `facts` from the archive.
func (a *Archive) collectEvidence(ctx context.Context, run record.Run, limits evidence.Limits, facts evidence.Facts) (*evidence.Record, error) {
	const doing = "collect evidence"
	var setup driver.Setup
	err := json.Unmarshal(run.Setup, &setup)
	if err != nil {
		return nil, a.disagree(doing, "run %d has an invalid setup: %v", run.ID, err)
	}
	facts.Run = &run
	facts.Timeout = setup.Timeout
	facts.Phases, err = a.Phases(ctx, run.ID)
	if err != nil {
		return nil, err
	}
	facts.Faults, err = read(ctx, a, doing, faultTable, "where run_id = ? order by fault", []int64{run.ID})
	if err != nil {
		return nil, err
	}
	facts.Values, err = a.readPhaseValues(ctx, run.ID)
	if err != nil {
		return nil, err
	}
	return evidence.Collect(ctx, a, facts, limits)
}

// ownLimits returns the limits of the targets of a run's experiment. The archive does not parse workloads,
// so it also takes each parameter that a workload's target could use as its limit.
func (a *Archive) ownLimits(ctx context.Context, run record.Run) (evidence.Limits, error) {
	required, err := a.Required(ctx, run.Experiment)
	if err != nil {
		return nil, err
	}
	texts := required[run.Experiment]
	for _, value := range run.Params {
		texts = append(texts, "p99<"+value)
	}
	var targets []target.Target
	for _, text := range texts {
		t, err := target.Parse(text)
		if err == nil { // the judge reports an invalid target, and most parameters are no limit
			targets = append(targets, t)
		}
	}
	return evidence.LimitsOf(targets), nil
}

// newEvidence is a row that has not been stored yet.
type newEvidence struct {
	archivedEvidence
	seal string // that of the run before its samples were read
}

// prepareEvidence returns the row that a finished run lacks. It returns nil if the run has intact
// evidence, or if its samples are corrupt or gone, so that no verdict can rest on them.
func (a *Archive) prepareEvidence(ctx context.Context, id int64) (*newEvidence, error) {
	stored, err := a.Evidence(ctx, id)
	if stored != nil || err != nil && !errors.Is(err, ErrDamaged) {
		return nil, err
	}
	row, err := a.encodeEvidence(ctx, id)
	if errors.Is(err, ErrDamaged) || errors.Is(err, ErrPruned) {
		return nil, nil
	}
	return row, err
}

func (a *Archive) encodeEvidence(ctx context.Context, id int64) (*newEvidence, error) {
	var run archivedRun
	err := runTable.each(ctx, a.reader, "where id = ?", []any{id}, func(r *archivedRun) error {
		run = *r
		return nil
	})
	if err != nil || run.ID != id || run.Origin != nil {
		return nil, explain(a.path, fmt.Sprintf("read run %d", id), err)
	}
	limits, err := a.ownLimits(ctx, run.Run)
	if err != nil {
		return nil, err
	}
	summaries, err := a.readSummaries(ctx, id)
	if err != nil {
		return nil, err
	}
	collected, err := a.collectEvidence(ctx, run.Run, limits, evidence.Facts{Summaries: summaries})
	if err != nil {
		return nil, err
	}
	data := collected.Encode()
	return &newEvidence{archivedEvidence{id, evidenceChecksum(run.UID, data), data}, run.seal}, nil
}

// store does nothing for nil, or if another process has finished the run again with more samples.
func (e *newEvidence) store(ctx context.Context, tx *sql.Tx) error {
	if e == nil {
		return nil
	}
	_, err := tx.ExecContext(ctx, "insert or replace into evidence (run_id, checksum, data) select id, ?, ? from runs where id = ? and coalesce(seal, '') = ?",
		e.checksum, e.data, e.run, e.seal)
	return err
}

// addEvidence stores the evidence that the given pooled runs, or all of them, lack. It leaves that to a later
// writer if it is interrupted or the archive is full, locked or corrupt, because the runs still have their samples.
func (a *Archive) addEvidence(ctx context.Context, ids ...int64) error {
	lacking, err := a.lackingEvidence(ctx, ids)
	for i := 0; i < len(lacking) && err == nil; i++ {
		err = a.addEvidenceOf(ctx, lacking[i])
	}
	if ctx.Err() != nil || errors.Is(err, ErrFull) || errors.Is(err, ErrBusy) || errors.Is(err, ErrDamaged) {
		return nil
	}
	return err
}

func (a *Archive) lackingEvidence(ctx context.Context, ids []int64) ([]int64, error) {
	const doing = "find runs without evidence"
	rows, err := a.reader.QueryContext(ctx, "select id from runs"+whereInAnd("id", ids)+` instr(params, ?) and state != 'running'
		and pruned_at is null and origin is null and id not in (select run_id from evidence) order by id`,
		append(values(ids), `"`+ramp.MethodParam+`"`)...)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	lacking, err := collect(rows, func(id *int64) error { return readRow(rows, id) })
	return lacking, explain(a.path, doing, err)
}

func (a *Archive) addEvidenceOf(ctx context.Context, id int64) error {
	row, err := a.prepareEvidence(ctx, id)
	if row == nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, busyTimeout)
	defer cancel()
	return a.commit(waiting, fmt.Sprintf("store the evidence of run %d", id), func(tx *sql.Tx) error { return row.store(ctx, tx) })
}

// evidence checks a run's evidence against its checksum and, if they are usable, against its samples.
func (v *verifier) evidence(ctx context.Context, run record.Run, hasSamples bool) error {
	stored, err := v.archive.Evidence(ctx, run.ID)
	if stored == nil || !hasSamples {
		return v.damage(run.ID, err)
	}
	var summaries []record.Summary
	if stored.HasBlocks() { // earlier releases gave operations that had failed no block
		summaries, err = v.archive.readSummaries(ctx, run.ID)
	}
	if err != nil {
		return v.damage(run.ID, err)
	}
	for _, countsAllEnds := range []bool{false, true} { // the row does not say which release wrote it
		right, err := v.archive.collectEvidence(ctx, run, stored.Limits, evidence.Facts{Summaries: summaries, CountsAllEnds: countsAllEnds})
		if err != nil || bytes.Equal(stored.Encode(), right.Encode()) {
			return v.damage(run.ID, err)
		}
	}
	v.found(run.ID, "table evidence does not match the samples")
	return nil
}
