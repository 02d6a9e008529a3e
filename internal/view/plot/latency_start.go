package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
)

const fromRequest = "from request to reply"

// measuredFrom describes when the latency measurement of the parts starts and ends. This
// depends on the operation, and on whether the load is an open or a closed loop.
func measuredFrom(w *concluded.Workload, parts []comparison.Part) string {
	const fromIntendedStart = "from intended start to reply"
	const gone = "from session loss until its key is deleted"
	told := "from intended start of the write to watch event"
	if w.WatchStart == comparison.FromAcknowledgement {
		told = "from write acknowledgement to watch event"
	}
	type kind struct{ op, from string }
	var kinds []kind
	for _, p := range parts {
		k := kind{from: fromRequest}
		switch {
		case p.Op == sample.OpWatch.String():
			k = kind{p.Op, told}
		case p.Op == sample.OpExpire.String():
			k = kind{p.Op, gone}
		case p.Op == sample.OpCrashTakeover.String(), p.Op == sample.OpSilenceTakeover.String():
			k = kind{"takeovers", "from the holder's failure until the waiter has the lock"}
		case isOpenLoop(w, p):
			k.from = fromIntendedStart
		}
		kinds = appendOnce(kinds, k)
	}
	// In a closed loop, the intended start is when the request is sent, so one phrase covers both loops.
	if slices.Contains(kinds, kind{from: fromIntendedStart}) {
		kinds = slices.DeleteFunc(kinds, func(k kind) bool { return k.from == fromRequest })
	}
	slices.SortStableFunc(kinds, func(a, b kind) int { return strings.Compare(a.op, b.op) })
	var said []string
	for i, k := range kinds {
		if i > 0 {
			k.from = "for " + k.op + " " + k.from
		}
		said = append(said, k.from)
	}
	return strings.Join(said, ", ")
}

// isOpenLoop reports whether a part's client group or phase was an open loop in any run.
func isOpenLoop(w *concluded.Workload, of comparison.Part) bool {
	return slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return s.Load(of).Offered.N > 0 })
}
