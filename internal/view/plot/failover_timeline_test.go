package plot

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestFailoverShadesTheArchivedOutageAndFallsBackToBars(t *testing.T) {
	o := openArchive(t, "compat/2ea75c2/archive.db")
	o.selected = "id = 7"
	outage := time.Duration(o.column("select outage_ns from faults where run_id = 7")[0])
	f := o.draw("failover", "runs")
	bands := marksOfType[chart.Bands](f.Panels[0])[0]
	if len(f.Panels) != 1 || len(bands) != 1 || !strings.Contains(f.Panels[0].Title, formatNanoseconds(float64(outage))) {
		t.Fatalf("an outage of %s is drawn as %s", outage, shownBy(f))
	}
	o.agree("the length of the band", bands[0].To-bands[0].From, outage.Seconds(), 0.05)
	lifted := time.Duration(o.column("select lifted_ns - injected_ns from faults where run_id = 7")[0])
	o.agree("the end of the fault", marksOfType[chart.Rules](f.Panels[0])[0].X[1].At, lifted.Seconds(), 0.001)
	var inside, outside float64
	for _, p := range marksOfType[chart.Curves](f.Panels[0])[0].Series[0] {
		if p.X < 0 {
			outside = p.Y
		}
		if p.X <= (bands[0].From+bands[0].To)/2 {
			inside = p.Y
		}
	}
	if inside != 0 || outside == 0 {
		t.Errorf("%g writes per second before the fault, and %g in the outage", outside, inside)
	}

	_, err := o.archive.Prune(o.Context(), archive.Pruned{Runs: []int64{7}}, func(string, int, int) {})
	o.must(err)
	bars := marksOfType[chart.Bars](o.draw("failover", "runs").Panels[0])
	if len(bars) != 1 || bars[0].Estimates[0][0].Value != float64(outage) {
		t.Errorf("without samples, an outage of %s is drawn as %+v", outage, bars)
	}
}
