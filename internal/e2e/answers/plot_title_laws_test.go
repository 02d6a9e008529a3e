package answers_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// labelsIn returns all that names the series and the places of a picture.
func labelsIn(f chart.Figure) string {
	var labels []string
	for _, s := range f.Series {
		labels = append(labels, s.Name())
		if f.Provenance.Kind == "timeline" || s.Shade != 0 { // only the headings name the store of one run, or of its variants
			labels = append(labels, s.Store)
		}
	}
	for _, p := range f.Panels {
		labels = slices.Concat(labels, []string{p.Title, p.YLabel}, p.Groups, p.Rows)
	}
	return strings.Join(labels, "; ")
}

var (
	titledNodes  = regexp.MustCompile(`\b\d+ node`)
	sharedLabels = regexp.MustCompile(`shared|connections [1-9]`)
)

// checkTitle is the law that a picture draws the stores and the setups of its title.
func checkTitle(t *testing.T, name string, f chart.Figure, stores []string) {
	t.Helper()
	labels := labelsIn(f)
	for _, store := range stores {
		if strings.Contains(strings.ToLower(f.Title), store) && !strings.Contains(strings.ToLower(labels), store) {
			t.Errorf("%s: %q does not draw %s, only %s", name, f.Title, store, labels)
		}
	}
	oneSetup := strings.HasPrefix(name, "history") // only its title names it
	if !oneSetup && regexp.MustCompile(`shared (one|connection)`).MatchString(f.Title) && !sharedLabels.MatchString(labels) {
		t.Errorf("%s: %q does not draw shared connections, only %s", name, f.Title, labels)
	}
	for _, nodes := range titledNodes.FindAllString(f.Title, -1) {
		if titledNodes.MatchString(labels) && !strings.Contains(labels, nodes) {
			t.Errorf("%s: %q does not draw %s, only %s", name, f.Title, nodes, labels)
		}
	}
}

// checkLines fails if a line of a picture is a single dot.
func checkLines(t *testing.T, name string, f chart.Figure) {
	t.Helper()
	for _, p := range f.Panels {
		lines, _ := p.Marks[0].(chart.Lines)
		for i, line := range lines.Estimates {
			if len(moreslices.Filter(line, func(e stats.Estimate) bool { return e.N != 0 })) == 1 {
				t.Errorf("%s: %s is a single dot in the panel %q", name, f.Series[i].Name(), p.Title)
			}
		}
	}
}

func checkPictures(t *testing.T, archive, selection string, stores []string) {
	t.Helper()
	figures := drawnCharts(t, archive, selection, plot.All...)
	_, ofSizing := figures["headroom"]
	for name, f := range figures {
		for _, picture := range f.Pictures() {
			checkTitle(t, name, picture, stores)
			if !ofSizing && slices.Contains([]string{"threads", "replication", "sweep"}, name) {
				checkLines(t, name, picture)
			}
		}
	}
}

func TestLawAChartDrawsTheStoresAndSetupsOfItsTitle(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz")
	for _, selection := range []string{"experiment:2", "experiment:3", "workload:put-then-get"} {
		checkPictures(t, archive, selection, []string{"etcd", "zookeeper"})
	}
}

func TestEachVersionHasAShadeOfItsStore(t *testing.T) {
	t.Parallel()
	answers, _ := plot.Find("answers")
	var shades []float64
	figures := drawnCharts(t, clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz"), "experiment:1,2 nodes:3 threads:64", answers)
	for _, s := range figures["answers"].Series {
		if s.Store == "etcd" {
			shades = append(shades, s.Shade)
		}
	}
	if len(shades) != 2 || shades[0] <= 0 || shades[1] != 0 {
		t.Errorf("the series are %+v", figures["answers"].Series)
	}
}

func TestAReviewOfAnyNumberOfStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	names := []string{"alpha", "beta", "gamma", "delta", "epsilon"}
	for _, count := range []int{1, len(names)} {
		t.Run(strconv.Itoa(count), func(t *testing.T) {
			stores := map[string]clitest.StoreModel{}
			for i, name := range names[:count] {
				write := time.Duration(6+3*i) * time.Millisecond
				stores[name] = clitest.StoreModel{
					Workers: 6, Read: write, Write: map[int]time.Duration{1: write / 2, 3: write},
					Shared: float64(i % 2), Crash: time.Second, Silence: time.Duration(1+2*i) * time.Second,
				}
			}
			archive := clitest.RunModelledSuite(t, "compare-stores", stores, "--threads", "2,8").Archive
			checkPictures(t, archive, "experiment:1", names)
			clitest.RunModelledSuite(t, "sizing", stores, "--archive", archive, "--nodes", "3", "--duration", "10s",
				"--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100ms")
			checkPictures(t, archive, "experiment:2", names)
			r := reviewOf(t, archive)
			if len(r.Columns) != count || r.Command != "" || len(r.Doubts) > 0 {
				t.Errorf("%d stores have the review %+v", count, r)
			}
			for _, row := range r.Rows {
				if strings.Contains(row.Name, "shared") && slices.ContainsFunc(row.Cells, func(c jsondoc.ReviewCell) bool { return c.Best }) {
					t.Errorf("%s has a best store, although some stores cannot share connections", row.Name)
				}
			}
			clitest.ArchiveOutput(t, archive, "report", "-o", filepath.Join(filepath.Dir(archive), "review"))
		})
	}
}
