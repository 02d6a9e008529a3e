package historygate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
)

func TestAHistoryBeginsWithAChangeOrElseARepeat(t *testing.T) {
	series := func(workload string, days ...int64) *history.Series {
		s := &history.Series{Workload: workload}
		for _, day := range days {
			s.Points = append(s.Points, history.Point{Time: time.Unix(day*86400, 0)})
		}
		return s
	}
	sizings := func(workload string, days ...int64) *history.ResultTable {
		var results []*history.Measurement
		for _, day := range days {
			results = append(results, &history.Measurement{Workload: workload + "@1", Started: time.Unix(day*86400, 0), Candidates: make([]history.Candidate, 1)})
		}
		return history.SideBySide(results)
	}
	h := &historygate.History{OverTime: history.Tables{sizings("sized once", 8), sizings("sized twice", 1, 5)}}
	h.Series = []*history.Series{series("once", 9), series("old", 10), series("old", 1, 4), series("new", 1, 6), series("changed", 1, 2)}
	h.Changes = []*history.Change{{Effects: []history.Effect{{Workload: "changed"}}}}
	var got []string
	for _, topic := range h.Topics() {
		got = append(got, topic.Workload)
	}
	if want := []string{"changed", "new", "sized twice", "old", "once", "sized once"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
