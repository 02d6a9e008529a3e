package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// Scripts delete a source after a merge that succeeded. So anything that the destination still lacks afterwards
// must be in Merged.LeftOut, unless MergeOptions.SkipRemoved asked to skip it.

// ErrLeftBehind is returned for a merge whose source has data that the destination still lacks.
var ErrLeftBehind = errors.New("merge incomplete")

// LeftOut is a run, or other data of the source, that a merge could not copy.
type LeftOut struct {
	RunID     int64  `json:"run"` // id in the source archive; 0 for anything but a run
	Why       string `json:"why"`
	Skippable bool   `json:"-"` // the user has deleted it from the destination: see MergeOptions.SkipRemoved
	damaged   bool
}

// The reasons for leaving out a run.
const (
	whyRunning     = "it is still running: merge again when it has ended"
	whyVanished    = "it disappeared during the merge: merge again"
	whyDiverged    = "its experiment was extended differently in the destination, which keeps its own plan"
	whyFewerValues = "the destination imported the same row of the same file, but lacks some of its values, such as its failures: " +
		"to keep those values, merge the source and then the destination into a new archive"
	whyDifferent = "the destination has a different copy of this run, which was kept: " +
		"to use the source's copy instead, merge the source and then the destination into a new archive"
	whyPartialSamples = "the destination has a longer copy of this killed run without its samples"
)

// Err returns nil if the merge left nothing behind. Otherwise the error matches ErrDamaged if the source is
// corrupt, and ErrLeftBehind if it is not.
func (m Merged) Err() error {
	switch {
	case slices.ContainsFunc(m.LeftOut, func(l LeftOut) bool { return l.damaged }):
		return archiveErrorf(ErrDamaged, "archive %s is corrupt, and could not be merged completely; run `%s` for details",
			m.From, nextcommand.Verify(m.From))
	case len(m.LeftOut) > 0:
		return fmt.Errorf("%w: keep archive %s, because it has data that the destination lacks", ErrLeftBehind, m.From)
	}
	return nil
}

func (m *merger) leave(run int64, why string) {
	m.LeftOut = append(m.LeftOut, LeftOut{RunID: run, Why: why})
}

func (m *merger) leaveSkippable(run int64, why string) {
	m.LeftOut = append(m.LeftOut, LeftOut{RunID: run, Why: why, Skippable: true})
}

// leaveCorrupt leaves out a run if the error means that the source's copy is corrupt. It returns any other error.
func (m *merger) leaveCorrupt(run int64, err error) error {
	foreign, isForeign := errors.AsType[*theirs](err)
	if !isForeign || !errors.Is(err, ErrDamaged) {
		return err
	}
	m.LeftOut = append(m.LeftOut, LeftOut{RunID: run, Why: "the run is corrupt: " + foreign.cause.Error(), damaged: true})
	return nil
}

func (m *merger) leaveLostLog() {
	if m.from.lost != "" {
		m.LeftOut = append(m.LeftOut, LeftOut{Why: m.from.lost, damaged: true})
	}
}

// leaveNote lists a text that was not copied.
func (m *merger) leaveNote(n noteText, outcome NoteOutcome) {
	note := fmt.Sprintf("the note of experiment %d was not copied: ", n.experiment)
	switch {
	case outcome == NoteOrphaned:
		m.leave(0, note+"give its text to one of the destination's experiments, then merge again")
	case outcome == NoteOutdated && !m.options.SkipRemoved:
		m.leaveSkippable(0, note+"you have replaced or cleared it")
	}
}

// readUnfinished returns the source's experiments that another process is executing. Between two of its runs,
// such an experiment has no run in progress.
func (m *merger) readUnfinished(ctx context.Context) (map[int64]bool, error) {
	_, me, err := self(ctx)
	if err != nil {
		return nil, err
	}
	unfinished := map[int64]bool{}
	err = experimentTable.only("id", "owner").each(ctx, m.from.reader, "where owner <> ?", []any{me}, func(e *archivedExperiment) error {
		dead, err := m.from.gone(ctx, e.owner)
		if err == nil && !dead {
			unfinished[e.ID] = true
		}
		return m.from.unlessCorrupt(err) // a live process would have written a valid owner
	})
	return unfinished, err
}

func (m *merger) leaveUnfinished(experiments map[int64]bool) {
	for _, id := range slices.Sorted(maps.Keys(experiments)) {
		isSkipped := m.options.SkipRemoved && m.removed.whole[id]
		if !isSkipped {
			m.leave(0, fmt.Sprintf("experiment %d is still running: merge again when it has ended", id))
		}
	}
}

// leaveUserTables lists the tables and columns that a user has added to the source. A merge cannot copy them,
// because they may refer to runs by number.
func (m *merger) leaveUserTables(ctx context.Context, here *index) error {
	known, err := definitions(ctx, m.from.schema)
	if err != nil {
		return err
	}
	found, err := readDefinitions(ctx, m.from.reader)
	for _, d := range found {
		isOwn := slices.ContainsFunc(known, func(k definition) bool { return k.name == d.name })
		switch {
		case d.kind != "table" || slices.Contains(known, d):
		case isOwn:
			m.leave(0, fmt.Sprintf("you have altered table %s, and a merge copies only benchctl's own columns", d.name))
		case !hasAllRows(ctx, here.db, m.from.reader, d.name):
			m.leave(0, fmt.Sprintf("a merge does not copy your table %s: copy its rows with an SQLite client, or drop it", d.name))
		}
	}
	return err
}

// hasAllRows reports whether the destination is known to have every row of one of the source's tables.
func hasAllRows(ctx context.Context, destination, source queryer, table string) bool {
	columns, err := readTexts(ctx, source, `select format('quote(t."%w")', name) from pragma_table_info(?, 'main')`, table)
	if err != nil {
		return false
	}
	query := "select json_array(" + strings.Join(columns, ", ") + `) from main."` + strings.ReplaceAll(table, `"`, `""`) + `" t`
	wanted, err := readTexts(ctx, source, query)
	if err != nil || len(wanted) == 0 || destination == nil {
		return err == nil && len(wanted) == 0
	}
	present, err := readTexts(ctx, destination, query)
	slices.Sort(present)
	return err == nil && !slices.ContainsFunc(wanted, func(row string) bool {
		_, found := slices.BinarySearch(present, row)
		return !found
	})
}
