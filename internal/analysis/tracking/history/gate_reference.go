package history

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/stats"
)

const (
	lasting          = stats.FewestForChanges // number of results after which a better level is the reference
	longestReference = 30                     // results; a reference that grew for ever would follow a slow drift
	recurrenceWindow = 24                     // results
	fewestRecurring  = 7                      // bad results within recurrenceWindow
)

// windows holds the numbers of newest results that are tested. The longer windows find small
// regressions in noisy lines.
var windows = []int{FewestInLevel, 2 * FewestInLevel, 4 * FewestInLevel}

// grossExcess is the score of a result that is three times worse than its reference, less the rounding of logarithms.
var grossExcess = math.Log(3) - 1e-9

// Alarm is the way in which results are beyond a threshold.
type Alarm int

// The alarms.
const (
	NoAlarm   Alarm = iota
	Streak          // results that are too many or too bad for outliers, but too few for a level
	Recurring       // bad results among good ones
	Sustained       // a level
)

// Level is the median of the results at the points from First to Last.
type Level struct {
	First, Last int
	Results     int
	Value       float64
}

// Standing compares the newest results of a line with its reference level.
type Standing struct {
	Reference, Newest Level
	Accepted          bool // the user accepted the reference
	Alarm             Alarm
	Position          judge.Position
	Significant       bool // Newest is significantly worse than Reference
	Since, Bad        int  // the first point of the alarm, and the number of results beyond the threshold since then
	Fixed             int  // the point from which the last regression was fixed, or 0
	ToAccept          int  // number of newest results that an acceptance makes the reference
}

// replay judges a line result by result. Each decision depends only on earlier results, the
// reference never changes during an alarm, and only a result within the threshold ends an alarm.
// Results that are no better therefore cannot turn a failure into a pass.
type replay struct {
	points []int
	values []float64
	scores []float64 // the values on a scale on which the threshold is a difference, and higher is worse
	limit  float64   // the threshold on that scale

	from, until int // the results of the reference
	reference   float64
	growing     bool
	accepted    bool

	alarm  Alarm
	since  int     // the first result of the alarm
	failed float64 // the level that raised the alarm
	floor  int     // the results before it belong to an earlier alarm or reference
	fixed  int
	spikes []float64 // the excess of the earlier bad results that did not last

	worstOutlier float64 // the largest excess of an earlier result that did not belong to a bad level
}

// Stand replays the results at some points against a threshold. The points must have known values.
// The first `accepted` of them are the first reference; if there are none, at least
// [stats.FewestForChanges] points are needed.
func (l *Line) Stand(points []int, accepted int, limit judge.Limit) Standing {
	return l.replay(points, accepted, limit).standing()
}

func (l *Line) replay(points []int, accepted int, limit judge.Limit) *replay {
	r := &replay{
		points:   slices.Clip(points),
		values:   make([]float64, len(points)),
		scores:   make([]float64, len(points)),
		limit:    scoreLimit(limit),
		accepted: accepted > 0,
	}
	for i, at := range points {
		r.values[i] = l.Values[at]
		r.scores[i] = score(l.Values[at], limit)
	}
	if accepted == 0 {
		accepted = lasting
	}
	r.start(accepted)
	for n := accepted; n <= len(points); n++ {
		r.judge(n)
	}
	return r
}

// score converts a value to the scale of [replay.scores].
func score(value float64, limit judge.Limit) float64 {
	if !limit.Points {
		value = logarithm(value)
	}
	if limit.OnDecrease() {
		return -value
	}
	return value
}

func scoreLimit(limit judge.Limit) float64 {
	if limit.Points {
		return math.Abs(limit.Change)
	}
	return math.Abs(math.Log1p(max(limit.Change, -1)))
}

// logarithm is finite for zero, which is then far below every measured value.
func logarithm(v float64) float64 { return math.Log(max(v, 1e-12)) }

func median(values []float64) float64 {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// start makes the first n results the reference. It omits their first half if that is far better
// than the second, because such a stretch has not lasted.
func (r *replay) start(n int) {
	from := 0
	if !r.accepted && slices.Max(r.scores[:n/2])+r.limit < slices.Min(r.scores[n/2:n]) {
		from = n / 2
	}
	r.setReference(from, n)
	r.noteOutliers(from, n-1)
}

func (r *replay) setReference(from, until int) {
	r.from, r.until, r.reference, r.growing = from, until, median(r.scores[from:until]), true
}

func (r *replay) excess(i int) float64 { return r.scores[i] - r.reference }

func (r *replay) beyond(i int) bool { return r.excess(i) > r.limit }

// countAbove counts the results in [from, until) that are worse than the reference by more than `excess`.
func (r *replay) countAbove(from, until int, excess float64) (n int) {
	for i := from; i < until; i++ {
		if r.excess(i) > excess {
			n++
		}
	}
	return n
}

// noise returns a multiple of the standard deviation of the results before `until` that chance
// rarely exceeds. It uses the steps between results, which neither a change nor a drift inflates.
func (r *replay) noise(until int) float64 {
	const medianStep = 0.954 // in standard deviations of normal noise
	until = min(max(until, r.until, 2), len(r.scores))
	var steps []float64
	sum := 0.0
	for i := max(1, until-longestReference); i < until; i++ {
		step := math.Abs(r.scores[i] - r.scores[i-1])
		steps = append(steps, step)
		sum += step
	}
	if len(steps) == 0 {
		return 0
	}
	n, typical := float64(len(steps)), median(steps)
	if typical == 0 { // the values are rounded
		typical = min(sum/n, r.limit)
	}
	return (2.5 + 6/max(n, lasting)) * typical / medianStep
}

// uncertainty returns how far the median of the results [from, until) may differ from the
// reference by chance.
func (r *replay) uncertainty(from, until int) float64 {
	const ofMedian = 1.2 // its standard error, relative to that of a mean
	return ofMedian * r.noise(from) * math.Sqrt(1/float64(until-from)+1/float64(r.until-r.from))
}

// judge updates the state for the first n results.
func (r *replay) judge(n int) {
	switch {
	case r.beyond(n - 1):
		if r.alarm != Sustained && (n > r.until || !r.accepted) {
			r.raise(n)
		}
	case r.alarm == Streak:
		r.alarm = NoAlarm
		r.noteSpike(n - 2)
	case r.alarm != NoAlarm:
		r.release(n)
	default:
		if n > 1 && r.beyond(n-2) {
			r.noteSpike(n - 2)
		}
		r.improve(n)
		r.grow(n)
	}
}

// noteSpike records the bad results that ended with the result i.
func (r *replay) noteSpike(i int) {
	r.spikes = append(r.spikes, r.excess(i))
	r.noteOutliers(r.streakStart(i+1), i+1)
}

func (r *replay) noteOutliers(from, until int) {
	for i := from; i < until; i++ {
		r.worstOutlier = max(r.worstOutlier, r.excess(i))
	}
}

// streakStart returns the first of the consecutive bad results that end the first n.
func (r *replay) streakStart(n int) int {
	for n > r.floor && r.beyond(n-1) {
		n--
	}
	return n
}

// raise raises or escalates the alarm after a bad result.
func (r *replay) raise(n int) {
	for _, size := range windows {
		from := n - size
		if from < r.floor || r.countAbove(from, n, r.limit) < size-size/8 {
			continue
		}
		// The level is beyond the threshold, because most of its results are. It is clearly worse than
		// the reference at twice its uncertainty, or once even its best case is beyond the threshold.
		level := median(r.scores[from:n]) - r.reference
		uncertainty := r.uncertainty(from, n)
		if level > uncertainty+min(uncertainty, r.limit) {
			r.alarm, r.failed, r.since = Sustained, level, r.firstBeyond(r.streakStart(from+1))
			return
		}
	}
	if r.alarm == Recurring {
		return
	}
	if from := max(r.floor, n-recurrenceWindow); r.recurs(from, n) {
		r.alarm, r.since = Recurring, r.firstBeyond(from)
	} else if r.alarm == NoAlarm && r.unlikelyStreak(n) {
		r.alarm, r.since = Streak, r.streakStart(n)
	}
}

func (r *replay) firstBeyond(from int) int {
	for !r.beyond(from) {
		from++
	}
	return from
}

// recurs reports whether many of the results [from, n) are bad, unlike those of the reference.
func (r *replay) recurs(from, n int) bool {
	if r.countAbove(from, n, r.limit) < fewestRecurring {
		return false
	}
	far := r.limit + r.noise(r.until)
	return r.countAbove(from, n, far) >= fewestRecurring && 5*r.countAbove(r.from, r.until, r.limit) <= r.until-r.from
}

// unlikelyStreak reports whether the newest results are too many or too bad for the outliers that
// the line has had.
func (r *replay) unlikelyStreak(n int) bool {
	const rare = 1e-4
	if newest := r.excess(n - 1); newest >= grossExcess && newest > r.worstOutlier {
		return true
	}
	gross := max(grossExcess, 2*r.limit)
	for from := n - 2; from >= max(r.floor, n-lasting) && r.beyond(from); from-- {
		mildest := slices.Min(r.scores[from:n]) - r.reference
		if mildest <= r.limit+r.noise(from) {
			return false
		}
		similar := 0
		for _, spike := range r.spikes {
			if 3*spike >= mildest {
				similar++
			}
		}
		if mildest > gross || math.Pow(float64(similar)/float64(n), float64(n-from)) <= rare {
			return true
		}
	}
	return false
}

// release ends the alarm if the newest results are within the threshold, and better than chance
// would make those that raised it.
func (r *replay) release(n int) {
	clean := FewestInLevel
	if r.alarm == Recurring {
		clean = windows[len(windows)-1]
		if far := r.limit + r.noise(r.until); r.countAbove(max(0, n-clean), n, far) > 1 {
			return
		}
		clean = lasting
	}
	if n-clean <= r.since || r.countAbove(n-clean, n, r.limit) > 0 {
		return
	}
	better := func(size int) bool {
		return n-size > r.since && median(r.scores[n-size:n])-r.reference < r.failed-r.uncertainty(n-size, n)
	}
	if r.alarm == Recurring || slices.ContainsFunc(windows, better) || median(r.scores[n-clean:n]) <= r.reference {
		r.alarm = NoAlarm
		r.growing = false
		r.floor = n - clean
		for !r.beyond(r.floor - 1) {
			r.floor--
		}
		r.fixed = r.floor
	}
}

// improve makes the newest results the reference if all of them belong to a better level.
func (r *replay) improve(n int) {
	from := n - lasting
	if from <= r.from || from < r.floor {
		return
	}
	worst := slices.Max(r.scores[from:n]) - r.reference
	if worst >= 0 {
		return
	}
	if level := median(r.scores[from:n]) - r.reference; worst < level/2 && -level > r.uncertainty(from, n) {
		r.setReference(from, n)
		r.floor, r.accepted = from, false
	}
}

// grow adds a result to the reference once the results after it show that the level went on.
func (r *replay) grow(n int) {
	for r.growing && r.until-r.from < longestReference && r.until+FewestInLevel <= n {
		next := r.until + FewestInLevel
		if math.Abs(median(r.scores[r.until:next])-r.reference) > min(r.uncertainty(r.until, next), r.limit) {
			r.growing = false
			return
		}
		r.setReference(r.from, r.until+1)
	}
}

func (r *replay) level(from, until int) Level {
	return Level{First: r.points[from], Last: r.points[until-1], Results: until - from, Value: median(r.values[from:until])}
}

// standing describes the state after the last result.
func (r *replay) standing() Standing {
	n := len(r.scores)
	s := Standing{Reference: r.level(r.from, r.until), Accepted: r.accepted, Alarm: r.alarm, Position: judge.Across, Significant: true}
	from := max(r.floor, n-FewestInLevel)
	switch r.alarm {
	case NoAlarm:
		if r.fixed > 0 {
			s.Fixed = r.points[r.fixed]
		}
		if r.excess(n-1) > r.limit+r.noise(n-1) {
			from = n - 1
			break
		}
		level, uncertainty := median(r.scores[from:])-r.reference, r.uncertainty(from, n)
		s.Significant = level > uncertainty
		if level+uncertainty <= r.limit && !r.beyond(n-1) {
			s.Position = judge.Within
		}
	case Streak:
		from = max(from, r.since)
	case Recurring, Sustained:
		s.Position = judge.Beyond
	}
	s.Newest, s.ToAccept = r.level(from, n), n-from
	if r.alarm != NoAlarm {
		s.Since, s.Bad = r.points[r.since], r.countAbove(r.since, n, r.limit)
	}
	if s.Position == judge.Beyond {
		s.Newest = r.newestBad()
	}
	if r.alarm == Recurring {
		s.ToAccept = min(n-r.since, recurrenceWindow)
	}
	return s
}

// newestBad returns the level of the alarm's newest results that are beyond the threshold.
func (r *replay) newestBad() (bad Level) {
	var values []float64
	for i := len(r.values) - 1; i >= r.since && len(values) < FewestInLevel; i-- {
		if r.beyond(i) {
			values = append(values, r.values[i])
			bad.First = r.points[i]
			bad.Last = max(bad.Last, r.points[i])
		}
	}
	bad.Results, bad.Value = len(values), median(values)
	return bad
}
