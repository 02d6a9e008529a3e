package archive

import (
	"context"
	"database/sql"
	"slices"
)

// NoteOutcome is the result of merging one text of a note.
type NoteOutcome string

// The outcomes.
const (
	NoteAdded    NoteOutcome = "added"    // the experiment had no note in the destination
	NoteJoined   NoteOutcome = "joined"   // the experiment had another note in the destination, and now has both
	NoteOutdated NoteOutcome = "outdated" // skipped, because this text was replaced or cleared in the destination
	NoteOrphaned NoteOutcome = "orphaned" // skipped, because the destination has the experiment's runs in other experiments
)

// MergedNote is a text of a note that a merge's source had and its destination lacked.
type MergedNote struct {
	Experiment int64       `json:"experiment"` // id in the source archive
	Text       string      `json:"text"`
	Outcome    NoteOutcome `json:"outcome"`        // added, joined, outdated or orphaned
	Into       int64       `json:"into,omitempty"` // id in the destination, if the archives disagree
}

// noteIndex holds the texts of notes by the experiment's UID. An experiment without a note has an empty entry.
type noteIndex map[string][]string

func (i noteIndex) read(ctx context.Context, from queryer) error {
	uids, texts, err := readNotesWithUIDs(ctx, from)
	for _, uid := range uids {
		i[uid] = nil
	}
	for _, n := range texts {
		uid := uids[n.experiment]
		i[uid] = append(i[uid], n.text)
	}
	return err
}

// has reports whether any experiment has a text.
func (i noteIndex) has(text string) bool {
	for _, texts := range i {
		if slices.Contains(texts, text) {
			return true
		}
	}
	return false
}

// readNotesWithUIDs returns the UIDs of all experiments by id, and the texts of all notes.
func readNotesWithUIDs(ctx context.Context, from queryer) (map[int64]string, []noteText, error) {
	uids := map[int64]string{}
	err := experimentTable.only("id", "uid").each(ctx, from, "", nil, func(e *archivedExperiment) error {
		uids[e.ID] = e.UID
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	texts, err := readNoteTexts(ctx, from)
	return uids, texts, err
}

// mergeNotes adds the texts that the destination lacks, and never deletes one. The experiments must have been
// copied. If tx is nil, mergeNotes only lists the texts.
func (m *merger) mergeNotes(ctx context.Context, here *index, tx *sql.Tx) error {
	uids, texts, err := readNotesWithUIDs(ctx, m.from.reader)
	if err != nil {
		return m.theirs(err)
	}
	var rows []noteText
	added := noteIndex{}
	for _, n := range texts {
		uid := uids[n.experiment]
		into, merged := m.experiments[n.experiment]
		if !merged || slices.Contains(here.notes[uid], n.text) {
			continue
		}
		outcome := m.judgeNote(here, uid, n)
		if outcome == NoteOrphaned && here.notes.has(n.text) {
			continue
		}
		m.leaveNote(n, outcome)
		listed := MergedNote{Experiment: n.experiment, Text: n.plain(), Outcome: outcome}
		if outcome == NoteJoined || outcome == NoteOutdated {
			listed.Into = into
		}
		m.Notes = append(m.Notes, listed)
		if outcome == NoteAdded || outcome == NoteJoined {
			added[uid] = append(added[uid], n.text)
			n.experiment = into
			rows = append(rows, n)
		}
	}
	for uid, texts := range added {
		here.notes[uid] = append(here.notes[uid], texts...)
	}
	if tx == nil {
		return nil
	}
	return noteTable.insertAll(ctx, tx, rows)
}

// judgeNote decides on a text that the destination lacks. An experiment that the merge restores gets its whole note.
func (m *merger) judgeNote(here *index, uid string, n noteText) NoteOutcome {
	own, hadExperiment := here.notes[uid]
	replacedAt, replaced := here.removals.find(n.digest(uid))
	switch {
	case m.omitted[n.experiment]:
		return NoteOrphaned
	case hadExperiment && replaced && !n.writtenAt.After(replacedAt):
		return NoteOutdated
	case len(own) > 0:
		return NoteJoined
	}
	return NoteAdded
}
