package compose

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

func TestLawTheTableAnswersEveryShippedWorkload(t *testing.T) {
	t.Parallel()
	all, err := workloads.All()
	testenv.Must(t, err)
	for i, d := range all {
		t.Run(d.Name, func(t *testing.T) {
			for _, seed := range []int{i, i + 1, i + 2} {
				shape := comparisontest.ShapeOf(seed)
				c := comparisontest.Compare(t, comparisontest.ShippedRecords(t, d, shape, seed))
				short := tablesAt80(t, Printer{More: "--notes"}, c)
				checkAskedFigures(t, c.Workloads[0], shape, short)
				checkNoRowIsEmpty(t, short)
			}
		})
	}
}

// tablesAt80 returns the tables of the first section, as a terminal of 80 columns prints them.
func tablesAt80(t *testing.T, printer Printer, c *concluded.Comparison) string {
	out := &fixedWidth{columns: 80}
	for _, table := range printer.NewBuilder(c, nil).build().Sections[0].Tables {
		testenv.Must(t, document.Document{table.Block()}.Write(out, document.Text))
	}
	return out.String()
}

var perSecond = regexp.MustCompile(`/s\s`)

func checkAskedFigures(t *testing.T, w *concluded.Workload, shape comparisontest.Shape, tables string) {
	t.Helper()
	keptRates := !shape.Behind && !slices.ContainsFunc(w.Answering(), func(p comparison.Part) bool { return !w.Series[0].KeptRate(p) })
	figures := moreslices.Filter(w.Answers.Figures, func(f workload.MetricName) bool {
		return f != workload.FigureOffered && (f != workload.FigureThroughput || !keptRates)
	})
	asked := []workload.MetricName{workload.FigureP99}
	if w.Answers.Declared {
		asked = append(asked, figures[:min(2, len(figures))]...)
	}
	for _, f := range asked {
		isMeasured := slices.ContainsFunc(w.ResultsOf(f), func(p comparison.Part) bool { return w.Series[0].Answer(f, p).N > 0 })
		isShown := strings.Contains(tables, answer.Heading(metric.Of(f))) || f == workload.FigureThroughput && perSecond.MatchString(tables)
		if isMeasured && !isShown {
			t.Errorf("%+v: %s is missing:\n%s", shape, f, tables)
		}
	}
	if keptRates && perSecond.MatchString(tables) {
		t.Errorf("%+v: the throughput repeats the offered rate:\n%s", shape, tables)
	}
}

var bareName = regexp.MustCompile(`(?m)^(\S+ )*(all|etcd|ZooKeeper|Consul)( p\d+)?( +(etcd|ZooKeeper|Consul|–))* *$`)

func checkNoRowIsEmpty(t *testing.T, tables string) {
	t.Helper()
	row := bareName.FindString(tables)
	if row != "" {
		t.Errorf("the row %q is empty:\n%s", row, tables)
	}
}
