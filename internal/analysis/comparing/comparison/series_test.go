package comparison_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestTotalsCountALockOnce(t *testing.T) {
	for name, c := range map[string]struct {
		ops     []string // 100 per second each
		total   float64
		repeats bool
	}{
		"locks":         {[]string{"lock", "unlock"}, 100, true},
		"barriers":      {[]string{"barrier-enter", "barrier-leave"}, 100, true},
		"sessions":      {[]string{"open-session", "close-session"}, 100, true},
		"locks in mix":  {[]string{"get", "lock", "unlock"}, 200, false},
		"plain mix":     {[]string{"get", "set"}, 200, false},
		"only selected": {[]string{"unlock", "close-session"}, 200, false},
	} {
		var records []comparisontest.Record
		for _, store := range []string{"a", "b"} {
			r := comparisontest.NewRecord(store, 1, 1, "", 100)
			r.Phase = "p"
			for _, op := range c.ops {
				r.Op = op
				records = append(records, r)
			}
		}
		d := comparisontest.DifferencesBy(t, records, "store")[0]
		s := d.Workload.Series[0]
		rows := d.Tables[0].Rows
		total := rows[len(rows)-1]
		for of, got := range map[string]float64{
			"answer": s.Answer(workload.FigureThroughput, comparison.Part{Phase: "p"}).Value,
			"totals": comparison.Totals(s.Rows)[0].Throughput,
			"cell":   total.Cells[1].Estimate.Value,
		} {
			if got != c.total {
				t.Errorf("%s: the %s has %g, want %g", name, of, got, c.total)
			}
		}
		if total.Op != "" || total.RepeatsOperation() != c.repeats {
			t.Errorf("%s: the last row is %q, and repeats an operation: %t", name, total.Name, total.RepeatsOperation())
		}
		document, err := json.Marshal(jsondoc.NewCell(total.Cells[0]))
		if err != nil {
			t.Fatal(err)
		}
		var cell struct{ Estimate struct{ Value float64 } }
		if err := json.Unmarshal(document, &cell); err != nil {
			t.Fatal(err)
		}
		if cell.Estimate.Value != c.total || s.All.Throughput.Value != c.total || s.Phases[0].Throughput.Value != c.total {
			t.Errorf("%s: JSON has %s, %v and %v, want %g", name, document, s.All.Throughput, s.Phases[0].Throughput, c.total)
		}
	}
}

func TestTotalsKeepFailedUnlocks(t *testing.T) {
	run := &comparison.ComparedRun{Run: &record.Run{}}
	totals := comparison.Totals([]*comparison.Row{
		{ComparedRun: run, Summary: &record.Summary{Op: "lock", Ops: 100, Errors: 1}},
		{ComparedRun: run, Summary: &record.Summary{Op: "unlock", Ops: 97, Errors: 3}},
	})
	if totals[0].Ops != 100 || totals[0].Errors != 4 {
		t.Errorf("got %+v, want 100 operations and 4 errors", totals[0].Summary)
	}
}

func TestOutageIsTheTimeoutOfALock(t *testing.T) {
	run := record.Run{Setup: json.RawMessage(`{"timeout_ns":3000000000}`), Guarantees: json.RawMessage(`{}`)}
	for _, c := range []struct {
		op, status string
		outage     time.Duration
		want       bool
	}{
		{"lock", "timeout", 36100 * time.Millisecond, true},
		{"election", "timeout", 39 * time.Second, true},
		{"lock", "timeout", 3 * time.Second, true},
		{"lock", "timeout", 20 * time.Second, false},
		{"lock", "unavailable", 36 * time.Second, false},
		{"set", "timeout", 36 * time.Second, false},
	} {
		settings := comparison.OutageSettingsOf(run, []record.Failure{{Phase: "p", Op: c.op, Status: c.status}})
		if settings.IsTimeout("p", c.outage) != c.want || settings.IsTimeout("other", c.outage) {
			t.Errorf("%+v is marked wrongly", c)
		}
	}
}

func TestAnOperationPrecedesTheOneThatEndsIt(t *testing.T) {
	var records []comparisontest.Record
	for _, op := range []string{"close-session", "register"} {
		r := comparisontest.NewRecord("a", 1, 1, "", 100)
		r.Phase = "p"
		r.Op = op
		records = append(records, r)
	}
	parts := comparisontest.Workload(t, records).Parts
	if parts[0].Op != "register" {
		t.Errorf("got %v", parts)
	}
}
