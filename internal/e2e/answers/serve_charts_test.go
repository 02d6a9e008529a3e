package answers_test

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/advicetest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var (
	chartCommand  = regexp.MustCompile(`class="command">benchctl (plot .*?)</pre>`)
	chartDownload = regexp.MustCompile(`class="button" href="[./]*(files/[^"]*)">SVG</a>`)
	chartTick     = regexp.MustCompile(`^[\d,.]+( \S+)?$`)
	chartTabs     = regexp.MustCompile(`(?s)<nav class="tabs".*?</nav>`)
	chartTab      = regexp.MustCompile(`href="[./]*(charts/([a-z-]+)[^"]*)"`)
)

// Every tab has a chart, and its command writes the same bytes as its download.
func TestLawThePrintedCommandDrawsThePagesChart(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, c := range []struct{ name, archive, query, with, without string }{
		{"comparison", "archives/both-suites-5.db.gz", "option.connections=0", "answers threads replication latency over-time", "target heatmap"},
		{"one store", "archives/both-suites-5.db.gz", "store=etcd&nodes=3&option.connections=0&metric=p99", "threads", "replication"},
		{"sizing", "archives/both-suites-5.db.gz", "experiment=2&nodes=3", "target headroom failover", "threads"},
		{"imported", "archives/invented-weeks.db.gz", "nodes=3&experiment=12&select=threads:1+OR+threads:64", "over-time", "cdf timeline"},
		{"one run", "archives/compare-stores-1-samples.db.gz", "select=run:4", "timeline heatmap", "threads replication verdict"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			file := clitest.UnpackArchive(t, c.archive)
			address := clitest.Served(t, file)
			offered := map[string]bool{}
			for _, tab := range chartTab.FindAllStringSubmatch(chartTabs.FindString(clitest.PageAt(t, address+"charts?"+c.query)), -1) {
				offered[tab[2]] = true
				expectSameChart(t, file, address, html.UnescapeString(tab[1]))
			}
			for kind := range strings.FieldsSeq(c.with + " " + c.without) {
				if offered[kind] != slices.Contains(strings.Fields(c.with), kind) {
					t.Errorf("the tabs are wrong about %s: %v", kind, offered)
				}
			}
		})
	}
	t.Run("released parameters", func(t *testing.T) {
		t.Parallel()
		file := clitest.UnpackArchive(t, "archives/both-suites-5.db.gz")
		address := clitest.Served(t, file)
		for _, page := range []string{
			"threads",
			"verdict?select=1&by=store&vs=zookeeper&margin=2%25&metric=median",
			"latency?select=1&floor=yes&brief=yes&over=ignored",
		} {
			expectSameChart(t, file, address, "charts/"+page)
		}
	})
}

func TestATabNeedsAnExperimentThatPlotWouldDraw(t *testing.T) {
	t.Parallel()
	small := clitest.PastWork{Speeds: map[string]float64{"etcd": 1}, Nodes: []int{1}, Threads: []int{1}, Repeats: 1, Duration: "2s"}
	large := small
	large.Nodes = []int{3}
	file := filepath.Join(clitest.ShellAfter(t, small, large).Dir, "benchctl.db")
	clitest.ImportNight(t, file, 1, 1000) // of another workload
	address := clitest.Served(t, file) + "charts?experiment="
	for query, want := range map[string]bool{"1": false, "": true, "&workload=create-set-delete": true} {
		tabs := chartTabs.FindString(clitest.PageAt(t, address+query))
		if strings.Contains(tabs, "Replication") != want || !strings.Contains(tabs, "Latency") {
			t.Errorf("with the filter %q, the tabs are %s", query, tabs)
		}
	}
}

func expectSameChart(t *testing.T, file, address, path string) {
	t.Helper()
	page := clitest.PageAt(t, address+path)
	command := chartCommand.FindStringSubmatch(page)
	if command == nil {
		_, reason, _ := strings.Cut(page, `class="nothing">`)
		t.Errorf("%s has no chart: %.200s", path, reason)
		return
	}
	written := filepath.Join(t.TempDir(), "chart.svg")
	clitest.ArchiveOutput(t, file, append(advicetest.SplitWords(html.UnescapeString(command[1])), "-o", written)...)
	want, err := os.ReadFile(written)
	testenv.Must(t, err)
	download := address + html.UnescapeString(chartDownload.FindStringSubmatch(page)[1])
	if clitest.PageAt(t, download) != string(want) {
		t.Errorf("%s differs from the chart of %s", download, command[1])
	}
	// The page lays out each part by itself.
	testenv.Must(t, os.WriteFile(written, []byte(clitest.PageAt(t, strings.Replace(download, "picture=all", "picture=1", 1))), 0o600))
	shown := html.UnescapeString(page)
	first, err := os.ReadFile(written)
	testenv.Must(t, err)
	for _, text := range slidetest.Texts(t, written, first) {
		// A timeline has taller panels in a page, so the ticks at their left can differ.
		isOwnTick := strings.HasPrefix(path, "charts/timeline") && text.X+text.Length < 160 && chartTick.MatchString(text.Text)
		if !isOwnTick && !strings.Contains(shown, text.Text) {
			t.Errorf("%s lacks %q of its file", path, text.Text)
		}
	}
	if strings.Count(clitest.PageAt(t, strings.Replace(download, ".svg", ".csv", 1)), "\n") < 2 {
		t.Errorf("%s has no values", path)
	}
}

// BenchmarkFilterClick unticks a store in archives with 2 and with 100 experiments, in turns.
func BenchmarkFilterClick(b *testing.B) {
	large := clitest.UnpackArchive(b, "archives/both-suites-5.db.gz")
	small := clitest.UnpackArchive(b, "archives/both-suites-5.db.gz")
	work := twoStores()
	work.Nodes = []int{1, 3}
	work.Threads = []int{1, 2, 4}
	work.Repeats = 3
	for file, more := range map[string]int{small: 0, large: 98} {
		into, err := archive.Open(b.Context(), file)
		testenv.Must(b, err)
		for range more {
			work.ArchiveInto(b, into)
		}
		testenv.Must(b, into.Close())
	}
	addresses := []string{clitest.Served(b, small), clitest.Served(b, large)}
	var took [2][]float64
	for b.Loop() {
		for i, address := range addresses {
			began := time.Now()
			page := clitest.FetchPage(b, address+"charts/threads?experiment=1&store=etcd")
			took[i] = append(took[i], time.Since(began).Seconds()*1e3)
			if !chartCommand.MatchString(page) {
				b.Fatal("the page has no chart")
			}
		}
	}
	median := func(ms []float64) float64 { return slices.Sorted(slices.Values(ms))[len(ms)/2] }
	ratio := median(took[1]) / median(took[0])
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(took[0]), "ms-with-2")
	b.ReportMetric(median(took[1]), "ms-with-100")
	b.ReportMetric(ratio, "ratio")
	if b.N >= 10 && ratio > 1.5 {
		b.Errorf("a click takes %.2f times as long with 100 experiments, want at most 1.5", ratio)
	}
}
