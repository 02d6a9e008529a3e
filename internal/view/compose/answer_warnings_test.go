package compose

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
)

func TestAWarningThatChangesTheMeaningOfValuesIsAnAlert(t *testing.T) {
	load := func(fraction float64) record.Warning {
		return warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 2*fraction), warning.Cores(2), warning.Fraction(fraction))
	}
	notReady := warning.EndpointsNotReady.New(warning.Int("not_ready", 2), warning.Int("endpoints", 3), warning.Detail("refused"))
	for name, c := range map[string]struct {
		warnings       []record.Warning
		paired, marked bool
		alerts         string
	}{
		"a caution":           {warnings: []record.Warning{load(0.3)}, paired: true, alerts: `^$`},
		"invalid runs":        {warnings: []record.Warning{load(0.9)}, marked: true, alerts: `^Invalid result.*background-load`},
		"invalid paired runs": {warnings: []record.Warning{load(0.9)}, paired: true, marked: true, alerts: `^The absolute values of 12 of the runs shown are invalid, but ratios`},
		"missing endpoints":   {warnings: []record.Warning{load(0.3), notReady}, alerts: `^Not measured as asked: .*2 of 3 endpoints`},
	} {
		t.Run(name, func(t *testing.T) {
			records := viewtest.Measured(6, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: []int{1}})
			a := answerTo(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
				r.Paired = c.paired
				r.WarningDetails = c.warnings
				for _, w := range c.warnings {
					r.Warnings = append(r.Warnings, w.Text)
				}
			}))
			var alerts string
			for _, n := range a.Sections[0].Alerts {
				alerts += n.Text
			}
			if !regexp.MustCompile(c.alerts).MatchString(alerts) {
				t.Errorf("the alerts %q do not match %s", alerts, c.alerts)
			}
			row := rowsOfAnswer(a)[0]
			if (row.Marks == comparison.Invalid.Symbol()) != c.marked || row.Cells[0].Marks+row.Cells[1].Marks != "" {
				t.Errorf("the row has the marks %q, and the cells %+v", row.Marks, row.Cells)
			}
		})
	}
}

func TestOnlyTheRowsThatASettingOrASubstituteDecidesAreMarked(t *testing.T) {
	var records []comparisontest.Record
	for i, store := range []string{"etcd", "zookeeper"} {
		for _, op := range []string{"set", "expire", "create-sequential"} {
			records = append(records, comparisontest.Record{
				Run: int64(i + 1), Experiment: 1, Store: store, Nodes: 3, Threads: 10, Connections: 1, Phase: op, Op: op, Ops: 10_000,
				Throughput: float64(1000 * (i + 1)), P50: time.Millisecond, P99: time.Millisecond,
				Options: map[string]string{"session-timeout": []string{"5s", "10s"}[i]},
			})
		}
	}
	text := printPlanned(t, records, []byte(`{"fair_settings": {"options": {"etcd.session-timeout": "10s"}}}`))
	for op, want := range map[string]string{"set": "", "expire": "†", "create-sequential": "¹"} {
		_, rest, found := strings.Cut(text, "\n"+op+" ")
		row, _, _ := strings.Cut(rest, "\n")
		if !found || strings.Contains(row, "†") != (want == "†") || strings.Contains(row, "¹") != (want == "¹") {
			t.Errorf("the row of %s should have the mark %q:\n%s", op, want, text)
		}
	}
	for _, want := range []string{warning.BuiltByDriver.Code, "--option etcd.session-timeout=10s"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing:\n%s", want, text)
		}
	}
}
