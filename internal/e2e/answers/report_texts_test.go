package answers_test

import (
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var visibleText = regexp.MustCompile(`<text [^>]* fill="#`)

func expectVisibleTexts(t *testing.T, name, page string) {
	t.Helper()
	texts := strings.Count(page, "<text ")
	visible := len(visibleText.FindAllStringIndex(page, -1))
	if texts == 0 || visible != texts || strings.Contains(page, "<use ") {
		t.Errorf("%s shows %d of its charts' %d texts, or depends on definitions", name, visible, texts)
	}
}

// expectPagesShowTheirTexts checks index.html, and the web UI's first page and its report.
func expectPagesShowTheirTexts(t *testing.T, file string) {
	t.Helper()
	dir := t.TempDir()
	clitest.ArchiveOutput(t, file, "report", "-o", dir)
	expectVisibleTexts(t, "index.html", string(clitest.FileBytes(t, filepath.Join(dir, "index.html"))))
	address := clitest.Served(t, file)
	for _, path := range []string{"?slides=yes", "files/report.html"} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address+path, nil)
		testenv.Must(t, err)
		response, err := http.DefaultClient.Do(request)
		testenv.Must(t, err)
		page, err := io.ReadAll(response.Body)
		testenv.Must(t, err)
		testenv.Must(t, response.Body.Close())
		expectVisibleTexts(t, "/"+path, string(page))
	}
}

func TestPagesOfRecordedArchivesShowTheirTexts(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	for _, pattern := range []string{"archives/*.db.gz", "nights/*.db.gz", "compat/*/archive.db"} {
		names, err := filepath.Glob(testenv.Fixture(pattern))
		testenv.Must(t, err)
		if len(names) == 0 {
			t.Errorf("no archive matches %s", pattern)
		}
		for _, name := range names {
			name = strings.TrimPrefix(name, testenv.Fixture(".")+"/")
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				expectPagesShowTheirTexts(t, clitest.UnpackArchive(t, name))
			})
		}
	}
}

// The report of these experiments draws charts that it does not show.
func TestPagesOfTwoDurationsShowTheirTexts(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	for _, duration := range []string{"1s", "900ms"} {
		s := clitest.Start(t, file, "run", "--store", "etcd,raftembed", "--nodes", "1", "--repeat", "1", "--warmup", "0s", "--duration", duration)
		if code := s.Wait(); code != cmdenv.ExitDone {
			t.Fatalf("exit code %d\n%s", code, s.Stderr.String())
		}
	}
	expectPagesShowTheirTexts(t, file)
}
