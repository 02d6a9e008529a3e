package answers_test

import (
	"bytes"
	"errors"
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// chartedArchive is a selection of recorded runs, and the kinds that `plot all` of 0.10.0 drew for it.
type chartedArchive struct{ name, archive, selection, kinds string }

// clientGroup is a name in the sizing's workload. Anywhere else, the word would be jargon for nodes.
const clientGroup = "members"

const everySelection = "answers boxplot history latency threads throughput "

var chartedArchives = []chartedArchive{
	{"comparison", "archives/both-suites-5.db.gz", "experiment:1", everySelection + "cdf cost grid replication sweep tradeoff verdict"},
	{"one store", "archives/both-suites-5.db.gz", "experiment:1 store:etcd nodes:3", everySelection + "cdf cost sweep tradeoff verdict"},
	{"matrix", "archives/fsync-matrix.db.gz", "", everySelection + "cdf grid hardware replication verdict"},
	{"one run", "archives/compare-stores-1-samples.db.gz", "run:4", everySelection + "cdf cost fairness heatmap timeline"},
	{"fault", "compat/2ea75c2/archive.db", "run:7", everySelection + "cdf heatmap outage recovery stability timeline"},
	{"sizing", "archives/sizing-1.db.gz", "", everySelection + "cdf cost failover headroom outage recovery replication sweep target tradeoff verdict"},
	{"weeks", "archives/invented-weeks.db.gz", "", everySelection + "grid replication sweep tradeoff verdict"},
}

func svgOf(t *testing.T, f chart.Figure, theme chart.Theme) []byte {
	t.Helper()
	var svg bytes.Buffer
	err := f.Render(&svg, chart.SVG, theme)
	if err != nil && !errors.Is(err, chart.ErrEmpty) {
		t.Errorf("%s: %v", f.Provenance.Kind, err)
	}
	return svg.Bytes()
}

func TestEveryKindHasARecordedArchive(t *testing.T) {
	t.Parallel()
	for _, name := range plot.Names() {
		if !slices.ContainsFunc(chartedArchives, func(c chartedArchive) bool { return slices.Contains(strings.Fields(c.kinds), name) }) {
			t.Errorf("no law checks the layout of %s", name)
		}
	}
}

func TestLawEveryChartCanBeShownAsItIs(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, c := range chartedArchives {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			drawn := map[string]bool{}
			for name, figure := range drawnCharts(t, clitest.UnpackArchive(t, c.archive), c.selection, plot.All...) {
				for i, part := range figure.Pictures() {
					svg := svgOf(t, part, chart.SlidePreset)
					if len(svg) == 0 {
						continue
					}
					drawn[name] = true
					if c.name == "sizing" {
						svg = bytes.ReplaceAll(svg, []byte(clientGroup), []byte("clients"))
					}
					title := slidetest.Check(t, fmt.Sprintf("%s, part %d", name, i+1), svg)[0]
					if noClaim.MatchString(title) {
						t.Errorf("%s: %q is neither a claim nor a question", name, title)
					}
				}
			}
			for name := range strings.FieldsSeq(c.kinds) {
				if !drawn[name] {
					t.Errorf("%s is no longer drawn", name)
				}
			}
		})
	}
}

var (
	noClaim      = regexp.MustCompile(`(?i)too few runs|ranges? from|\bas measured`)
	settingWords = regexp.MustCompile(
		`etcd|zookeeper|raftembed|\d+ (node|thread)|\b3 (shared )?connection|connections[ =]3|\b\d ?ms\b|\bat \S+`)
)

// countSetups counts the combinations of store, nodes, threads, connections and fsync that have a value.
func countSetups(f chart.Figure) int {
	setups := map[string]bool{}
	for _, p := range f.Panels {
		add := func(series, place int) {
			name := p.Title + ", " + p.YLabel + ", " + f.Series[series].Name()
			if p.X == nil {
				name += ", " + p.Groups[place]
			} else {
				name += fmt.Sprint(", at ", place)
			}
			setups[strings.Join(settingWords.FindAllString(strings.ToLower(name), -1), ", ")] = true
		}
		for _, mark := range p.Marks {
			for series, places := range placesOf(mark) {
				for _, place := range places {
					add(series, place)
				}
			}
		}
	}
	return len(setups)
}

// placesOf returns, by series, the places at which a mark has a value.
func placesOf(mark chart.Mark) map[int][]int {
	switch m := mark.(type) {
	case chart.Bars:
		return placesWith(m.Estimates, func(_ int, e stats.Estimate) bool { return e.N > 0 })
	case chart.Lines:
		return placesWith(m.Estimates, func(_ int, e stats.Estimate) bool { return e.N > 0 })
	case chart.Boxes:
		return placesWith(m.Boxes, func(_ int, b chart.Box) bool { return b.N > 0 })
	case chart.Points:
		return placesWith(m.Series, func(int, chart.Point) bool { return true })
	case chart.Curves: // a curve is one setup
		return placesWith(m.Series, func(place int, _ chart.Point) bool { return place == 0 })
	}
	return nil
}

func placesWith[T any](values [][]T, counts func(place int, value T) bool) map[int][]int {
	places := map[int][]int{}
	for series, row := range values {
		for place, value := range row {
			if counts(place, value) {
				places[series] = append(places[series], place)
			}
		}
	}
	return places
}

// The numbers of setups are those in the files of 0.10.0. If the hardware varies, "answers" is the chart "hardware", and
// needs a metric to draw the bars of every setup.
func TestLawAFileHoldsEverySetup(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for archive, setups := range map[string]map[string]int{
		"archives/both-suites-5.db.gz": {"answers": 14, "boxplot": 14, "cdf": 14, "cost": 6, "latency": 12,
			"replication": 8, "sweep": 12, "threads": 12, "throughput": 14, "tradeoff": 12},
		"archives/fsync-matrix.db.gz": {"answers": 9, "boxplot": 36, "cdf": 36, "hardware": 9, "latency": 12,
			"replication": 12, "threads": 12, "throughput": 36},
	} {
		t.Run(archive, func(t *testing.T) {
			t.Parallel()
			file := clitest.UnpackArchive(t, archive)
			dir := t.TempDir()
			clitest.ArchiveOutput(t, file, "plot", "all", "experiment:1", "-o", dir)
			figures := drawnCharts(t, file, "experiment:1", plot.All...)
			answers, _ := plot.Find("answers")
			bars := countSetups(drawnChartsOfMetric(t, file, "experiment:1", "throughput", answers)["answers"])
			if bars < setups["throughput"] {
				t.Errorf("answers has bars for %d setups, want %d", bars, setups["throughput"])
			}
			for kind, want := range setups {
				got := countSetups(figures[kind])
				if got < want {
					t.Errorf("%s has %d setups, want %d", kind, got, want)
				}
				whole := clitest.TextsOfChart(t, filepath.Join(dir, kind+".svg"))
				for i, part := range figures[kind].Pictures() {
					for _, text := range slidetest.Texts(t, kind, svgOf(t, part, chart.Slide)) {
						if isLabel.MatchString(text.Text) && !partNumber.MatchString(text.Text) && !slidetest.Contains(whole, text.Text) {
							t.Errorf("%s.svg lacks %q of part %d", kind, text.Text, i+1)
						}
					}
				}
			}
		})
	}
}

// A slide of 0.10.0 had up to 36 series of bars or boxes.
func TestLawASlideHoldsEverySetup(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, archive := range []string{"archives/both-suites-5.db.gz", "archives/fsync-matrix.db.gz"} {
		file := clitest.UnpackArchive(t, archive)
		for _, kind := range []string{"answers", "boxplot", "throughput", "latency", "replication", "threads"} {
			whole := filepath.Join(t.TempDir(), "whole.svg")
			slide := filepath.Join(t.TempDir(), "slide.svg")
			clitest.ArchiveOutput(t, file, "plot", kind, "experiment:1", "-o", whole)
			clitest.ArchiveOutput(t, file, "plot", kind, "experiment:1", "--preset", "slide", "-o", slide)
			texts := clitest.TextsOfChart(t, slide)
			inParts := texts
			if kind == "answers" { // a sweep has a panel for each setup, and may need further slides
				parts, err := filepath.Glob(strings.TrimSuffix(slide, ".svg") + "-part*.svg")
				testenv.Must(t, err)
				for _, part := range parts {
					inParts = slices.Concat(inParts, clitest.TextsOfChart(t, part))
				}
			}
			for _, text := range clitest.TextsOfChart(t, whole) {
				if isLabel.MatchString(text) && settingWords.MatchString(text) && !strings.Contains(text, " ms") &&
					!strings.Contains(text, "×") && !slidetest.Contains(inParts, text) {
					t.Errorf("%s of %s lacks %q on a slide", kind, archive, text)
				}
			}
			clitest.ArchiveOutput(t, file, "plot", "--from", slide)
			if !slices.Equal(clitest.TextsOfChart(t, slide), texts) {
				t.Errorf("%s of %s changes when it is redrawn", kind, archive)
			}
		}
	}
}

func TestBriefNarrowsAChartAndKeepsItsForm(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, c := range []struct{ archive, selection, kind, other string }{
		{"archives/fsync-matrix.db.gz", "", "grid", "1 node"},
		{"archives/fsync-matrix.db.gz", "threads:16", "sweep", "1 node"},
		{"archives/sizing-1.db.gz", "", "target", "5 nodes"},
		{"archives/sizing-1.db.gz", "", "headroom", "5 nodes"},
	} {
		kind, _ := plot.Find(c.kind)
		figures := drawnCharts(t, clitest.UnpackArchive(t, c.archive), c.selection, kind)
		full, brief := figures[c.kind], figures[c.kind+" --brief"]
		if !strings.Contains(namesIn(full), c.other) || strings.Contains(namesIn(brief), c.other) {
			t.Errorf("%s has %s, and with --brief %s; want %s only in the first", c.kind, namesIn(full), namesIn(brief), c.other)
		}
		got, want := reflect.TypeOf(brief.Panels[0].Marks[0]), reflect.TypeOf(full.Panels[0].Marks[0])
		if got != want {
			t.Errorf("%s --brief draws %v, want %v", c.kind, got, want)
		}
	}
}

func namesIn(f chart.Figure) string {
	var names []string
	for _, p := range f.Panels {
		names = slices.Concat(names, []string{p.Title}, p.Groups)
	}
	for _, s := range f.Series {
		names = append(names, s.Name())
	}
	return strings.Join(names, "; ")
}

var (
	isLabel    = regexp.MustCompile(`^.{0,30}[^.?)]$`) // a value or the name of a setup, but no sentence
	partNumber = regexp.MustCompile(`^\d+ of \d+$`)
)

func TestLawAStoreHasOneColourThroughoutAReport(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	lightChart := regexp.MustCompile(`(?s)<div class="light">.*?</svg>`)
	series := regexp.MustCompile(`(?s)<g data-series="\d+" data-name="([^",]+)[^>]*>(.*?)</g>`)
	band := regexp.MustCompile(`<[^>]*opacity[^>]*>`)
	colour := regexp.MustCompile(`#[0-9a-f]{6}`)
	for _, c := range []struct{ archive, selection, stores string }{
		{"archives/both-suites-5.db.gz", "", "etcd,ZooKeeper"},
		{"archives/fsync-matrix.db.gz", "", "etcd,raftembed,ZooKeeper"},
		{"archives/invented-weeks.db.gz", "", "alpha,beta"},
		{"compat/5cb01816/archive.db", "experiment:6", "etcd 3.4.23,etcd 3.7.4"},
	} {
		t.Run(c.archive, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			deckOf(t, dir, clitest.UnpackArchive(t, c.archive), strings.Fields(c.selection)...)
			page, err := os.ReadFile(filepath.Join(dir, "index.html"))
			testenv.Must(t, err)
			colours := map[string]map[string]int{}
			for store := range strings.SplitSeq(c.stores, ",") {
				colours[store] = map[string]int{}
			}
			for _, group := range series.FindAllStringSubmatch(strings.Join(lightChart.FindAllString(string(page), -1), ""), -1) {
				for _, hex := range colour.FindAllString(strings.ToLower(band.ReplaceAllString(group[2], "")), -1) {
					grey := hex[1:3] == hex[3:5] && hex[3:5] == hex[5:]
					if !grey && colours[group[1]] != nil {
						colours[group[1]][hex]++
					}
				}
			}
			all := map[string]int{}
			for store, used := range colours {
				if len(used) != 1 {
					t.Errorf("%s has the colours %v", store, used)
				}
				maps.Copy(all, used)
			}
			if len(all) < len(colours) {
				t.Errorf("stores share a colour: %v", colours)
			}
		})
	}
}

// descriptionOf returns the description in an SVG file, which has all its texts and values.
func descriptionOf(t *testing.T, file string) string {
	t.Helper()
	svg, err := os.ReadFile(file)
	testenv.Must(t, err)
	found := regexp.MustCompile(`(?s)<desc>.*</desc>`).Find(svg)
	if found == nil {
		t.Fatalf("%s has no description", file)
	}
	return string(found)
}

func TestLawPlotDrawsEachSlideByItsName(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const violation = `update runs set state = 'failed', error = 'read-back violated'
		where id = (select max(id) from runs where experiment = 9);
		update verdicts set result = 'violated' where run_id = (select max(id) from runs where experiment = 9)`
	numbers := regexp.MustCompile(`\d+[.,]\d+`)
	for _, c := range []struct{ name, archive, change, selection, slides string }{
		{"both suites", "archives/both-suites-5.db.gz", "", "", "review features target headroom failover stores replication threads latency"},
		{"a violation", "compat/5cb01816/archive.db", violation, "experiment:9,10", "review stores latency target"},
		{"a warning", "compat/5cb01816/archive.db", "", "experiment:6", "review stores latency"},
		{"weeks", "archives/invented-weeks.db.gz", "", "", "over-time stores"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			archive := clitest.UnpackArchive(t, c.archive)
			changeArchive(t, archive, c.change)
			dir := t.TempDir()
			deck := deckOf(t, dir, archive, append(strings.Fields(c.selection), "--slides", strings.ReplaceAll(c.slides, " ", ","))...)
			paragraphs := strings.Split(strings.NewReplacer("\n> ", "\n", `\`, "", "`", "").Replace(writtenReview(dir).read(t, "report.md")), "\n")
			file := filepath.Join(t.TempDir(), "chart.svg")
			for name := range strings.FieldsSeq(c.slides) {
				brief := name != "target" && name != "headroom" // these slides have every cluster
				slide := filepath.Join(dir, "slides", name+".svg")
				if name == "review" || name == "features" { // the slide has the author's table, and no runs
					clitest.ArchiveOutput(t, archive, "plot", "-o", file, name, c.selection, "--preset", "slide")
					plotted := strings.Join(clitest.TextsOfChart(t, file), " ")
					clitest.ExpectMentions(t, plotted, deck[name][0])
					clitest.ExpectMentions(t, plotted, numbers.FindAllString(strings.Join(deck[name][:len(deck[name])-1], " "), -1)...)
					continue
				}
				clitest.ArchiveOutput(t, archive, "plot", "-o", file, "--from", slide)
				got := clitest.TextsOfChart(t, file)
				if !slices.Equal(got, deck[name]) {
					t.Errorf("the redrawn %s has\n%q, but the slide has\n%q", name, got, deck[name])
				}
				// A chart by itself has its whole footer, but the same description, to which a slide adds the review's paragraphs.
				clitest.ArchiveOutput(t, archive, "plot", "-o", file, name, c.selection, fmt.Sprint("--brief=", brief), "--preset", "slide")
				plotted := strings.Split(html.UnescapeString(descriptionOf(t, file)), "\n")
				inDeck := strings.Split(html.UnescapeString(descriptionOf(t, slide)), "\n")
				inDeck = slices.DeleteFunc(inDeck, func(line string) bool { return slices.Contains(paragraphs, line) && !slices.Contains(plotted, line) })
				slices.Sort(plotted)
				slices.Sort(inDeck)
				if !slices.Equal(plotted, inDeck) {
					t.Errorf("plot %s has\n%q, but the slide has\n%q", name, plotted, inDeck)
				}
			}
		})
	}
}
