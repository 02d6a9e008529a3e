package timeseries

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Axis is the x axis that the panels of a history share.
type Axis struct {
	Places []Place
	Drawn  *chart.Axis

	history    *historygate.History
	key        string // of the runs, or "" for the points of the series
	placeOfRun map[int64]int
	imported   bool   // some runs are not of experiments
	toScale    bool   // the places are drawn at their times, instead of evenly spaced
	day        string // set if several places are all on one day
}

// Place is one x position: a point in time, or a value of the key.
type Place struct {
	value string
	First time.Time
}

// AxisOf has a place for each time at which some lines have a result or, if there is a key, for each of its values.
func AxisOf(h *historygate.History, key string, lines Group) *Axis {
	const maxNamed = 16 // more places get ticks at round dates
	a := &Axis{history: h, key: key, placeOfRun: map[int64]int{}}
	var series []*history.Series
	for _, own := range selection.Partition(lines, func(l *Line) *history.Series { return l.Series }) {
		series = append(series, own[0].Series)
	}
	if key == "" {
		a.addTimes(series)
	} else {
		a.addValues(series)
	}
	few := len(a.Places) <= maxNamed
	a.toScale = a.timed() && a.spreadOut() && (!few || !a.hidesPoints())
	a.Drawn = &chart.Axis{Low: a.X(0), High: a.X(len(a.Places) - 1)}
	if a.toScale && !few {
		a.Drawn.Unit = chart.Date
	}
	for i := range a.Places {
		a.Drawn.Places = append(a.Drawn.Places, a.X(i))
	}
	a.nameTicks()
	return a
}

// addTimes gives one place to each occasion.
func (a *Axis) addTimes(series []*history.Series) {
	occasions, starts := history.OccasionsOf(series)
	for _, start := range starts {
		a.Places = append(a.Places, Place{First: start})
	}
	for _, s := range series {
		for i, p := range s.Points {
			a.imported = a.imported || p.Runs[0].Origin != nil
			for _, run := range p.Runs {
				a.placeOfRun[run.ID] = occasions[s][i]
			}
		}
	}
}

// addValues orders the values of the key by when they were first measured.
func (a *Axis) addValues(series []*history.Series) {
	var runs []history.KeyedRun
	for _, s := range series {
		for _, p := range s.Points {
			runs = append(runs, p.Runs...)
		}
	}
	slices.SortStableFunc(runs, func(r, other history.KeyedRun) int { return r.StartedAt.Compare(other.StartedAt) })
	index := map[string]int{}
	for _, r := range runs {
		value := r.Value(a.key)
		if _, known := index[value]; !known {
			index[value] = len(a.Places)
			a.Places = append(a.Places, Place{value, r.StartedAt})
		}
		a.placeOfRun[r.ID] = index[value]
	}
}

// nameTicks names the places by their values, or by their times without a year or a day that all share.
func (a *Axis) nameTicks() {
	var times []time.Time
	for _, p := range a.Places {
		times = append(times, p.First)
	}
	a.Drawn.Names = format.ShortDates(times)
	day := format.LocalTime(times[0]).Format(format.DayLayout)
	if a.length() > 0 && day == format.LocalTime(times[len(times)-1]).Format(format.DayLayout) {
		a.day = day
	}
	for i, p := range a.Places {
		switch {
		case !a.timed():
			a.Drawn.Names[i] = cmp.Or(p.value, "(none)")
		case a.day != "" && a.length() < 2*time.Minute*time.Duration(len(times)):
			a.Drawn.Names[i] = format.LocalTime(p.First).Format(time.TimeOnly)
		case a.day != "":
			a.Drawn.Names[i] = format.LocalTime(p.First).Format("15:04")
		}
	}
}

// FullName returns the date of a place as the list writes it, or else the key and its value.
func (a *Axis) FullName(place int) string {
	if !a.timed() {
		return selection.Short(a.key) + " " + a.Drawn.Names[place]
	}
	return a.history.Date(a.Places[place].First)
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
func (a *Axis) placeOf(s *history.Series, point int) int {
	return a.placeOfRun[s.Points[point].Runs[0].ID]
}

// follows reports whether the axis can show what happened to a series. A key that is constant in the series cannot.
func (a *Axis) follows(s *history.Series) bool {
	return a.timed() || slices.ContainsFunc(s.Points, func(p history.Point) bool { return a.placeOfRun[p.Runs[0].ID] != a.placeOf(s, 0) })
}

// X returns the coordinate of a place.
func (a *Axis) X(place int) float64 {
	if !a.toScale {
		return float64(place + 1)
	}
	at := format.LocalTime(a.Places[place].First)
	if format.IsDate(at) { // it is drawn at its tick, which is in local time, unless it would pass the next place
		tick := time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), 0, 0, time.Local)
		if place == len(a.Places)-1 || tick.Before(a.Places[place+1].First) {
			at = tick
		}
	}
	return unixSeconds(at)
}

// Describe returns the sentences that a reader needs in addition to the ticks, or "".
func (a *Axis) Describe() string {
	if !a.timed() {
		return "The x axis shows the values of " + selection.Short(a.key) + ", in order of first measurement."
	}
	day := format.If(a.day != "", "All results are from "+a.day+". ")
	return strings.TrimSpace(day + format.If(!a.toScale && len(a.Places) > 1, "Results are evenly spaced in time order."))
}

// Meaning says what a point of the chart is.
func (a *Axis) Meaning(averages stats.AverageKinds) string {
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
