package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
)

// An experiment's note is a set of texts. A user writes one, and a merge adds those of the other archive.
// Because the texts stay separate rows, no sequence of merges repeats or truncates any of them.

// noteSeparator joins the texts of one note.
const noteSeparator = " | "

// noteText is one text of an experiment's note.
type noteText struct {
	experiment int64
	text       string
	writtenAt  time.Time
}

var noteTable = table[noteText]{"benchctl_notes", []column[noteText]{
	{"experiment", func(n *noteText) any { return &n.experiment }},
	{"text", func(n *noteText) any { return &n.text }},
	{"written_at", func(n *noteText) any { return moment{&n.writtenAt} }},
}}

// plain returns the text as one printable line, because someone else's archive may hold any bytes.
func (n noteText) plain() string {
	return strings.Join(strings.Fields(format.Plain(n.text)), " ")
}

// digest identifies the text in every archive, once it has been replaced.
func (n noteText) digest(experimentUID string) string {
	return digestKey(noteTable.name, experimentUID+" "+n.text)
}

// readNoteTexts returns the texts of some experiments, or of all, the oldest first. It also returns those that it
// could read before an error.
func readNoteTexts(ctx context.Context, from queryer, experiments ...int64) (texts []noteText, err error) {
	rest := whereIn("experiment", experiments) + " order by experiment, written_at, text"
	err = noteTable.each(ctx, from, rest, values(experiments), func(n *noteText) error {
		texts = append(texts, *n)
		return nil
	})
	return texts, err
}

// Notes returns the notes of the given experiments, or of all experiments, by id. Each is one line without
// control characters. If merged archives had different notes, it has all their texts, the oldest first.
func (a *Archive) Notes(ctx context.Context, experiments ...int64) (map[int64]string, error) {
	texts, err := readNoteTexts(ctx, a.reader, experiments...)
	if err != nil {
		return nil, explain(a.path, "read notes", err)
	}
	notes := map[int64]string{}
	for _, n := range texts {
		if notes[n.experiment] != "" {
			notes[n.experiment] += noteSeparator
		}
		notes[n.experiment] += n.plain()
	}
	return notes, nil
}

// SetNote replaces an experiment's note, or clears it if the text is empty. Line breaks become spaces. It rejects
// control characters and a text of more than 500 characters. No checksum or verdict depends on a note.
func (a *Archive) SetNote(ctx context.Context, experiment int64, text string) error {
	text, err := input.Note(text)
	if err != nil {
		return err
	}
	written := noteText{experiment: experiment, text: text, writtenAt: time.Now()}
	return a.commitDurably(ctx, fmt.Sprintf("store the note of experiment %d", experiment), func(tx *sql.Tx) error {
		var uid string
		err := tx.QueryRowContext(ctx, "select uid from experiments where id = ?", experiment).Scan(&uid)
		if errors.Is(err, sql.ErrNoRows) {
			return a.noExperiment(experiment)
		}
		if err != nil {
			return err
		}
		err = deleteNote(ctx, tx, experiment, uid)
		if err != nil || text == "" {
			return err
		}
		_, err = noteTable.insert(ctx, tx, written)
		return err
	})
}

// deleteNote erases a note from the file, and stores digests by which a merge recognizes its texts.
func deleteNote(ctx context.Context, tx *sql.Tx, experiment int64, uid string) error {
	texts, err := readNoteTexts(ctx, tx, experiment)
	if err != nil {
		return err
	}
	var digests []removedDigest
	for _, n := range texts {
		removedAt := time.Now()
		if n.writtenAt.After(removedAt) { // it was written on a machine whose clock is ahead
			removedAt = n.writtenAt
		}
		digests = append(digests, removedDigest{n.digest(uid), removedAt})
	}
	err = digestTable.insertAll(ctx, tx, digests)
	if err != nil {
		return err
	}
	const erase = "pragma secure_delete = on; delete from benchctl_notes where experiment = ?; pragma secure_delete = fast"
	_, err = tx.ExecContext(ctx, erase, experiment)
	return err
}

// keepNotes copies the readable notes of the experiments that remain in a repaired archive.
func keepNotes(ctx context.Context, from *Archive, tx *sql.Tx) error {
	texts, err := readNoteTexts(ctx, from.reader)
	err = from.unlessCorrupt(err)
	if err != nil {
		return err
	}
	remaining, err := readIDs(ctx, tx, "select id from experiments")
	if err != nil {
		return err
	}
	texts = slices.DeleteFunc(texts, func(n noteText) bool { return !slices.Contains(remaining, n.experiment) })
	return noteTable.insertAll(ctx, tx, texts)
}
