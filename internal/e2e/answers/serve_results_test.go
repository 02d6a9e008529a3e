package answers_test

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const firstSlide = `id="slide-0"`

// expectOnPage checks that a page has some texts, in this order.
func expectOnPage(t *testing.T, address string, texts ...string) {
	t.Helper()
	rest := html.UnescapeString(clitest.FetchPage(t, address))
	for i, text := range texts {
		_, after, found := strings.Cut(rest, text)
		if !found {
			t.Errorf("%s lacks %q after %q", address, text, texts[:i])
			return
		}
		rest = after
	}
}

func TestTheWebUIHasTheDeckOfTheReport(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	for _, name := range []string{"archives/both-suites-5.db.gz", "archives/invented-weeks.db.gz"} {
		file := clitest.UnpackArchive(t, name)
		dir := t.TempDir()
		clitest.ScreenOf(t, file, "report", "-o", dir)
		want, err := os.ReadFile(filepath.Join(dir, "slides.pdf"))
		testenv.Must(t, err)
		address := clitest.Served(t, file)
		pages, _, _ := strings.Cut(string(want), "/Type /Font") // the fonts follow, in a random order
		if got := clitest.FetchPage(t, address+"files/slides.pdf"); !strings.HasPrefix(got, pages) {
			t.Errorf("%s: the deck of %d bytes differs from the report's, which has %d", name, len(got), len(want))
		}
		button := fmt.Sprintf("All %d slides as PDF", strings.Count(pages, "/Type /Page\n"))
		expectOnPage(t, address+"?slides=yes", button, firstSlide, `class="experiments"`)
		expectOnPage(t, address+"experiments/1", "<table", firstSlide)
		expectOnPage(t, address+"experiments/2", "<table", firstSlide)
	}
}

func TestPagesOfOnePlainRun(t *testing.T) {
	t.Parallel()
	one := clitest.PastWork{Speeds: map[string]float64{"etcd": 1}, Nodes: []int{1}, Threads: []int{1}, Repeats: 1, Duration: "2s"}
	address := clitest.Served(t, filepath.Join(clitest.ShellAfter(t, one).Dir, "benchctl.db"))
	expectOnPage(t, address, firstSlide, "create-set-delete on etcd", "per second")
	expectOnPage(t, address+"runs/1", `id="results"`, `id="timeline"`, `id="operations"`, `id="run"`)
	expectOnPage(t, address+"experiments/1", "<table", "ops/s", "p99", "create", "set", "delete", "One run", firstSlide)
	for _, list := range []string{"runs", "runs?select=", "runs?select=store:etcd", "runs?page=1"} {
		expectOnPage(t, address+list, `runs/1"`)
	}
	if strings.Contains(clitest.FetchPage(t, address), `class="alert`) {
		t.Error("a valid run has an alert")
	}
}

func TestProblemsPrecedeTheResultsOfAPage(t *testing.T) {
	t.Parallel()
	const jumped = "the clock jumped"
	const alert = "Invalid"
	disturbed := twoStores()
	disturbed.Warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Text: jumped}}
	failed := twoStores()
	failed.State = record.Failed
	s := clitest.ShellAfter(t, disturbed, failed)
	address := clitest.Served(t, filepath.Join(s.Dir, "benchctl.db"))
	expectOnPage(t, address, alert, firstSlide, "node-1 exited", "Invalid result")
	expectOnPage(t, address+"experiments/1", alert, "<table", firstSlide)
	expectOnPage(t, address+"experiments/2", "node-1 exited")
	expectOnPage(t, address+"runs/1", jumped, `id="results"`)
	expectOnPage(t, address+"runs/last", "node-1 exited", `id="results"`)
}

func TestAViolationPrecedesTheSlides(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	for _, name := range []string{"archives/both-suites-5.db.gz", "archives/fsync-matrix.db.gz"} { // with and without a review
		s := clitest.HistoryShell(t)
		file := filepath.Join(s.Dir, "benchctl.db")
		testenv.Must(t, os.Rename(clitest.UnpackArchive(t, name), file))
		s.Change(t, `update runs set state = 'failed', error = 'stopped' where id = 1;
			update verdicts set result = 'violated' where run_id = 1`)
		address := clitest.Served(t, file)
		expectOnPage(t, address, "violated a guarantee", firstSlide)
		expectOnPage(t, address+"experiments/1", "violated a guarantee", firstSlide)
		expectOnPage(t, address+"runs/1", `id="verified"`, `id="results"`)
	}
}

func TestARunningServerForgetsARemovedExperiment(t *testing.T) {
	t.Parallel()
	kept := clitest.PastWork{Speeds: map[string]float64{"etcd": 1}, Nodes: []int{1}, Threads: []int{1}, Repeats: 1, Duration: "2s"}
	removed := kept
	removed.Speeds = map[string]float64{"raftembed": 1}
	file := filepath.Join(clitest.ShellAfter(t, kept, removed).Dir, "benchctl.db")
	address := clitest.Served(t, file)
	pages := []string{"", "experiments", "runs", "charts", "charts?experiment="}
	for _, page := range pages {
		expectOnPage(t, address+page, "raftembed")
	}
	clitest.ArchiveOutput(t, file, "archive", "remove", "experiment:2", "--yes")
	fresh := clitest.Served(t, file)
	for _, page := range pages {
		got := clitest.Tags.ReplaceAllString(clitest.FetchPage(t, address+page), "")
		want := clitest.Tags.ReplaceAllString(clitest.FetchPage(t, fresh+page), "")
		if got != want || strings.Contains(got, "raftembed") {
			t.Errorf("/%s shows\n%s\nand on a new server\n%s", page, got, want)
		}
	}
}

func TestAListHasOneShortFindingOfAComparison(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const finding = "<p>On 3 nodes with 64 threads and 64 connections, ZooKeeper is 1.9× as fast as etcd; " +
		"with 3 shared connections, for writes, ZooKeeper is 1.2× as fast as etcd</p>"
	expectOnPage(t, clitest.Served(t, bothSuites(t))+"experiments", finding)
}

// BenchmarkFirstPage compares the web UI's first page with `experiments`, on an archive of 100 experiments.
// A terminal lists only the newest 20. The slides load after the page.
func BenchmarkFirstPage(b *testing.B) {
	bin, err := clitest.Built()
	testenv.Must(b, err)
	file := clitest.UnpackArchive(b, "archives/both-suites-5.db.gz")
	into, err := archive.Open(b.Context(), file)
	testenv.Must(b, err)
	for range 98 {
		twoStores().ArchiveInto(b, into)
	}
	testenv.Must(b, into.Close())
	for _, command := range []string{"experiments", "experiments last:20"} {
		b.Run(command, func(b *testing.B) {
			clitest.Measured(b, filepath.Join(bin, "benchctl"), append(strings.Fields(command), "--archive", file)...)
		})
	}
	address := clitest.Served(b, file)
	for _, c := range []struct{ name, query, want string }{
		{"page", "", "All 100 experiments"},
		{"slides", "?slides=yes", firstSlide},
	} {
		b.Run(c.name, func(b *testing.B) {
			var took []time.Duration
			for b.Loop() {
				began := time.Now()
				if !strings.Contains(clitest.FetchPage(b, address+c.query), c.want) {
					b.Fatalf("the page lacks %s", c.want)
				}
				took = append(took, time.Since(began))
			}
			slices.Sort(took)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(took[len(took)/2].Seconds()*1e3, "ms")
		})
	}
}
