package plot

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func stabilityOfKilledLeader(t *testing.T) chart.Figure {
	o := openArchive(t, "compat/2ea75c2/archive.db")
	o.selected = "id = 7"
	return o.draw("stability", "runs")
}

// checkStability checks the chart of one run with one timed phase, in which some operations failed.
func (o sqlOracle) checkStability(f chart.Figure) {
	const query = "select count(*) from samples s join phases p on p.run_id = s.run_id and p.name = s.phase" +
		" where s.run_id = ?1 and not p.warmup and (status <> 'ok') = ?2 and (" + sampleEnd + " - p.started_ns) / 1000000000 = ?3"
	if len(f.Panels) != 2 {
		o.Fatalf("%d panels, want one for throughput and one for failures", len(f.Panels))
	}
	slowest := math.Inf(1)
	for failed, p := range f.Panels {
		for _, point := range marksOfType[chart.Curves](p)[0].Series[0] {
			at := time.Duration(point.X)
			want := o.perRun("", query, failed, int64(at/time.Second))[0][0]
			o.agree(joinWords(p.YLabel, at.String()), point.Y, want, floatError)
			if failed == 0 {
				slowest = min(slowest, want)
			}
		}
	}
	if !strings.Contains(f.Title, " "+format.Integer(int64(slowest))+" request") {
		o.Errorf("%q: SQL gives %g", f.Title, slowest)
	}
}
