package cli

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
			file := unpackArchive(t, c.archive)
			address := served(t, file)
			offered := map[string]bool{}
			for _, tab := range chartTab.FindAllStringSubmatch(chartTabs.FindString(pageAt(t, address+"charts?"+c.query)), -1) {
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
		file := unpackArchive(t, "archives/both-suites-5.db.gz")
		address := served(t, file)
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
	small := pastWork{speeds: map[string]float64{"etcd": 1}, nodes: []int{1}, threads: []int{1}, repeats: 1, duration: "2s"}
	large := small
	large.nodes = []int{3}
	file := filepath.Join(shellAfter(t, small, large).dir, "benchctl.db")
	importNight(t, file, 1, 1000) // of another workload
	address := served(t, file) + "charts?experiment="
	for query, want := range map[string]bool{"1": false, "": true, "&workload=create-set-delete": true} {
		tabs := chartTabs.FindString(pageAt(t, address+query))
		if strings.Contains(tabs, "Replication") != want || !strings.Contains(tabs, "Latency") {
			t.Errorf("with the filter %q, the tabs are %s", query, tabs)
		}
	}
}

func expectSameChart(t *testing.T, file, address, path string) {
	t.Helper()
	page := pageAt(t, address+path)
	command := chartCommand.FindStringSubmatch(page)
	if command == nil {
		_, reason, _ := strings.Cut(page, `class="nothing">`)
		t.Errorf("%s has no chart: %.200s", path, reason)
		return
	}
	written := filepath.Join(t.TempDir(), "chart.svg")
	archiveOutput(t, file, append(splitWords(html.UnescapeString(command[1])), "-o", written)...)
	want, err := os.ReadFile(written)
	testenv.Must(t, err)
	download := address + html.UnescapeString(chartDownload.FindStringSubmatch(page)[1])
	if pageAt(t, download) != string(want) {
		t.Errorf("%s differs from the chart of %s", download, command[1])
	}
	// The page lays out each part by itself.
	testenv.Must(t, os.WriteFile(written, []byte(pageAt(t, strings.Replace(download, "picture=all", "picture=1", 1))), 0o600))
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
	if strings.Count(pageAt(t, strings.Replace(download, ".svg", ".csv", 1)), "\n") < 2 {
		t.Errorf("%s has no values", path)
	}
}

// BenchmarkFilterClick unticks a store in archives with 2 and with 100 experiments, in turns.
func BenchmarkFilterClick(b *testing.B) {
	large := unpackArchive(b, "archives/both-suites-5.db.gz")
	small := unpackArchive(b, "archives/both-suites-5.db.gz")
	work := twoStores()
	work.nodes = []int{1, 3}
	work.threads = []int{1, 2, 4}
	work.repeats = 3
	for file, more := range map[string]int{small: 0, large: 98} {
		into, err := archive.Open(b.Context(), file)
		testenv.Must(b, err)
		for range more {
			work.archiveInto(b, into)
		}
		testenv.Must(b, into.Close())
	}
	addresses := []string{served(b, small), served(b, large)}
	var took [2][]float64
	for b.Loop() {
		for i, address := range addresses {
			began := time.Now()
			page := fetchPage(b, address+"charts/threads?experiment=1&store=etcd")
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
