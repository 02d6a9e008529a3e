package history_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// compared has the members of a table's comparison in JSON.
type compared struct {
	Side     string
	Controls []string
	Before   int   `json:"before_index"`
	After    int   `json:"after_index"`
	OldLevel []int `json:"before_indexes"`
	NewLevel []int `json:"after_indexes"`
	Sentence string
	Rows     []struct {
		Threads int
		Cells   []struct {
			Metric                         string
			Before, After, Change, Control float64
			Marked                         bool
		}
	}
}

func comparisonsOf(t *testing.T, table *history.ResultTable) []compared {
	t.Helper()
	text, err := json.Marshal(jsondoc.NewOverTime(table))
	if err != nil {
		t.Fatal(err)
	}
	var document struct{ Comparisons []compared }
	err = json.Unmarshal(text, &document)
	if err != nil {
		t.Fatal(err)
	}
	return document.Comparisons
}

func TestComparisonsHaveTheLevels(t *testing.T) {
	for name, c := range map[string]struct {
		factors []float64
		want    []string
	}{
		"two changes": {
			[]float64{1.03, 1 / 1.03, 2 * 1.03, 2 / 1.03, 1, 1},
			[]string{"alpha [beta] [2 3] [4 5] 2000 1000 -0.50 true", "alpha [beta] [0 1] [2 3] 1000 2000 1.00 true"},
		},
		"no change": {[]float64{1, 1, 1.02}, []string{"alpha [beta] [1] [2] 1000 1020 0.02 false"}},
	} {
		results := shape{noise{}, 2, 1, 3}.unchanged(rand.New(rand.NewPCG(7, 3)), len(c.factors))
		for i, factor := range c.factors {
			plant(results[i:i+1], movedBy(factor))
		}
		_, tables := analyze(results)
		var got []string
		for _, compared := range comparisonsOf(t, tables[0]) {
			cell := compared.Rows[0].Cells[0]
			levels := fmt.Sprintf("%s %v %v %v", compared.Side, compared.Controls, compared.OldLevel, compared.NewLevel)
			got = append(got, fmt.Sprintf("%s %.0f %.0f %.2f %v", levels, cell.Before, cell.After, cell.Change, cell.Marked))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTheTotalOfAMixPrecedesItsOperations(t *testing.T) {
	results := shape{noise{}, 2, 1, 3}.unchanged(rand.New(rand.NewPCG(7, 3)), 3)
	plant(results[2:], movedBy(1.02))
	h, tables := analyze(results)
	for _, s := range h.Series {
		rare := []float64{100, 100, 100}
		part := history.Part{Phase: "writes", Op: "delete"}
		s.Lines = slices.Insert(s.Lines, 0, &history.Line{Series: s, Metric: s.Lines[0].Metric, Part: part, Values: rare, Measured: rare})
	}
	var got []string
	for _, row := range comparisonsOf(t, tables[0])[0].Rows {
		got = append(got, fmt.Sprintf("%.0f %.0f", row.Cells[0].Before, row.Cells[0].After))
	}
	want := []string{"1000 1020", "100 100", "1000 1020"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The steps range from barely visible to obvious, so the search finds some lines, and the test against controls others.
func TestLawAChangeHasOneDate(t *testing.T) {
	listed := 0
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 9))
		length := 3 + random.IntN(20)
		results := shape{noise{0.02, 0.02, 0.03}, 2, 1 + random.IntN(4), []int{1, 3}[random.IntN(2)]}.unchanged(random, length)
		factor := 0.6 + 0.3*random.Float64()
		plant(results[1+random.IntN(length-1):], effect{[]string{"", "new"}[random.IntN(2)], factor, factor, 1})
		h, tables := analyze(results)
		if len(h.Changes) > 1 {
			t.Errorf("seed %d: one step is %d changes, in %v", seed, len(h.Changes), changedIn(h))
		}
		if len(h.Changes) != 1 {
			continue
		}
		listed++
		c := h.Changes[0]
		for _, s := range c.Shifts {
			if !s.Line.Series.Points[s.At].Time.Equal(c.Time) {
				t.Errorf("seed %d: %s has its own date: %v", seed, s.Line.Series.Name, changedIn(h))
			}
		}
		comparisons := comparisonsOf(t, tables[0])
		if len(comparisons) != 1 || !tables[0].Rows[comparisons[0].After].Started.Equal(c.Time) {
			t.Errorf("seed %d: the change of %v has %d comparisons: %s", seed, c.Time, len(comparisons), h.Headline)
			continue
		}
		for _, text := range []string{h.Headline, c.Sentence, tables[0].Headline, tables[0].SincePrevious, comparisons[0].Sentence} {
			if !strings.Contains(text, h.Date(c.Time)) && c.Effects[0].Drift == 0 {
				t.Errorf("seed %d: %q lacks %s", seed, text, h.Date(c.Time))
			}
		}
	}
	if listed < 40 {
		t.Errorf("only %d histories list a change", listed)
	}
}
