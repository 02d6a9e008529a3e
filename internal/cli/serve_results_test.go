package cli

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
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const firstSlide = `id="slide-0"`

// expectOnPage checks that a page has some texts, in this order.
func expectOnPage(t *testing.T, address string, texts ...string) {
	t.Helper()
	rest := html.UnescapeString(fetchPage(t, address))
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
		file := unpackArchive(t, name)
		dir := t.TempDir()
		screenOf(t, file, "report", "-o", dir)
		want, err := os.ReadFile(filepath.Join(dir, "slides.pdf"))
		testenv.Must(t, err)
		address := served(t, file)
		pages, _, _ := strings.Cut(string(want), "/Type /Font") // the fonts follow, in a random order
		if got := fetchPage(t, address+"files/slides.pdf"); !strings.HasPrefix(got, pages) {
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
	one := pastWork{speeds: map[string]float64{"etcd": 1}, nodes: []int{1}, threads: []int{1}, repeats: 1, duration: "2s"}
	address := served(t, filepath.Join(shellAfter(t, one).dir, "benchctl.db"))
	expectOnPage(t, address, firstSlide, "create-set-delete on etcd", "per second")
	expectOnPage(t, address+"runs/1", `id="results"`, `id="timeline"`, `id="operations"`, `id="run"`)
	expectOnPage(t, address+"experiments/1", "<table", "ops/s", "p99", "create", "set", "delete", "One run", firstSlide)
	for _, list := range []string{"runs", "runs?select=", "runs?select=store:etcd", "runs?page=1"} {
		expectOnPage(t, address+list, `runs/1"`)
	}
	if strings.Contains(fetchPage(t, address), `class="alert`) {
		t.Error("a valid run has an alert")
	}
}

func TestProblemsPrecedeTheResultsOfAPage(t *testing.T) {
	t.Parallel()
	const jumped = "the clock jumped"
	const alert = "Invalid"
	disturbed := twoStores()
	disturbed.warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Text: jumped}}
	failed := twoStores()
	failed.state = record.Failed
	s := shellAfter(t, disturbed, failed)
	address := served(t, filepath.Join(s.dir, "benchctl.db"))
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
		s := historyShell(t)
		file := filepath.Join(s.dir, "benchctl.db")
		testenv.Must(t, os.Rename(unpackArchive(t, name), file))
		s.change(t, `update runs set state = 'failed', error = 'stopped' where id = 1;
			update verdicts set result = 'violated' where run_id = 1`)
		address := served(t, file)
		expectOnPage(t, address, "violated a guarantee", firstSlide)
		expectOnPage(t, address+"experiments/1", "violated a guarantee", firstSlide)
		expectOnPage(t, address+"runs/1", `id="verified"`, `id="results"`)
	}
}

func TestARunningServerForgetsARemovedExperiment(t *testing.T) {
	t.Parallel()
	kept := pastWork{speeds: map[string]float64{"etcd": 1}, nodes: []int{1}, threads: []int{1}, repeats: 1, duration: "2s"}
	removed := kept
	removed.speeds = map[string]float64{"raftembed": 1}
	file := filepath.Join(shellAfter(t, kept, removed).dir, "benchctl.db")
	address := served(t, file)
	pages := []string{"", "experiments", "runs", "charts", "charts?experiment="}
	for _, page := range pages {
		expectOnPage(t, address+page, "raftembed")
	}
	archiveOutput(t, file, "archive", "remove", "experiment:2", "--yes")
	fresh := served(t, file)
	for _, page := range pages {
		got := tags.ReplaceAllString(fetchPage(t, address+page), "")
		want := tags.ReplaceAllString(fetchPage(t, fresh+page), "")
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
	expectOnPage(t, served(t, bothSuites(t))+"experiments", finding)
}

// BenchmarkFirstPage compares the web UI's first page with `experiments`, on an archive of 100 experiments.
// A terminal lists only the newest 20. The slides load after the page.
func BenchmarkFirstPage(b *testing.B) {
	bin, err := built()
	testenv.Must(b, err)
	file := unpackArchive(b, "archives/both-suites-5.db.gz")
	into, err := archive.Open(b.Context(), file)
	testenv.Must(b, err)
	for range 98 {
		twoStores().archiveInto(b, into)
	}
	testenv.Must(b, into.Close())
	for _, command := range []string{"experiments", "experiments last:20"} {
		b.Run(command, func(b *testing.B) {
			measured(b, filepath.Join(bin, "benchctl"), append(strings.Fields(command), "--archive", file)...)
		})
	}
	address := served(b, file)
	for _, c := range []struct{ name, query, want string }{
		{"page", "", "All 100 experiments"},
		{"slides", "?slides=yes", firstSlide},
	} {
		b.Run(c.name, func(b *testing.B) {
			var took []time.Duration
			for b.Loop() {
				began := time.Now()
				if !strings.Contains(fetchPage(b, address+c.query), c.want) {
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
