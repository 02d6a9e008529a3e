package compose

import (
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/document"
)

func TestAnAnswerShowsWhatWasAskedAndNamesTheRest(t *testing.T) {
	const stores = "store:alpha,beta"
	planted := func(workload string, nodes, repeats int, speeds ...float64) plantedExperiment {
		return plantedExperiment{workload: workload, phase: mixedPhase, key: "store", speeds: speeds, nodes: []int{nodes}, repeats: repeats}
	}
	alpha := planted("a", 3, 2, 1)
	beta := planted("a", 3, 2, 0, 2)
	other := planted("b", 3, 1, 1)
	repeated := planted("a", 3, 6, 1, 2)
	agreeing := planted("a", 5, 1, 1, 3)
	reversing := planted("a", 5, 1, 3, 1)
	for name, c := range map[string]struct {
		selected    string
		experiments []plantedExperiment
		sections    int
		omitted     string
	}{
		"separate commands":       {stores, []plantedExperiment{alpha, beta, other}, 1, `^Not shown: b@1 \S+$`},
		"no store is named":       {"nodes:3", []plantedExperiment{other, alpha, beta}, 1, `^Not shown: b@1 \S+$`},
		"no workload has both":    {stores, []plantedExperiment{beta, other}, 2, `^$`},
		"listed experiments":      {"experiment:1,2,3", []plantedExperiment{alpha, beta, other}, 2, `^$`},
		"named workloads":         {stores + " workload:a,b", []plantedExperiment{alpha, beta, other}, 2, `^$`},
		"a try-out that agrees":   {stores, []plantedExperiment{repeated, agreeing}, 1, `2 runs of experiment 2 \S+$`},
		"a try-out that reverses": {stores, []plantedExperiment{repeated, reversing}, 1, `experiment 2 ` + hadOtherLeader},
		"an older reversal":       {stores, []plantedExperiment{reversing, repeated}, 1, `2 runs of experiment 1 \S+$`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newPlantedArchive(t, 1)
			for _, e := range c.experiments {
				a.add(t, e)
			}
			r := a.ask(t, results.Query{Selection: selecting(t, c.selected)})
			if len(r.Sections) != c.sections || !regexp.MustCompile(c.omitted).MatchString(strings.Join(r.Omitted, " ")) {
				t.Errorf("want %d sections and %s %s", c.sections, c.omitted, r.views[2])
			}
		})
	}
}

func TestAnAnswerSaysNothingAboutTheSizingsThatItLeftOut(t *testing.T) {
	sizing := &history.Measurement{Experiment: 7, Candidates: make([]history.Candidate, 1)}
	for _, omitted := range [][]int64{nil, {7}} {
		c := comparisontest.Compare(t, comparisontest.Blocks(2, 1))
		c.OverTime = history.Tables{{Workload: "sized@1", Sentences: []string{"It moved."}, Rows: []history.Row{{Measurement: sizing}}}}
		c.OmittedSearches = omitted
		var text strings.Builder
		testenv.Must(t, Printer{More: "--notes"}.NewBuilder(c, nil).setSearchesAside().Write(&text, document.Markdown))
		if strings.Contains(text.String(), "It moved.") != (omitted == nil) {
			t.Errorf("without the experiments %v: %q", omitted, text.String())
		}
	}
}
