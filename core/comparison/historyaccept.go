package comparison

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/history"
)

// acceptanceSource is a Source that stores acceptances.
type acceptanceSource interface {
	Acceptances(ctx context.Context) ([]record.Acceptance, error)
}

func (m *Measured) readAcceptances(ctx context.Context, from Source) (err error) {
	if source, ok := from.(acceptanceSource); ok {
		m.Acceptances, err = source.Acceptances(ctx)
	}
	return err
}

// HistoryAcceptance is an acceptance that applies to a series of a history, or that a gate proposes.
type HistoryAcceptance struct {
	record.Acceptance
	Subject string `json:"subject"` // names the result or the series
	At      int    `json:"-"`       // the point that has the run
}

// acceptedPart identifies the part of a line in an acceptance.
func (l *HistoryLine) acceptedPart() string {
	return history.AcceptedPart(l.Part.Phase, l.Part.Group, l.Part.Op)
}

func (l *HistoryLine) acceptedBy(a HistoryAcceptance) bool {
	return a.Metric == l.Metric.Name && a.Part == l.acceptedPart()
}

// retired reports whether the user retired the series, and it was not measured since.
func (s *HistorySeries) retired() bool {
	return slices.ContainsFunc(s.Acceptances, func(a HistoryAcceptance) bool { return a.Metric == "" && a.At == len(s.Points)-1 })
}

// placeAcceptances gives each series the acceptances of its runs, and notes them.
func (h *History) placeAcceptances() {
	var ids []string
	byID := map[string][]HistoryAcceptance{} // those that no listed change shows
	for _, s := range h.Series {
		for at, p := range s.Points {
			for _, r := range p.Runs {
				for _, a := range r.acceptances {
					placed, shown := HistoryAcceptance{a, h.nameOf(s), at}, false
					if i := slices.IndexFunc(s.Lines, func(l *HistoryLine) bool { return l.acceptedBy(placed) }); i >= 0 {
						placed.Subject = h.resultOf(s.Lines[i])
						shown = s.Lines[i].noteAcceptance(placed, h.Date(a.CreatedAt))
					} else if a.Metric != "" || at < len(s.Points)-1 {
						continue
					}
					if s.Acceptances = append(s.Acceptances, placed); shown {
						continue
					}
					if byID[a.ID] == nil {
						ids = append(ids, a.ID)
					}
					byID[a.ID] = append(byID[a.ID], placed)
				}
			}
		}
	}
	for _, id := range ids {
		var subjects []string
		for _, a := range byID[id] {
			subjects = append(subjects, a.Subject)
		}
		a, what := byID[id][0], "accepted the level of"
		if a.Metric == "" {
			what = "retired"
		}
		h.Notes = append(h.Notes, fmt.Sprintf("acceptance %s of %s %s %s: %s", id, h.Date(a.CreatedAt), what, joinFew(subjects, "; "), a.Reason))
	}
}

// noteAcceptance adds the reason to the last listed regression of the line before an acceptance. It
// reports whether there is one.
func (l *HistoryLine) noteAcceptance(a HistoryAcceptance, date string) bool {
	for _, s := range slices.Backward(l.Shifts) {
		if s.At > a.At || s.Change == nil {
			continue
		}
		if note := fmt.Sprintf("accepted on %s (%s): %s", date, a.ID, a.Reason); s.Worse && !slices.Contains(s.Change.Notes, note) {
			s.Change.Notes = append(s.Change.Notes, note)
		}
		return s.Worse
	}
	return false
}

// sinceAcceptance drops the points before the last accepted level, and counts those of that level.
func (l *HistoryLine) sinceAcceptance(points []int) (_ []int, accepted int) {
	for _, a := range slices.Backward(l.Series.Acceptances) {
		if i, has := slices.BinarySearch(points, a.At); has && l.acceptedBy(a) {
			accepted = min(max(a.Results, 1), i+1)
			return points[i+1-accepted:], accepted
		}
	}
	return points, 0
}

// lastAccepted returns the newest point at which the line's level was accepted, or 0.
func (l *HistoryLine) lastAccepted() int {
	for _, a := range slices.Backward(l.Series.Acceptances) {
		if l.acceptedBy(a) {
			return a.At
		}
	}
	return 0
}

// proposal returns an acceptance of the newest point of a series.
func (s *HistorySeries) proposal(subject string) HistoryAcceptance {
	last := len(s.Points) - 1
	return HistoryAcceptance{record.Acceptance{Run: s.Points[last].setup.ID}, subject, last}
}

// propose records how to accept the newest results of a line.
func (h *History) propose(l *HistoryLine, results, newest int) {
	acceptance := record.Acceptance{Run: l.Series.Points[newest].setup.ID, Metric: l.Metric.Name, Part: l.acceptedPart(), Results: results}
	a := HistoryAcceptance{acceptance, h.resultOf(l), newest}
	if !slices.ContainsFunc(h.Acceptable, func(other HistoryAcceptance) bool { return other.Run == a.Run && l.acceptedBy(other) }) {
		h.Acceptable = append(h.Acceptable, a)
	}
}
