package answers_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestHistoryChartHasTheListedChanges(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/invented-weeks.db.gz")
	file, again := filepath.Join(t.TempDir(), "first.svg"), filepath.Join(t.TempDir(), "again.svg")
	clitest.ArchiveOutput(t, archive, "plot", "history", "-o", file)
	clitest.ArchiveOutput(t, archive, "plot", "--from", file, "-o", again)
	svg, err := os.ReadFile(file)
	testenv.Must(t, err)
	redrawn, err := os.ReadFile(again)
	testenv.Must(t, err)
	if !bytes.Equal(svg, redrawn) {
		t.Error("--from draws another chart")
	}
	var answer struct {
		Changes []struct{ Effects []struct{ Effect float64 } }
	}
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, archive, "history", "--json"), &answer))
	for _, change := range answer.Changes {
		label := strings.Replace(fmt.Sprintf("%+.0f %%", 100*change.Effects[0].Effect), "-", "−", 1)
		clitest.ExpectMentions(t, html.UnescapeString(string(svg)), label)
	}
	if len(answer.Changes) == 0 {
		t.Error("the history lists no change")
	}
}
