package page

import (
	"context"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// commits holds the backend commits of each run.
type commits map[int64]float64

func (commits) ServerMetrics(context.Context, ...int64) ([]record.ServerMetric, error) {
	return []record.ServerMetric{{Name: "commits", Kind: record.Counter, Topic: "batching", Label: "backend commits"}}, nil
}

func (c commits) ServerPhases(_ context.Context, ids ...int64) ([]record.ServerPhase, error) {
	if c[ids[0]] == 0 {
		return nil, nil
	}
	return []record.ServerPhase{{Phase: "load", Metric: "commits", Value: c[ids[0]]}}, nil
}

func (commits) Profiles(context.Context, ...int64) ([]record.Profile, error) { return nil, nil }

func TestExplanations(t *testing.T) {
	for _, c := range []struct {
		store   string
		repeats int
		commits float64
		want    string
	}{
		{"etcd", 4, 1000, "backend commits per write rose from 0.00200 to 1.00"},
		{"etcd", 4, 2, "nothing stands out in the server metrics"},
		{"etcd", 4, 0, "some runs have no server metrics"},
		{"etcd", 3, 1000, "too few repeats: each side needs 4"},
		{"consul", 4, 1000, "the sides are different stores"},
	} {
		var records []comparisontest.Record
		source := commits{}
		for repeat := range c.repeats {
			a := comparisontest.Record{Run: int64(2*repeat + 1), Store: "etcd", Nodes: 1, Threads: 1, Experiment: 1, Repeat: repeat,
				Labels: map[string]string{"build": "a"}, Phase: "load", Op: "set", Ops: 1000, Throughput: 1000}
			b := a
			b.Run, b.Store, b.Labels = a.Run+1, c.store, map[string]string{"build": "b"}
			records, source[a.Run], source[b.Run] = append(records, a, b), 2, c.commits
		}
		compared := comparisontest.Compare(t, records)
		all, err := difference.By(compared.Comparison, []string{"label.build"}, "a")
		if err != nil {
			t.Fatal(err)
		}
		difference.Criteria{}.Judge(all)
		if err := difference.Explain(t.Context(), all, source, nil); err != nil {
			t.Fatal(err)
		}
		page, err := New(Review{Comparison: compared, Differences: all, Draw: func(*concluded.Workload, string) ([]Chart, error) { return nil, nil }})
		if err != nil {
			t.Fatal(err)
		}
		var text, markdown, document, html strings.Builder
		for _, err := range []error{
			compose.Printer{}.PrintDifferences(&text, all, compared), compose.Printer{}.MarkdownDifferences(&markdown, all, compared),
			jsondoc.Write(&document, jsondoc.NewDifferences(all, compared)), page.WriteHTML(&html),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		for _, got := range []string{text.String(), markdown.String(), html.String(), document.String()} {
			if !strings.Contains(got, c.want) {
				t.Errorf("%q is missing from:\n%s", c.want, got)
			}
		}
	}
}
