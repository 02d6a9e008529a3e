package page_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/page"
)

func TestGateListsResultsThatAreWorseButNearTheThreshold(t *testing.T) {
	threshold, err := difference.ParseThreshold("throughput<-5%")
	if err != nil {
		t.Fatal(err)
	}
	const heading = "Significantly worse, but possibly within the threshold:\n\n· w: throughput of set changed by -4.8"
	for factor, want := range map[float64]bool{0.952: true, 1: false, 0.5: false} {
		var records []comparisontest.Record
		for repeat := range 6 {
			for i, store := range []string{"a", "b"} {
				speed := []float64{1000, 1000*factor + float64(repeat%2*10-5)}[i]
				records = append(records, comparisontest.Record{Run: int64(len(records) + 1), Experiment: 1, Repeat: repeat,
					Store: store, Nodes: 1, Threads: 1, Phase: "set", Op: "set", Ops: 1000, Throughput: speed})
			}
		}
		c := comparisontest.Compare(t, records)
		all, err := difference.By(c.Comparison, []string{"store"}, "a")
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		gate := gate.Of(difference.Criteria{ByWorkload: map[string][]comparison.Threshold{all[0].Ref: {threshold}}}, all)
		c.Verdict = verdict.Judgement{Gate: gate}.Verdict()
		if err := (page.OnePager{Comparison: c}).WriteText(&text); err != nil {
			t.Fatal(err)
		}
		if got := text.String(); strings.Contains(got, heading) != want || !strings.Contains(got, " 1,000 ") {
			t.Errorf("factor %v:\n%s", factor, got)
		}
	}
}
