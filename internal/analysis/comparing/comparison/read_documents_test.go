package comparison_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

func TestAnArchivedWorkloadHasTheBuiltInQuestionOfItsHash(t *testing.T) {
	builtIn, err := workloads.Find("lock@2")
	if err != nil {
		t.Fatal(err)
	}
	earlier, _, _ := strings.Cut(string(builtIn.Text()), "\nanswers:")
	earlier += "\nanswers: {figures: [p99]}\n"
	for source, want := range map[string]workload.Answers{
		earlier: builtIn.Answers(),
		strings.Replace(earlier, "size: 8", "size: 9", 1): {},
	} {
		d, err := workload.Parse("lock", []byte(source))
		if err != nil {
			t.Fatal(err)
		}
		got := comparison.ParseWorkload(record.Workload{Name: "lock", Source: source, SHA256: d.SHA256()}).Answers()
		if got.Question != want.Question || got.Chart != want.Chart || got.Over != want.Over {
			t.Errorf("got %+v, want the question and the chart of %+v", got, want)
		}
		if !slices.Equal(got.Figures, []workload.MetricName{workload.FigureP99}) {
			t.Errorf("a gate would judge %v", got.Figures)
		}
	}
}

func TestAnEditedCopyOfABuiltInWorkloadHasItsOwnQuestion(t *testing.T) {
	builtIn, err := workloads.Find("lock@2")
	if err != nil {
		t.Fatal(err)
	}
	source, _, _ := strings.Cut(string(builtIn.Text()), "\nanswers:")
	source += "\nanswers: {question: Mine}\n"
	for usersText, want := range map[bool]string{true: "Mine", false: builtIn.Answers().Question} {
		d := comparison.ParseWorkload(record.Workload{Name: "lock", Source: source, SHA256: builtIn.SHA256(), UsersText: usersText})
		if got := d.Answers().Question; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
