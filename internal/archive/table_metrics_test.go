package archive

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// A metric must get the same value from its declared columns as from a full summary.
func TestMetricsDeclareTheirColumns(t *testing.T) {
	a, _ := three(t)
	all, err := a.Summaries(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	type key struct {
		run       int64
		phase, op string
	}
	whole := map[key]*record.Summary{}
	for i, s := range all {
		whole[key{s.RunID, s.Phase, s.Op}] = &all[i]
	}
	for _, m := range metric.All() {
		if m.Value == nil {
			continue
		}
		some, err := a.FiguresWith(t.Context(), m.Columns)
		if err != nil || len(some) == 0 {
			t.Fatalf("%s: %d summaries, %v", m.Name, len(some), err)
		}
		for _, s := range some {
			got, _ := m.Value(metric.Input{Summary: &s, Run: &record.Run{}})
			if want, _ := m.Value(metric.Input{Summary: whole[key{s.RunID, s.Phase, s.Op}], Run: &record.Run{}}); got != want {
				t.Errorf("%s is %v from the columns %v, want %v", m.Name, got, m.Columns, want)
			}
		}
	}
	if _, err := a.FiguresWith(t.Context(), []string{"p98_ns"}); err == nil {
		t.Error("an unknown column was accepted")
	}
}
