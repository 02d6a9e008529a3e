package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// WatchStart is the time from which a watch delay counts. It is empty if that is unknown, or nothing was watched.
type WatchStart string

// The starts of a watch delay. Engines up to 0.14.0 measured only FromAcknowledgement, which is now the service time.
const (
	FromIntendedStart   WatchStart = "the write's intended start"
	FromAcknowledgement WatchStart = "the write's acknowledgement"
)

// noteWatchStart tells the starts apart by the means. Every write takes some time, so they are equal
// only if the delay omits the write. An import may lack both.
func (r *ComparedRun) noteWatchStart(s *record.Summary) {
	switch {
	case !IsWatchDelivery(s.Op), s.Ops == 0, r.Origin != nil && (s.MeanNS == 0 || s.ServiceMeanNS == 0):
	case s.MeanNS == s.ServiceMeanNS:
		r.WatchStart = FromAcknowledgement
	default:
		r.WatchStart = FromIntendedStart
	}
}

// commonWatchStart returns the start that all runs with a known one can be compared by.
func commonWatchStart(runs []*ComparedRun) (common WatchStart) {
	for _, r := range runs {
		if r.WatchStart != "" && common != FromAcknowledgement {
			common = r.WatchStart
		}
	}
	return common
}

// alignWatchDelays returns rows whose watch delays count from a common start.
func alignWatchDelays(rows []*Row, common WatchStart) []*Row {
	if common != FromAcknowledgement {
		return rows
	}
	aligned := slices.Clone(rows)
	for i, r := range rows {
		if IsWatchDelivery(r.Op) && r.WatchStart == FromIntendedStart {
			aligned[i] = &Row{r.ComparedRun, serviceTimeOf(*r.Summary)}
		}
	}
	return aligned
}

// serviceTimeOf returns a summary whose latencies are the service times of s.
func serviceTimeOf(s record.Summary) *record.Summary {
	s.MeanNS = s.ServiceMeanNS
	s.P50NS = s.ServiceP50NS
	s.P90NS = s.ServiceP90NS
	s.P95NS = s.ServiceP95NS
	s.P99NS = s.ServiceP99NS
	s.P999NS = s.ServiceP999NS
	s.MaxNS = s.ServiceMaxNS
	return &s
}
