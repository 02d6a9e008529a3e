package historygate

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// AcceptanceSource is a Source that stores acceptances.
type AcceptanceSource interface {
	Acceptances(ctx context.Context) ([]record.Acceptance, error)
}

// ReadAcceptances adds the levels that users have accepted to m, if the source keeps them.
func ReadAcceptances(ctx context.Context, m *comparison.Measured, from comparison.Source) (err error) {
	if source, ok := from.(AcceptanceSource); ok {
		m.Acceptances, err = source.Acceptances(ctx)
	}
	return err
}

// placeAcceptances gives each series the acceptances of its runs, and notes them.
func (h *History) placeAcceptances() {
	var unshown []history.Acceptance // those that no listed change shows
	for _, s := range h.Series {
		for at, p := range s.Points {
			for _, r := range RunsAt(p) {
				for _, a := range r.Acceptances {
					placed, shown := history.Acceptance{Acceptance: a, Subject: h.nameOf(s), At: at}, false
					if i := slices.IndexFunc(h.lines[s], func(l *MeasuredLine) bool { return l.AcceptedBy(a) }); i >= 0 {
						placed.Subject = h.resultOf(h.lines[s][i])
						shown = h.lines[s][i].noteAcceptance(placed, h.Date(a.CreatedAt))
					} else if a.Metric != "" || at < len(s.Points)-1 {
						continue
					}
					s.Acceptances = append(s.Acceptances, placed)
					if !shown {
						unshown = append(unshown, placed)
					}
				}
			}
		}
	}
	for _, alike := range selection.Partition(unshown, func(a history.Acceptance) string { return a.ID }) {
		subjects := moreslices.Map(alike, func(a history.Acceptance) string { return a.Subject })
		a, what := alike[0], "accepted the level of"
		if a.Metric == "" {
			what = "retired"
		}
		h.Notes = append(h.Notes, fmt.Sprintf("acceptance %s of %s %s %s: %s", a.ID, h.Date(a.CreatedAt), what, format.JoinFew(subjects, "; "), a.Reason))
	}
}

// noteAcceptance adds the reason to the last listed regression of the line before an acceptance. It
// reports whether there is one.
func (l *MeasuredLine) noteAcceptance(a history.Acceptance, date string) bool {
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
func (l *MeasuredLine) sinceAcceptance(points []int) (_ []int, accepted int) {
	for _, a := range slices.Backward(l.Series.Acceptances) {
		if i, has := slices.BinarySearch(points, a.At); has && l.AcceptedBy(a.Acceptance) {
			accepted = min(max(a.Results, 1), i+1)
			return points[i+1-accepted:], accepted
		}
	}
	return points, 0
}

// lastAccepted returns the newest point at which the line's level was accepted, or 0.
func (l *MeasuredLine) lastAccepted() int {
	for _, a := range slices.Backward(l.Series.Acceptances) {
		if l.AcceptedBy(a.Acceptance) {
			return a.At
		}
	}
	return 0
}

// retirementOf returns the acceptance that retires a series after its newest point.
func retirementOf(s *history.Series, subject string) history.Acceptance {
	last := len(s.Points) - 1
	return history.Acceptance{Run: s.Points[last].Runs[0].ID, Subject: subject, At: last}
}

// propose records how to accept the newest results of a line.
func (h *History) propose(l *MeasuredLine, results, newest int) {
	acceptance := record.Acceptance{Run: l.Series.Points[newest].Runs[0].ID, Metric: l.Metric.Name, Part: l.Part.InAcceptance(), Results: results}
	a := history.Acceptance{Acceptance: acceptance, Subject: h.resultOf(l), At: newest}
	if !slices.ContainsFunc(h.Acceptable, func(other history.Acceptance) bool { return other.Run == a.Run && l.AcceptedBy(other.Acceptance) }) {
		h.Acceptable = append(h.Acceptable, a)
	}
}
