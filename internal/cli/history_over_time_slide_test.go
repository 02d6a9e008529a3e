package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestReportOfSeveralExperimentsHasTheSlideOverTime(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := unpackArchive(t, "archives/invented-weeks.db.gz")
	dir := t.TempDir()
	read := func(name string) []byte {
		t.Helper()
		content, err := os.ReadFile(filepath.Join(dir, name))
		testenv.Must(t, err)
		return content
	}
	archiveOutput(t, file, "report", "experiment:6,7", "nodes:3", "threads:64", "-o", dir)
	expectMentions(t, string(read("index.html")), "What changed", "alpha 1.1")
	expectMentions(t, string(read("over-time.svg")), "from 1.0 to 1.1")
	archiveOutput(t, file, "report", "-o", dir, "experiment:6,7", "nodes:3", "threads:64", "--slides", "over-time")
	expectMentions(t, string(read("report.md")), "alpha's writes rose", "charts/over-time.svg")
	expectMentions(t, string(read("charts/over-time.svg")), "from 1.0 to 1.1")

	slide := filepath.Join(dir, "slides", "over-time.svg")
	archiveOutput(t, file, "plot", "--from", slide, "-o", filepath.Join(dir, "again.svg"))
	if !bytes.Equal(read("again.svg"), read("slides/over-time.svg")) {
		t.Error("the redrawn slide differs")
	}

	from, err := archive.OpenReadOnly(t.Context(), file)
	testenv.Must(t, err)
	defer from.Close()
	archiveOutput(t, file, "plot", "answers", "experiment:7", "-o", filepath.Join(dir, "seventh.svg"))
	id, err := present.ExperimentOfCharts(t.Context(), from, dir, []string{"slides/over-time.svg", "seventh.svg"})
	if id != 7 || err != nil {
		t.Errorf("the charts are of experiment %d (%v)", id, err)
	}

	archiveOutput(t, file, "report", "experiment:7", "nodes:3", "threads:64", "-o", dir)
	if left, _ := filepath.Glob(filepath.Join(dir, "slides", "over-time*")); len(left) > 0 {
		t.Errorf("the report of one experiment leaves %v", left)
	}
}
