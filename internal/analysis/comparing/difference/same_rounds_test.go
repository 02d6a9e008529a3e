package difference_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestASeriesKeepsItsFieldsInFewerRounds(t *testing.T) {
	faults := []record.Fault{{Phase: "mix", Action: "kill", Target: "leader", Injected: time.Second, Recovery: &record.Recovery{Outage: time.Second}}}
	records := comparisontest.PairedRounds(1, []comparisontest.Record{{Store: "etcd", Threads: 1}, {Store: "etcd", Threads: 2}})
	records = comparisontest.Changed(records[2:], func(r *comparisontest.Record) { // one thread lacks the first round
		r.Phase = "mix"
		r.Faults = faults
	})
	w := comparisontest.Workload(t, records).Workload
	whole := w.Series[1]
	narrowed := difference.InSameRounds(w, w.Series)[1]
	for field, value := range reflect.ValueOf(*narrowed).Fields() {
		if value.IsZero() != reflect.ValueOf(*whole).FieldByName(field.Name).IsZero() {
			t.Fatalf("%s is lost", field.Name)
		}
	}
	if narrowed.Runs != 3 || narrowed.Faults[0].Runs != 3 || narrowed.All.Throughput.N != 3 || len(narrowed.Operations) != 2 || whole.Runs != 4 {
		t.Errorf("got %+v", narrowed)
	}
}
