package kinds

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// historyKey returns the key for a history's x axis, or "" for the points of its series. If no
// series has two points, the key is the run.
func historyKey(runs []*comparison.Run, series []*comparison.HistorySeries, over string) (string, error) {
	if over == "" {
		if slices.ContainsFunc(series, func(s *comparison.HistorySeries) bool { return len(s.Points) > 1 }) {
			return "", nil
		}
		return "run", nil
	}
	for _, name := range []string{over, selection.LabelPrefix + over} {
		if key, known := selection.Lookup(name); !known || key.Of == selection.Operations || !slices.Contains(append(selection.KeysOf(runs), "run", "experiment"), name) {
			continue
		}
		if !selection.Varies(runs, name) {
			return "", hint.With(hint.ChangeOver, errkind.Errorf(ErrHistory, "cannot plot over %s: it is %s in all selected runs, and a history needs at least two values", over, runs[0].Value(name)))
		}
		return name, nil
	}
	return "", hint.With(hint.LabelRuns, errkind.Errorf(ErrHistory, "cannot plot over %s: no selected run has such a label or key", over))
}

// historyAxis is the x axis that the panels of a history share.
type historyAxis struct {
	key      string // see historyKey
	places   []historyPlace
	index    map[string]int // of a place, by its value
	imported bool           // some runs are not of experiments
	calendar bool           // the places are drawn at their times, instead of evenly spaced
}

// historyPlace is one x position: a point in time, or a value of the key.
type historyPlace struct {
	value, name string
	first       time.Time
}

// historyAxisOf orders the values of a key by when they were first measured.
func historyAxisOf(h *comparison.History, key string, series []*comparison.HistorySeries) *historyAxis {
	a := &historyAxis{key: key, index: map[string]int{}}
	for _, s := range series {
		for _, p := range s.Points {
			for _, r := range p.Runs {
				a.imported = a.imported || r.Origin != nil
				value, at := a.valueOf(p, r), r.StartedAt
				if key == "" {
					at = p.Time
				}
				if i, known := a.index[value]; !known {
					a.index[value], a.places = len(a.places), append(a.places, historyPlace{value: value, first: at})
				} else if at.Before(a.places[i].first) {
					a.places[i].first = at
				}
			}
		}
	}
	slices.SortStableFunc(a.places, func(p, q historyPlace) int { return p.first.Compare(q.first) })
	_, unset := a.index[""]
	for i := range a.places {
		p := &a.places[i]
		a.index[p.value] = i
		switch {
		case a.key == "run" && a.length() < 24*time.Hour && !calendar.IsDate(calendar.Local(p.first)):
			p.name = calendar.Local(p.first).Format(time.TimeOnly)
		case a.timed():
			p.name = strings.TrimSuffix(h.Date(p.first), " "+calendar.Zone(p.first))
		case p.value == "":
			p.name = "none"
		case p.value == "none" && unset:
			p.name = `"none"`
		default:
			p.name = p.value
		}
	}
	a.calendar = a.timed() && a.spreadOut()
	return a
}

// timed reports whether the places are named by their times.
func (a *historyAxis) timed() bool { return a.key == "" || a.key == "experiment" || a.key == "run" }

// spreadOut reports whether the places stay distinguishable on a time scale. They do not if they
// were measured in a few bursts with long pauses between them.
func (a *historyAxis) spreadOut() bool {
	const bins, enough = 50, 12
	if len(a.places) < 2 {
		return false
	}
	occupied := map[int]bool{}
	for i, p := range a.places {
		if i > 0 && unixSeconds(p.first) == unixSeconds(a.places[i-1].first) {
			return false
		}
		occupied[int(bins*p.first.Sub(a.places[0].first).Seconds()/a.length().Seconds())] = true
	}
	return a.length() >= 2*time.Second && len(occupied) >= min(len(a.places)/2, enough)
}

func (a *historyAxis) length() time.Duration {
	return a.places[len(a.places)-1].first.Sub(a.places[0].first)
}

func unixSeconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

func (a *historyAxis) valueOf(p comparison.HistoryPoint, r *comparison.Run) string {
	if a.key == "" {
		return strconv.FormatInt(p.Time.UnixMicro(), 10)
	}
	return r.Value(a.key)
}

// placeOf returns the place of a run at a point.
func (a *historyAxis) placeOf(p comparison.HistoryPoint, r *comparison.Run) int {
	return a.index[a.valueOf(p, r)]
}

// x returns the coordinate of a place.
func (a *historyAxis) x(place int) float64 {
	if !a.calendar {
		return float64(place + 1)
	}
	at := calendar.Local(a.places[place].first)
	if calendar.IsDate(at) { // it is drawn at its tick, which is in local time, unless it would pass the next place
		tick := time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), 0, 0, time.Local)
		if place == len(a.places)-1 || tick.Before(a.places[place+1].first) {
			at = tick
		}
	}
	return unixSeconds(at)
}

// restricted returns the axis of a panel that has values at only some places, in ascending order.
func (a *historyAxis) restricted(places []int) *chart.Axis {
	axis := &chart.Axis{Low: a.x(0), High: a.x(len(a.places) - 1)}
	if a.calendar {
		axis.Unit = chart.Date
	}
	for _, i := range places {
		axis.Places, axis.Names = append(axis.Places, a.x(i)), append(axis.Names, a.places[i].name)
	}
	return axis
}

// label names the axis. For a calendar, it gives the date or the year that the ticks omit.
func (a *historyAxis) label() string {
	if !a.timed() {
		return selection.Short(a.key) + ", in order of first measurement"
	}
	first := calendar.Local(a.places[0].first)
	last := calendar.Local(a.places[len(a.places)-1].first)
	zone := " (" + calendar.Zones(first, last) + ")"
	switch {
	case !a.calendar && a.key == "run":
		return "runs in time order" + zone
	case !a.calendar:
		return "results in time order, evenly spaced" + zone
	}
	layout := "2006"
	if a.length() < 7*24*time.Hour {
		layout = calendar.DayLayout
	}
	from, until := first.Format(layout), last.Format(layout)
	if from != until {
		from += " to " + until
	}
	return from + zone
}

// meaning says what a point of the chart is.
func (a *historyAxis) meaning(averages average.Kinds) string {
	switch {
	case a.key == "" && a.imported:
		return "the " + averages.Singular() + " of the runs at that time"
	case a.key == "":
		return "the " + averages.Singular() + " of one experiment"
	case a.key == "run":
		return "one run"
	}
	return "the " + averages.Singular() + " of one " + selection.Short(a.key)
}
