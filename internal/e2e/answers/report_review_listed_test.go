package answers_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestListedComparisonsKeepTheirAnswerAcrossAnUpgrade(t *testing.T) {
	t.Parallel()
	archive := importUpgrade(t, true)
	own := readOverTime(t, archive, "report", "3").Workloads[0].Summary
	for _, command := range []string{"report 2,3", "report 1..3", "compare --by store 2,3"} {
		s := readOverTime(t, archive, strings.Fields(command)...).Workloads[0].Summary
		if len(s.Setups) == 0 || s.Matrix == nil || s.Headline != own.Headline {
			t.Errorf("%s has %d setups, the matrix %v and the headline %q, want %q", command, len(s.Setups), s.Matrix, s.Headline, own.Headline)
		}
		if len(s.Experiments) == 0 || s.Experiments[0].Experiment != 2 {
			t.Errorf("%s has no finding of experiment 2: %+v", command, s.Experiments)
		}
	}
}

func TestAReportAnswersForEveryListedExperiment(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.ReleaseArchive(t, "ebc548c9")
	for listed, stores := range map[string][]string{
		"2,9":   {"raftembed", "alpha"},     // the suite and an import
		"2,5":   {"raftembed", "Redis/old"}, // the suite on other stores
		"2,3,6": {"raftembed", "ZooKeeper"}, // both suites and a plain run
	} {
		clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, archive, "report", listed)), stores...)
	}
	withSharing := readOverTime(t, clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz"), "report", "1,2").Workloads[0].Summary
	if len(withSharing.Setups) == 0 || withSharing.Matrix == nil {
		t.Errorf("with shared connections, no setup is ranked: %s", withSharing.Headline)
	}
	dir := t.TempDir()
	clitest.ArchiveOutput(t, archive, "report", "1,2", "-o", dir)
	for _, name := range []string{"threads.svg", "tradeoff.svg", "slides/review.svg"} {
		_, err := os.Stat(filepath.Join(dir, name))
		testenv.Must(t, err)
	}
}
