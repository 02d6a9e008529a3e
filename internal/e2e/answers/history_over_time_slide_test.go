package answers_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestReportOfSeveralExperimentsHasTheSlideOverTime(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.UnpackArchive(t, "archives/invented-weeks.db.gz")
	dir := t.TempDir()
	read := func(name string) []byte {
		t.Helper()
		content, err := os.ReadFile(filepath.Join(dir, name))
		testenv.Must(t, err)
		return content
	}
	clitest.ArchiveOutput(t, file, "report", "experiment:6,7", "nodes:3", "threads:64", "-o", dir)
	clitest.ExpectMentions(t, string(read("index.html")), "What changed", "alpha 1.1")
	clitest.ExpectMentions(t, string(read("over-time.svg")), "from 1.0 to 1.1")
	clitest.ArchiveOutput(t, file, "report", "-o", dir, "experiment:6,7", "nodes:3", "threads:64", "--slides", "over-time")
	clitest.ExpectMentions(t, string(read("report.md")), "alpha's writes rose", "charts/over-time.svg")
	clitest.ExpectMentions(t, string(read("charts/over-time.svg")), "from 1.0 to 1.1")

	slide := filepath.Join(dir, "slides", "over-time.svg")
	clitest.ArchiveOutput(t, file, "plot", "--from", slide, "-o", filepath.Join(dir, "again.svg"))
	if !bytes.Equal(read("again.svg"), read("slides/over-time.svg")) {
		t.Error("the redrawn slide differs")
	}

	from, err := archive.OpenReadOnly(t.Context(), file)
	testenv.Must(t, err)
	defer from.Close()
	clitest.ArchiveOutput(t, file, "plot", "answers", "experiment:7", "-o", filepath.Join(dir, "seventh.svg"))
	id, err := present.ExperimentOfCharts(t.Context(), from, dir, []string{"slides/over-time.svg", "seventh.svg"})
	if id != 7 || err != nil {
		t.Errorf("the charts are of experiment %d (%v)", id, err)
	}

	clitest.ArchiveOutput(t, file, "report", "experiment:7", "nodes:3", "threads:64", "-o", dir)
	if left, _ := filepath.Glob(filepath.Join(dir, "slides", "over-time*")); len(left) > 0 {
		t.Errorf("the report of one experiment leaves %v", left)
	}
}
