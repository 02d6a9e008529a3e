package answers_test

import (
	"bytes"
	"fmt"
	"image/png"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// drawDefault returns the workload's own chart of a selection, and the runs that it was drawn from. It reports false if there is none.
func drawDefault(t *testing.T, file, selected string) (f chart.Figure, drawn []*comparison.ComparedRun, found bool) {
	t.Helper()
	a := &cmdenv.App{ArchivePath: file, Stderr: cmdenv.NewText(io.Discard)}
	from, err := a.ReadArchive(t.Context())
	testenv.Must(t, err)
	defer from.Close()
	answers, _ := plot.Find("answers")
	runs, err := reportcmd.SelectChartRuns(t.Context(), a, from, chart.Provenance{Selection: selected}, "", plot.NeedsOf(answers))
	testenv.Must(t, err)
	notes, err := runs.Draw(t.Context(), plot.Chosen{Kind: answers}, func(figure chart.Figure) error {
		f = figure
		return nil
	})
	if plotting.IsInapplicable(err) || err == nil && f.Empty() {
		return f, nil, false
	}
	testenv.Must(t, err)
	for _, row := range notes.Workload.Selected().Rows {
		if row.Ops > 0 && slices.Contains(f.Provenance.Runs, row.UID) {
			drawn = append(drawn, row.ComparedRun)
		}
	}
	return f, drawn, true
}

// countPlaces counts the combinations of a series and a place that have a value in any panel.
func countPlaces(f chart.Figure) int {
	filled := map[[2]int]bool{}
	for _, p := range f.Panels {
		for _, mark := range p.Marks {
			for series, places := range placesOf(mark) {
				for _, place := range places {
					filled[[2]int{series, place}] = true
				}
			}
		}
	}
	return len(filled)
}

// plainNames replaces the recorded names that the rules of a slide would take for jargon or for results.
var plainNames = strings.NewReplacer(clientGroup, "clients", "mystore 1.", "mystore v")

func checkDefaultChart(t *testing.T, name string, f chart.Figure, runs []*comparison.ComparedRun) {
	t.Helper()
	parts := f.Pictures()
	if len(parts) > 3 {
		t.Errorf("%s has %d parts", name, len(parts))
	}
	setups := len(selection.GroupBy(runs, comparison.SeriesKeysOf(runs)...))
	if countPlaces(f) < setups {
		t.Errorf("%s draws %d of %d setups", name, countPlaces(f), setups)
	}
	var texts []string
	for i, part := range parts {
		svg := plainNames.Replace(string(svgOf(t, part, chart.SlidePreset)))
		texts = append(texts, slidetest.Check(t, fmt.Sprintf("%s, part %d", name, i+1), []byte(svg))...)
	}
	var labels []string
	for _, s := range f.Series {
		labels = append(labels, s.Words...)
	}
	if _, isBars := f.Panels[0].Marks[0].(chart.Bars); isBars {
		labels = append(labels, strings.Split(strings.Join(f.Panels[0].Groups, ", "), ", ")...)
	}
	shown := strings.ToLower(strings.Join(texts, " "))
	for _, label := range labels {
		if !strings.Contains(shown, strings.ToLower(plainNames.Replace(label))) {
			t.Errorf("no part of %s has %q", name, label)
		}
	}
	if strings.Contains(shown, "…") {
		t.Errorf("%s has a text that is cut: %q", name, texts)
	}
}

func TestLawTheDefaultChartIsShortAndHasEverySetup(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archives, err := filepath.Glob(testenv.Fixture("archives/*.db.gz"))
	testenv.Must(t, err)
	for seed, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			t.Parallel()
			file := clitest.UnpackArchive(t, "archives/"+filepath.Base(archive))
			ids := clitest.QueryRows(t, file, "select distinct experiment from runs where state = 'complete' order by 1")
			random := rand.New(rand.NewPCG(uint64(seed), 1))
			selections := map[string]bool{}
			for range 4 {
				first, second := ids[random.IntN(len(ids))][0], ids[random.IntN(len(ids))][0]
				selections[fmt.Sprintf("experiment:%v", first)] = true
				selections[fmt.Sprintf("experiment:%v,%v", first, second)] = first != second
			}
			checked := 0
			for selected, wanted := range selections {
				if !wanted {
					continue
				}
				f, runs, found := drawDefault(t, file, selected)
				if found {
					checkDefaultChart(t, selected, f, runs)
					checked++
				}
			}
			if checked == 0 {
				t.Error("no chart was drawn")
			}
		})
	}
}

func TestTheChartOfASizingsRunsHasItsOwnPhaseUnlessOthersAreSelected(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.UnpackArchive(t, "archives/sizing-1.db.gz")
	picture := filepath.Join(t.TempDir(), "answers.png")
	clitest.ArchiveOutput(t, file, "plot", "answers", "-o", picture)
	content, err := os.ReadFile(picture)
	testenv.Must(t, err)
	size, err := png.DecodeConfig(bytes.NewReader(content))
	testenv.Must(t, err)
	if size.Height > 2500 {
		t.Errorf("the chart is %d pixels tall", size.Height)
	}
	for selected, want := range map[string][]string{"": {"load"}, "phase:load,load_2x": {"load", "load_2x"}} {
		f, _, _ := drawDefault(t, file, selected)
		phases := map[string]bool{}
		for _, p := range f.Panels {
			phases[p.Results[0].Phase] = true
		}
		namesOthers := strings.Contains(strings.Join(f.Missing, " "), "phase:")
		if !slices.Equal(slices.Sorted(maps.Keys(phases)), want) || namesOthers != (selected == "") {
			t.Errorf("%q has the phases %v, and lacks %q", selected, phases, f.Missing)
		}
	}
}
