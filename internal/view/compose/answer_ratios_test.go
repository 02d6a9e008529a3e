package compose

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
)

var printedSize = regexp.MustCompile(`([+−]?[\d.]+)(×| %)( vs \S+)?$`)

// checkChangesMatchValues checks that each lead and change follows from the values of its row, unless the footer says why not.
func checkChangesMatchValues(t *testing.T, query string, r reply) {
	if strings.Contains(r.Sections[0].Footer, finding.UnlikeValues) {
		return
	}
	for _, row := range rowsOfAnswer(r.Answer) {
		for _, cell := range row.Cells[1:] {
			size := printedSize.FindStringSubmatch(cell.Change.Effect)
			if size == nil {
				continue
			}
			ratio := cell.Value.Value / row.Cells[0].Value.Value
			want := max(ratio, 1/ratio)
			if size[2] == " %" {
				want = 100 * (ratio - 1)
			}
			if !roundsTo(want, size[1]) {
				t.Fatalf("%s: %s %s has %q for a ratio of %.4f, %s", query, row.Op, row.Metric.Name, cell.Change.Effect, ratio, r.views[2])
			}
		}
	}
}

// planted archives one experiment of mixed reads and writes for each list of speeds and cluster sizes.
func planted(t *testing.T, experiments ...plantedExperiment) plantedArchive {
	a := newPlantedArchive(t, 1)
	for _, e := range experiments {
		e.workload = "main"
		e.phase = mixedPhase
		e.key = "store"
		e.repeats = 6
		a.add(t, e)
	}
	return a
}

func TestASetupThatTheFirstSideLacksIsStillCompared(t *testing.T) {
	t.Parallel()
	a := planted(t, plantedExperiment{speeds: []float64{1, 2, 4}, nodes: []int{3}}, plantedExperiment{speeds: []float64{0, 2, 4}, nodes: []int{5}})
	r := a.ask(t, results.Query{Selection: selecting(t, "experiment:1,2"), By: []string{"store"}, Versus: "alpha"})
	var total answer.ValueRow
	for _, row := range rowsOfAnswer(r.Answer) {
		if nodesOf(row) == "5" && row.Op == "all" {
			total = row
		}
	}
	if len(total.Cells) != 3 || total.Cells[0].Ran || !total.Cells[1].Ran {
		t.Fatalf("five nodes have no row for two of the stores %s", r.views[2])
	}
	size := printedSize.FindStringSubmatch(total.Cells[2].Change.Effect)
	if size == nil || size[3] != " vs beta" {
		t.Fatalf("got the lead %q, want one against beta", total.Cells[2].Change.Effect)
	}
	lead, err := strconv.ParseFloat(size[1], 64)
	if err != nil || math.Abs(lead-2) > 0.2 {
		t.Errorf("got a lead of %s, want about 2", size[1])
	}
}

func TestEverySideHasARow(t *testing.T) {
	t.Parallel()
	a := planted(t,
		plantedExperiment{speeds: []float64{1}, nodes: []int{3}},
		plantedExperiment{speeds: []float64{1}, nodes: []int{3, 7}},
		plantedExperiment{speeds: []float64{1}, nodes: []int{5}},
	)
	r := a.ask(t, results.Query{Selection: selecting(t, "experiment:1,2,3"), By: []string{"experiment"}})
	sizes := map[string]bool{}
	for _, row := range rowsOfAnswer(r.Answer) {
		sizes[nodesOf(row)] = true
	}
	if fmt.Sprint(sizes) != "map[3:true 5:true]" {
		t.Errorf("got rows for %v nodes, want the shared size and the only one of experiment 3 %s", sizes, r.views[2])
	}
}

func TestAGateOfTwoStoresKeepsEachResultInOneRow(t *testing.T) {
	t.Parallel()
	sizes := []int{3, 5}
	a := planted(t, plantedExperiment{speeds: []float64{1, 1}, nodes: sizes}, plantedExperiment{speeds: []float64{0.7, 1}, nodes: sizes})
	threshold, err := difference.ParseThreshold("throughput<-10%")
	testenv.Must(t, err)
	criteria := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
	r := a.ask(t, results.Query{Selection: selecting(t, "experiment:1"), Other: selecting(t, "experiment:2"), Criteria: criteria})
	at80 := r.views[2]
	rows := regexp.MustCompile(`(?m)^all/s +[\d,]+ +[\d,]+ +\S+ %`).FindAllString(at80.text, -1)
	if len(rows) != 4 {
		t.Errorf("got %d rows with both totals and their change, want 4 %s", len(rows), at80)
	}
}
