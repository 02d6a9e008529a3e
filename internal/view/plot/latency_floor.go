package plot

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// ErrFloor marks errors for runs that have no measured fsync time.
var ErrFloor = errors.New("floor")

// addFloor adds the machine's fsync time to latency panels, and reports each durable
// series' median latency as a multiple of that time. If a store acknowledges a write only
// once a majority of nodes have it on disk, the write takes at least one fsync. With
// several nodes the write also takes a round trip, which is not measured.
func (b *builder) addFloor() error {
	f := &b.f
	_, parts := b.drawn()
	w := b.shown
	fsync := fsyncOf(w.Runs)
	if fsync == 0 {
		return usererr.Errorf(ErrFloor, "no fsync time was measured: the nodes of the selected runs stored no data on this machine")
	}
	for i := range f.Panels {
		f.Panels[i].Marks = append(f.Panels[i].Marks, chart.Rules{Y: []chart.Rule{{At: float64(fsync), Label: "fsync"}}})
		f.Panels[i].Y.Log = true // equal multiples of the fsync time are then equally far from it
	}
	note := fmt.Sprintf("the fsync line: a small write and fsync in the data directory takes %s, without any round trip between nodes", format.Duration(fsync))
	appendMark(f, note)
	var multiples []string
	for i, s := range w.Series {
		runs := comparison.RunsOf(s.Rows)
		own := fsyncOf(runs)
		if own == 0 || !slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return r.Guarantees.Durability == driver.DurableFsync }) {
			continue
		}
		var said []string
		for _, part := range parts {
			if median := s.Answer(workload.FigureP50, part); median.N > 0 {
				said = append(said, part.Name+" "+format.Number(median.Value/float64(own)))
			}
		}
		if len(said) > 0 {
			multiples = append(multiples, f.Series[i].Name()+": "+strings.Join(said, ", "))
		}
	}
	if len(multiples) > 0 {
		addNotes(f, "p50 as a multiple of the fsync time: "+strings.Join(multiples, "; "))
	} else {
		addNotes(f, "no series guarantees that acknowledged writes are on disk, so none has to wait for an fsync")
	}
	return nil
}

// fsyncOf returns the median of the fsync times measured before the runs, or 0.
func fsyncOf(runs []*comparison.ComparedRun) time.Duration {
	var times []float64
	for _, r := range runs {
		if r.Fsync > 0 {
			times = append(times, float64(r.Fsync))
		}
	}
	return time.Duration(stats.Summarize(times).Value)
}
