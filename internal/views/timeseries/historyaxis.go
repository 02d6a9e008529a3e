package timeseries

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/calendar"
)

// Axis is the x axis that the panels of a history share.
type Axis struct {
	key        string // of the runs, or "" for the points of the series
	Places     []Place
	placeOfRun map[int64]int
	imported   bool // some runs are not of experiments
	Calendar   bool // the places are drawn at their times, instead of evenly spaced
	named      bool // the ticks are at the places, instead of at round dates
}

// Place is one x position: a point in time, or a value of the key.
type Place struct {
	value, Name string
	First       time.Time
	runs        []int64
}

// AxisOf orders the values of a key by when they were first measured.
func AxisOf(h *comparison.History, key string, series []*comparison.HistorySeries) *Axis {
	a := &Axis{key: key, placeOfRun: map[int64]int{}}
	index := map[string]int{}
	for _, s := range series {
		for _, p := range s.Points {
			for _, r := range p.Runs {
				a.imported = a.imported || r.Origin != nil
				value, at := strconv.FormatInt(p.Time.UnixMicro(), 10), p.Time
				if key != "" {
					value, at = r.Value(key), r.StartedAt
				}
				if _, known := index[value]; !known {
					index[value] = len(a.Places)
					a.Places = append(a.Places, Place{value: value, First: at})
				}
				place := &a.Places[index[value]]
				place.runs = append(place.runs, r.ID)
				if at.Before(place.First) {
					place.First = at
				}
			}
		}
	}
	slices.SortStableFunc(a.Places, func(p, q Place) int { return p.First.Compare(q.First) })
	_, unset := index[""]
	for i := range a.Places {
		p := &a.Places[i]
		for _, id := range p.runs {
			a.placeOfRun[id] = i
		}
		switch {
		case a.key == "run" && a.length() < 24*time.Hour && !calendar.IsDate(calendar.Local(p.First)):
			p.Name = calendar.Local(p.First).Format(time.TimeOnly)
		case a.timed():
			p.Name = strings.TrimSuffix(h.Date(p.First), " "+calendar.Zone(p.First))
		case p.value == "":
			p.Name = "none"
		case p.value == "none" && unset:
			p.Name = `"none"`
		default:
			p.Name = p.value
		}
	}
	a.Calendar = a.timed() && a.spreadOut()
	return a
}

// AxisOfTable has a place for each row.
func AxisOfTable(t *overtime.Table) *Axis {
	a := &Axis{}
	for _, row := range t.Rows {
		a.Places = append(a.Places, Place{First: row.Started})
	}
	a.Calendar = a.spreadOut() && !a.hidesPoints()
	a.NameShortly()
	return a
}

// NameShortly names the places by their dates, without a year that all share. If there are few, each has a tick.
func (a *Axis) NameShortly() {
	const mostNamed = 16
	var times []time.Time
	for _, p := range a.Places {
		times = append(times, p.First)
	}
	for i, name := range calendar.ShortDates(times) {
		a.Places[i].Name = name
	}
	a.named = len(a.Places) <= mostNamed
	if a.Calendar && a.named && a.hidesPoints() {
		a.Calendar = false
	}
}

// OmitSharedDay names several places by their time of day if all are on one day. It returns that day, or "".
func (a *Axis) OmitSharedDay() string {
	day := calendar.Local(a.Places[0].First).Format(calendar.DayLayout)
	if len(a.Places) == 1 || day != calendar.Local(a.Places[len(a.Places)-1].First).Format(calendar.DayLayout) {
		return ""
	}
	for i, p := range a.Places {
		a.Places[i].Name = calendar.Local(p.First).Format("15:04")
	}
	return day
}

// hidesPoints reports whether two places would nearly coincide on a time scale.
func (a *Axis) hidesPoints() bool {
	closest := a.length() / time.Duration(4*len(a.Places))
	for i, p := range a.Places[1:] {
		if p.First.Sub(a.Places[i].First) < closest {
			return true
		}
	}
	return false
}

// timed reports whether the places are named by their times.
func (a *Axis) timed() bool { return a.key == "" || a.key == "experiment" || a.key == "run" }

// spreadOut reports whether the places stay distinguishable on a time scale. They do not if they
// were measured in a few bursts with long pauses between them.
func (a *Axis) spreadOut() bool {
	const bins, enough = 50, 12
	if len(a.Places) < 2 {
		return false
	}
	occupied := map[int]bool{}
	for i, p := range a.Places {
		if i > 0 && unixSeconds(p.First) == unixSeconds(a.Places[i-1].First) {
			return false
		}
		occupied[int(bins*p.First.Sub(a.Places[0].First).Seconds()/a.length().Seconds())] = true
	}
	return a.length() >= 2*time.Second && len(occupied) >= min(len(a.Places)/2, enough)
}

func (a *Axis) length() time.Duration {
	return a.Places[len(a.Places)-1].First.Sub(a.Places[0].First)
}

func unixSeconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

// placeOf returns the place of a series' point.
func (a *Axis) placeOf(s *comparison.HistorySeries, point int) int {
	return a.placeOfRun[s.Points[point].Runs[0].ID]
}

// All returns every place.
func (a *Axis) All() (places []int) {
	for i := range a.Places {
		places = append(places, i)
	}
	return places
}

// X returns the coordinate of a place.
func (a *Axis) X(place int) float64 {
	if !a.Calendar {
		return float64(place + 1)
	}
	at := calendar.Local(a.Places[place].First)
	if calendar.IsDate(at) { // it is drawn at its tick, which is in local time, unless it would pass the next place
		tick := time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), 0, 0, time.Local)
		if place == len(a.Places)-1 || tick.Before(a.Places[place+1].First) {
			at = tick
		}
	}
	return unixSeconds(at)
}

// Restricted returns the axis of a panel that has values at only some places, in ascending order.
func (a *Axis) Restricted(places []int) *chart.Axis {
	axis := &chart.Axis{Low: a.X(0), High: a.X(len(a.Places) - 1)}
	if a.Calendar && !a.named {
		axis.Unit = chart.Date
	}
	for _, i := range places {
		axis.Places, axis.Names = append(axis.Places, a.X(i)), append(axis.Names, a.Places[i].Name)
	}
	return axis
}

// Label names the axis. For a calendar, it gives the date or the year that the ticks omit.
func (a *Axis) Label() string {
	if !a.timed() {
		return selection.Short(a.key) + ", in order of first measurement"
	}
	first := calendar.Local(a.Places[0].First)
	last := calendar.Local(a.Places[len(a.Places)-1].First)
	zone := " (" + calendar.Zones(first, last) + ")"
	switch {
	case !a.Calendar && a.key == "run":
		return "runs in time order" + zone
	case !a.Calendar:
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

// Meaning says what a point of the chart is.
func (a *Axis) Meaning(averages average.Kinds) string {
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
