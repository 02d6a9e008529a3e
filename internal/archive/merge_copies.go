package archive

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Two archives can hold different copies of one run: an archive may have been copied while the run was in progress,
// and either may have pruned it. This file decides what the destination of a merge takes from the source's copy.

// runCopy describes how much of a run an archive holds.
type runCopy struct {
	state       record.State
	seal        string
	partial     bool // the run's own process did not finish this copy
	pruned      bool
	hasEvidence bool
	samples     int64 // including pruned ones
	prunable    int64 // the number of chunks and profiles
	recorded    int64 // the number of other rows that a run writes as it goes; known only for a partial copy
}

const runCopyQuery = `select state, coalesce(seal, ''), state = 'running' or error is '` + orphaned + `', pruned_at is not null,
		exists (select 1 from evidence where run_id = ?1),
		iif(state = 'running', (select coalesce(sum(count), 0) from chunks where run_id = ?1),
			(select coalesce(sum(samples), 0) from phases where run_id = ?1)),
		(select count(*) from chunks where run_id = ?1) + (select count(*) from profiles where run_id = ?1)
	from runs where id = ?1`

// recordedQuery omits the tables that change when a killed run is summarized or pruned.
var recordedQuery = func() string {
	var query strings.Builder
	query.WriteString("select (select count(started_ns) + count(ended_ns) from phases where run_id = ?1)")
	for _, name := range []string{
		eventTable.name, verdictTable.name, nodeSecondTable.name, hostTable.name, clockTable.name, phaseValueTable.name,
		serverMetricTable.name, serverSecondTable.name, serverPhaseTable.name, serverScrapeTable.name,
	} {
		query.WriteString(" + (select count(*) from " + name + " where run_id = ?1)")
	}
	return query.String()
}()

func (p runPlace) readCopy(ctx context.Context) (c runCopy, err error) {
	err = p.scan(ctx, runCopyQuery, &c.state, &c.seal, &c.partial, &c.pruned, &c.hasEvidence, &c.samples, &c.prunable)
	if err == nil && c.partial {
		err = p.scan(ctx, recordedQuery, &c.recorded)
	}
	return c, err
}

// scan reads the only row of a query about the run.
func (p runPlace) scan(ctx context.Context, query string, fields ...any) error {
	rows, err := p.db.QueryContext(ctx, query, p.id)
	if err != nil {
		return err
	}
	defer rows.Close()
	if !rows.Next() {
		return cmp.Or(rows.Err(), unreadablef("the run's row has disappeared"))
	}
	return readRow(rows, fields...)
}

// isLongerThan reports whether a copy covers more of the run. Of two partial copies, one is the beginning of the other.
func (c runCopy) isLongerThan(other runCopy) bool {
	return other.partial && (!c.partial || c.samples+c.recorded > other.samples+other.recorded)
}

// contradicts reports whether neither copy can be the beginning of the other.
func (c runCopy) contradicts(other runCopy) bool {
	if c.partial || other.partial {
		// The longer copy must have at least the samples of the shorter one.
		return c.isLongerThan(other) && c.samples < other.samples || other.isLongerThan(c) && other.samples < c.samples
	}
	return c.state != other.state || c.seal != "" && other.seal != "" && c.seal != other.seal
}

// copyAction is what a merge does with one run of the source.
type copyAction int

const (
	keepRun copyAction = iota // the source's copy adds nothing
	addRun
	replaceRun
	restoreSamples
	skipSamples
	leaveSamples // they are only the beginning of the samples that the destination lacks
	leaveRun
)

func (a copyAction) copies() bool { return a == addRun || a == replaceRun || a == restoreSamples }

// chooseAction compares the source's copy of a run with the destination's.
func (m *merger) chooseAction(ctx context.Context, inSource, inDestination runPlace) (copyAction, error) {
	source, err := inSource.readCopy(ctx)
	if err != nil {
		return keepRun, m.theirs(err)
	}
	own, err := inDestination.readCopy(ctx)
	if errors.Is(explain("", "read", err), ErrDamaged) { // a corrupt run must not prevent the merge of the others
		return leaveRun, nil
	}
	if err != nil {
		return keepRun, err
	}
	lacksSamples := own.prunable < source.prunable
	switch {
	case source.contradicts(own):
		return leaveRun, nil
	case source.isLongerThan(own):
		return replaceRun, nil
	case lacksSamples && own.pruned && m.options.SkipRemoved:
		return skipSamples, nil
	case lacksSamples && own.isLongerThan(source):
		return leaveSamples, nil
	case own.isLongerThan(source):
		return keepRun, nil
	case lacksSamples:
		return restoreSamples, nil
	case own.pruned && !own.hasEvidence && source.hasEvidence: // early releases pruned without keeping the evidence
		return replaceRun, nil
	}
	return keepRun, nil
}

// compareCopies plans the merge of a run that both archives have.
func (m *merger) compareCopies(ctx context.Context, here *index, r *archivedRun) error {
	inSource := runPlace{m.from.reader, r.ID}
	action, err := m.chooseAction(ctx, inSource, here.runs[r.UID])
	if err != nil {
		return m.leaveCorrupt(r.ID, err)
	}
	if action.copies() {
		m.outdated = append(m.outdated, r.ID)
		here.runs[r.UID] = inSource
	}
	if m.dryRun || !action.copies() { // a copy is counted when it has succeeded
		m.count(r.ID, action)
	}
	return nil
}

// count adds a run of the source to the description of the merge.
func (m *merger) count(run int64, action copyAction) {
	switch action {
	case addRun:
		m.Runs++
		m.removed.count(run)
		return
	case leaveRun:
		m.leave(run, whyDifferent)
		return
	case leaveSamples:
		m.leaveSkippable(run, whyPartialSamples)
		return
	case replaceRun:
		m.Replaced = append(m.Replaced, run)
	case restoreSamples:
		m.RestoredSamples = append(m.RestoredSamples, run)
	case skipSamples:
		m.SkippedSamples = append(m.SkippedSamples, run)
	case keepRun:
	}
	m.Present++
}
