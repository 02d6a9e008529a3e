package archives_test

import (
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/escape"
)

func TestANoteIsShownAsItWasWritten(t *testing.T) {
	t.Parallel()
	const note = "<b>zookeeper</b> [a](b) `benchctl runs` 100%s"
	work := clitest.PastWork{Speeds: map[string]float64{"etcd": 1, "zookeeper": 2}, Nodes: []int{1}, Threads: []int{1}, Repeats: 1, Duration: "2s"}
	directory := clitest.ShellAfter(t, work).Dir
	file := filepath.Join(directory, "benchctl.db")
	address := clitest.Served(t, file)
	pages := []string{"", "experiments", "experiments/1", "runs/1"}
	before := string(clitest.ArchiveOutput(t, file, "report"))
	clitest.ArchiveOutput(t, file, "archive", "note", "1", note)

	for _, command := range []string{"experiments", "show 1", "report", "report 1", "report --notes", "compare etcd zookeeper"} {
		out := clitest.ArchiveOutput(t, file, strings.Fields(command)...)
		clitest.ExpectMentions(t, strings.Join(strings.Fields(string(out)), " "), note)
	}
	for _, command := range []string{"experiments", "show 1", "report"} {
		out := clitest.ArchiveOutput(t, file, strings.Fields(command+" --json")...)
		if !json.Valid(out) || !strings.Contains(string(out), fmt.Sprintf("%q", note)) {
			t.Errorf("%s --json lacks the note", command)
		}
	}
	clitest.ArchiveOutput(t, file, "report", "-o", directory)
	markdown, err := os.ReadFile(filepath.Join(directory, "report.md"))
	testenv.Must(t, err)
	clitest.ExpectMentions(t, string(markdown), escape.Markdown(note))
	index, err := os.ReadFile(filepath.Join(directory, "index.html"))
	testenv.Must(t, err)
	clitest.ExpectMentions(t, string(index), html.EscapeString(note))
	for _, page := range pages {
		clitest.ExpectMentions(t, clitest.FetchPage(t, address+page), html.EscapeString(note))
	}

	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, file, "archive", "note", "1", "")), note)
	if after := string(clitest.ArchiveOutput(t, file, "report")); after != before {
		t.Errorf("the report was\n%s\nand after clearing the note it is\n%s", before, after)
	}
}

func TestAShortReportHasOnlyTheNewestNotes(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	directory := t.TempDir()
	file := filepath.Join(directory, "a.db")
	for night := 1; night <= 4; night++ {
		clitest.ImportNight(t, file, night, 4000)
		clitest.ArchiveOutput(t, file, "archive", "note", fmt.Sprint(night), fmt.Sprint("remark-", night))
	}
	short := string(clitest.ArchiveOutput(t, file, "report", "experiment:1,2,3,4")) // otherwise it would pool only two nights
	if strings.Contains(short, "remark-1") {
		t.Error(short)
	}
	clitest.ExpectMentions(t, short, "remark-2", "remark-4", "--notes")
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, file, "report", "--notes")), "remark-1", "remark-4")
	clitest.ArchiveOutput(t, file, "report", "-o", directory)
	index, err := os.ReadFile(filepath.Join(directory, "index.html"))
	testenv.Must(t, err)
	clitest.ExpectMentions(t, string(index), "remark-1", "remark-4")
}

func TestAReportOmitsTheNotesOfOmittedExperiments(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	file := filepath.Join(directory, "a.db")
	for i, workload := range []string{"older", "newer"} {
		csv := filepath.Join(directory, workload+".csv")
		testenv.Must(t, os.WriteFile(csv, []byte("workload,store,op,throughput\n"+workload+",a,get,5\n"), 0o600))
		clitest.ArchiveOutput(t, file, "import", csv)
		clitest.ArchiveOutput(t, file, "archive", "note", fmt.Sprint(i+1), "remark-"+workload)
	}
	short := string(clitest.ArchiveOutput(t, file, "report"))
	if !strings.Contains(short, "Not shown: older") || strings.Contains(short, "remark-older") || !strings.Contains(short, "remark-newer") {
		t.Error(short)
	}
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, file, "report", "--notes")), "remark-older", "remark-newer")
}

func TestARejectedNoteChangesNothing(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	expectOutcome(t, file, "archive note 1 text", cmdenv.ExitArchive, "no archive")
	clitest.ImportNight(t, file, 1, 4000)
	expectOutcome(t, file, "archive note experiment:1 kept", cmdenv.ExitDone)
	for arguments, mention := range map[string]string{
		"1":                             "needs another argument",
		"1 two words":                   `remove "words"`,
		"2 text":                        "no experiment 2",
		"run:1 text":                    "invalid experiment",
		"1 \x1b[2J":                     "U+001B",
		"1 " + strings.Repeat("x", 501): "limit of 500",
	} {
		expectOutcome(t, file, "archive note "+arguments, cmdenv.ExitUsage, mention)
	}
	clitest.ExpectMentions(t, clitest.PlainRows(t, file, "select text from benchctl_notes")[0], "kept")
}

func TestAMergeReportsDifferentNotes(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	lab := filepath.Join(directory, "lab.db")
	team := filepath.Join(directory, "team.db")
	clitest.ImportNight(t, lab, 1, 4000)
	clitest.ImportNight(t, team, 2, 4000)
	clitest.ArchiveOutput(t, team, "archive", "merge", lab)
	clitest.ArchiveOutput(t, team, "archive", "note", "2", "ours")
	clitest.ArchiveOutput(t, lab, "archive", "note", "1", "theirs")
	expectOutcome(t, team, "archive merge --dry-run "+lab, cmdenv.ExitDone, "would add", "theirs")
	expectOutcome(t, team, "archive merge "+lab, cmdenv.ExitDone, "added", "theirs")
	expectOutcome(t, team, "experiments", cmdenv.ExitDone, "Note: ours | theirs")
	clitest.ArchiveOutput(t, team, "archive", "note", "2", "agreed")
	expectOutcome(t, team, "archive merge "+lab, cmdenv.ExitLeftBehind, "skipped", "theirs", "--skip-removed")
	expectOutcome(t, team, "archive merge --skip-removed "+lab, cmdenv.ExitDone, "skipped", "theirs")
	expectOutcome(t, team, "experiments", cmdenv.ExitDone, "Note: agreed\n")
}

func TestAMergePrintsANoteThatHasNoExperimentToGoTo(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	lab := filepath.Join(directory, "lab.db")
	team := filepath.Join(directory, "team.db")
	clitest.ArchiveOutput(t, lab, "import", "--published", "zookeeper-vs-etcd")
	clitest.ArchiveOutput(t, team, "import", "--published", "zookeeper-vs-etcd")
	clitest.ArchiveOutput(t, lab, "archive", "note", "1", "theirs")
	expectOutcome(t, team, "archive merge "+lab, cmdenv.ExitLeftBehind, "skipped its note", "theirs")
	clitest.ArchiveOutput(t, team, "archive", "note", "1", "theirs")
	expectOutcome(t, team, "archive merge "+lab, cmdenv.ExitDone)
}
