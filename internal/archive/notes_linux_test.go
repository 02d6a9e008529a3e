package archive

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/limits"
)

func setNote(t *testing.T, a *Archive, experiment int64, text string) {
	t.Helper()
	testenv.Must(t, a.SetNote(t.Context(), experiment, text))
}

func noteOf(t *testing.T, a *Archive, experiment int64) string {
	t.Helper()
	e, err := a.Experiment(t.Context(), experiment)
	testenv.Must(t, err)
	return e.Note
}

// expectNote ignores the order of the texts, which tests may write in the same millisecond.
func expectNote(t *testing.T, a *Archive, experiment int64, want ...string) {
	t.Helper()
	got := strings.Split(noteOf(t, a, experiment), noteSeparator)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("experiment %d has the texts %q, want %q", experiment, got, want)
	}
}

func fullCopy(t *testing.T, a *Archive) *Archive {
	t.Helper()
	path := filepath.Join(t.TempDir(), "copy.db")
	testenv.Must(t, a.Backup(t.Context(), path, false, silent))
	return openAt(t, path)
}

func TestSetNote(t *testing.T) {
	a := withExperiments(t, 2)
	before := allRows(t, a)
	longest := strings.Repeat("é", limits.NoteLength.Int())
	for text, want := range map[string]string{" two\r\n\tlines ": "two lines", longest: longest, " ": "", "<b>*x*</b>": "<b>*x*</b>"} {
		setNote(t, a, 2, text)
		expectNote(t, a, 2, want)
		expectNote(t, a, 1, "")
		sound(t, a)
	}
	setNote(t, a, 2, "kept")
	for _, text := range []string{longest + "x", "\x1b[2J", "a\u202eb", "caf\xe9", "\x00"} {
		if a.SetNote(t.Context(), 2, text) == nil {
			t.Errorf("%q was accepted", text)
		}
	}
	expectNote(t, a, 2, "kept")
	err := a.SetNote(t.Context(), 3, "x")
	if !errors.Is(err, ErrNoExperiment) {
		t.Error(err)
	}
	setNote(t, a, 2, "")
	expectRows(t, a, before)
}

func TestAForeignNoteIsReadAsOnePrintableLine(t *testing.T) {
	a := withExperiments(t, 1)
	mustExec(t, a, "insert into benchctl_notes values (1, ?, '2026-01-02T03:04:05.678Z')", "a\x1b[2J\nb\xff")
	expectNote(t, a, 1, `a\x1b[2J b\xff`)
}

func TestAClearedNoteIsNotInABackup(t *testing.T) {
	a := withExperiments(t, 1)
	setNote(t, a, 1, strings.Repeat("秘密", limits.NoteLength.Int()/2)) // needs an overflow page
	setNote(t, a, 1, "")
	data, err := os.ReadFile(fullCopy(t, a).Path())
	testenv.Must(t, err)
	if bytes.Contains(data, []byte("秘密")) {
		t.Error("the backup has the text")
	}
}

func TestMergeOfNotes(t *testing.T) {
	for name, c := range map[string]struct {
		shared   string   // written before the archive is copied
		own      []string // written in the destination afterwards
		source   []string
		want     []string
		outcomes []NoteOutcome
	}{
		"equal":                       {shared: "a", want: []string{"a"}},
		"written twice":               {own: []string{"a"}, source: []string{"a"}, want: []string{"a"}},
		"only in the source":          {source: []string{"b"}, want: []string{"b"}, outcomes: []NoteOutcome{NoteAdded}},
		"different":                   {own: []string{"a"}, source: []string{"b"}, want: []string{"a", "b"}, outcomes: []NoteOutcome{NoteJoined}},
		"replaced in the source":      {shared: "a", source: []string{"b"}, want: []string{"a", "b"}, outcomes: []NoteOutcome{NoteJoined}},
		"cleared in the source":       {shared: "a", source: []string{""}, want: []string{"a"}},
		"replaced in the destination": {shared: "a", own: []string{"b"}, want: []string{"b"}, outcomes: []NoteOutcome{NoteOutdated}},
		"cleared in the destination":  {shared: "a", own: []string{""}, want: []string{""}, outcomes: []NoteOutcome{NoteOutdated}},
	} {
		t.Run(name, func(t *testing.T) {
			into := withExperiments(t, 1)
			setNote(t, into, 1, c.shared)
			from := fullCopy(t, into)
			for _, text := range c.own {
				setNote(t, into, 1, text)
			}
			for _, text := range c.source {
				setNote(t, from, 1, text)
			}
			preview, err := Lacking(t.Context(), into, from)
			testenv.Must(t, err)
			merged := mergeFrom(t, into, from.Path())
			if diff := cmp.Diff(preview[0].Notes, merged.Notes); diff != "" {
				t.Error("the dry run differs:", diff)
			}
			var outcomes []NoteOutcome
			for _, n := range merged.Notes {
				outcomes = append(outcomes, n.Outcome)
			}
			if !slices.Equal(outcomes, c.outcomes) {
				t.Errorf("outcomes %v, want %v", outcomes, c.outcomes)
			}
			expectNote(t, into, 1, c.want...)
		})
	}
}

func TestAReplacedTextReturnsOnlyIfItIsWrittenAgain(t *testing.T) {
	into := withExperiments(t, 1)
	from := fullCopy(t, into)
	mustExec(t, from, "insert into benchctl_notes values (1, 'a', '2200-01-01T00:00:00.000Z')") // its clock is ahead
	mergeFrom(t, into, from.Path())
	setNote(t, into, 1, "")
	mergeFrom(t, into, from.Path())
	expectNote(t, into, 1, "")
	mustExec(t, from, "update benchctl_notes set written_at = '2200-01-02T00:00:00.000Z'")
	mergeFrom(t, into, from.Path())
	expectNote(t, into, 1, "a")
}

// TestMergesNeitherLoseNorRepeatAText uses texts of the greatest length, so that every joined note exceeds the limit.
func TestMergesNeitherLoseNorRepeatAText(t *testing.T) {
	first := withExperiments(t, 1)
	archives := []*Archive{first, fullCopy(t, first), fullCopy(t, first)}
	texts := make([][]string, len(archives))
	replaced := make([][]string, len(archives))
	random := rand.New(rand.NewPCG(1, 2))
	for step := range 40 {
		at := random.IntN(len(archives))
		other := random.IntN(len(archives))
		if at == other {
			replaced[at] = append(replaced[at], texts[at]...)
			texts[at] = []string{fmt.Sprintf("%0*d", limits.NoteLength.Int(), step)}
			setNote(t, archives[at], 1, texts[at][0])
			continue
		}
		mergeFrom(t, archives[at], archives[other].Path())
		for _, text := range texts[other] {
			if !slices.Contains(texts[at], text) && !slices.Contains(replaced[at], text) {
				texts[at] = append(texts[at], text)
			}
		}
		slices.Sort(texts[at])
		if len(texts[at]) > 0 {
			expectNote(t, archives[at], 1, texts[at]...)
		}
	}
}

func TestANoteFollowsItsExperiment(t *testing.T) {
	from := withExperiments(t, 2)
	setNote(t, from, 2, "second")
	a := withExperiments(t, 1)
	mergeFrom(t, a, from.Path())
	expectNote(t, a, 2, "")
	expectNote(t, a, 3, "second")

	setNote(t, a, 3, "edited")
	testenv.Must(t, removeExperiments(t.Context(), a, 3))
	_, err := a.Merge(t.Context(), from, MergeOptions{SkipRemoved: true}, silent)
	testenv.Must(t, err)
	expectAnswer(t, a, "select count(*) from benchctl_notes", "0")
	mergeFrom(t, a, from.Path())
	expectNote(t, a, 4, "second")

	setNote(t, a, 1, "of a corrupt experiment")
	mustExec(t, a, "update summaries set p50_ns = p50_ns - 1 where run_id = 1")
	_, err = Repair(t.Context(), a.Path(), nil)
	testenv.Must(t, err)
	expectAnswer(t, a, "select experiment, text from benchctl_notes", "4 second")
}

func TestAnOlderArchiveHasNoNotes(t *testing.T) {
	old := openReadOnly(t, ofSchema(t, 24))
	expectNote(t, old, 1, "")
	expectAnswer(t, old, "select count(*) from benchctl_notes", "0")
	expectNote(t, openReadOnly(t, backupOf(t, old, 1)), 1, "")
}
