package history

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

// The search for change points needs four results on each side of a step, and cannot tell a store from its machine.
// The test against controls needs only one result on each side, because it knows the noise between the runs of a result,
// and because the ratio to another store cancels the machine. This file lines up the ratios, control_steps.go finds
// their steps, and control_shifts.go decides which store moved.

// pair is a line and its control: the same metric, operation and setup of another side. The control is nil if the line is
// tested by itself.
type pair struct{ own, control *Line }

// contrast is the pairs of two sides that were measured on the same occasions. They are tested together, so a step has one date in all.
type contrast struct {
	pairs     []pair
	occasions []int
	ratios    [][]ratio // by pair, and then by the index in occasions
}

// ratio is one result of a line, relative to its control.
type ratio struct {
	value    float64 // as a logarithm
	runs     float64
	perRun   float64 // the variance of one run
	variance float64 // of the value, as far as the runs show it
	rough    bool    // the experiment has too few runs to show their noise
}

// contrastsOf returns the contrasts of one workload's series. Those without a control come last.
func contrastsOf(all []*Series) (contrasts []*contrast) {
	occasions, _ := OccasionsOf(all)
	var lines []*Line
	for _, s := range all {
		for _, l := range s.Lines {
			if l.Runs != nil {
				l.findUsablePoints(occasions[s])
				lines = append(lines, l)
			}
		}
	}
	var pairs []pair
	for _, peers := range groupsOfPeers(lines) {
		for _, l := range peers {
			l.peers = peers
			for _, control := range peers {
				if l.Series.Side < control.Series.Side {
					pairs = append(pairs, pair{l, control})
				}
			}
		}
	}
	for _, l := range lines {
		pairs = append(pairs, pair{own: l})
	}
	for _, together := range selection.Partition(pairs, pair.key) {
		c := newContrast(together)
		if len(c.occasions) > 1 {
			contrasts = append(contrasts, c)
		}
	}
	return contrasts
}

// maxPeers limits the lines that are each other's controls, because every pair of them is tested.
const maxPeers = 20

// groupsOfPeers groups the lines by their metric, operation and setup, and divides a larger group than maxPeers evenly.
func groupsOfPeers(lines []*Line) (groups [][]*Line) {
	type place struct {
		subject
		setup string
	}
	for _, peers := range selection.Partition(lines, func(l *Line) place { return place{l.subject(), l.Series.Setup} }) {
		n := (len(peers) + maxPeers - 1) / maxPeers
		for i := range n {
			groups = append(groups, peers[i*len(peers)/n:(i+1)*len(peers)/n])
		}
	}
	return groups
}

// findUsablePoints sets l.usable, given the occasion of each point. It omits the repeats within a session of an
// import. Those have points of their own if the import has only one session.
func (l *Line) findUsablePoints(occasions []int) {
	l.usable = map[int]int{}
	for at, v := range l.Measured {
		p, previous := l.Series.Points[at], l.Series.Points[max(at-1, 0)]
		isRepeat := at > 0 && p.Runs[0].Experiment == previous.Runs[0].Experiment && !StartsSession(previous.Time, p.Time)
		if !isRepeat && v > 0 && !math.IsInf(v, 0) && l.WhyInvalid(at) == "" {
			l.usable[occasions[at]] = at
		}
	}
}

func (l *Line) isUsableOn(occasion int) bool {
	_, usable := l.usable[occasion]
	return usable
}

func (l *Line) logOn(occasion int) float64 { return math.Log(l.Measured[l.usable[occasion]]) }

// eventsBetween returns the events after one usable result, up to and including another.
func (l *Line) eventsBetween(earlier, later int) []Event {
	return l.Series.eventsIn(l.usable[earlier]+1, l.usable[later])
}

func (p pair) lines() []*Line {
	if p.control == nil {
		return []*Line{p.own}
	}
	return []*Line{p.own, p.control}
}

// occasions returns those on which both lines have a usable result.
func (p pair) occasions() []int {
	lacksControl := func(occasion int) bool { return p.control != nil && !p.control.isUsableOn(occasion) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.own.usable)), lacksControl)
}

// key is the same for the pairs of a contrast.
func (p pair) key() string {
	var sides []string
	for _, l := range p.lines() {
		sides = append(sides, l.Series.Side)
	}
	return fmt.Sprint(sides, p.occasions())
}

// against returns the line's ratio to a control on an occasion, or its own result if the control is nil.
func (l *Line) against(control *Line, occasion int) ratio {
	own := l.logsOfRuns(occasion)
	r := ratio{value: l.logOn(occasion), runs: float64(len(own))}
	var theirs []float64
	if control != nil {
		theirs = control.logsOfRuns(occasion)
		r.value -= control.logOn(occasion)
		r.runs = min(r.runs, float64(len(theirs)))
	}
	switch {
	case r.runs < 2:
		r.runs = 1
	case control == nil:
		r.perRun = stat.Variance(own, nil)
	case len(own) != len(theirs):
		r.perRun = stat.Variance(own, nil) + stat.Variance(theirs, nil)
	default: // the runs of a round share the machine's speed
		for i := range own {
			own[i] -= theirs[i]
		}
		r.perRun = stat.Variance(own, nil)
	}
	return r
}

// logsOfRuns returns nil unless all runs have a positive value.
func (l *Line) logsOfRuns(occasion int) (logs []float64) {
	for _, v := range l.Runs(l.usable[occasion]) {
		if v <= 0 || math.IsInf(v, 0) {
			return nil
		}
		logs = append(logs, math.Log(v))
	}
	return logs
}

// newContrast omits the results of single runs, unless they are enough to show their scatter.
func newContrast(pairs []pair) *contrast {
	occasions := pairs[0].occasions()
	ratios := make([][]ratio, len(occasions)) // by occasion, and then by pair
	metrics := groupsOfPairs(pairs, func(l *Line) string { return l.Metric.Name })
	isRough := func(r ratio) bool { return r.rough }
	rough := 0
	for i, occasion := range occasions {
		for _, p := range pairs {
			ratios[i] = append(ratios[i], p.own.against(p.control, occasion))
		}
		for _, members := range metrics {
			moderate(ratios[i], members)
		}
		if slices.ContainsFunc(ratios[i], isRough) {
			rough++
		}
	}
	c := &contrast{pairs: pairs, ratios: make([][]ratio, len(pairs))}
	for i, occasion := range occasions {
		if rough < fewestForScatter && slices.ContainsFunc(ratios[i], isRough) {
			continue
		}
		c.occasions = append(c.occasions, occasion)
		for k, r := range ratios[i] {
			c.ratios[k] = append(c.ratios[k], r)
		}
	}
	return c
}

// groupsOfPairs divides the indexes of some pairs by a key.
func groupsOfPairs[K comparable](pairs []pair, key func(*Line) K) [][]int {
	indexes := make([]int, len(pairs))
	for k := range indexes {
		indexes[k] = k
	}
	return selection.Partition(indexes, func(k int) K { return key(pairs[k].own) })
}

// moderate sets the variances of the ratios at the indexes in `members`, which are of one experiment. It shrinks
// each towards their pooled variance, because three runs give a poor estimate.
func moderate(all []ratio, members []int) {
	const priorDegrees = 4
	var sum, degrees, worst float64
	for _, k := range members {
		sum += (all[k].runs - 1) * all[k].perRun
		degrees += all[k].runs - 1
		worst = max(worst, all[k].perRun)
	}
	pooled := sum / max(degrees, 1)
	for _, k := range members {
		r := &all[k]
		switch {
		case degrees < 2:
			r.rough = true
		case r.runs == 1:
			r.variance = uncertainty(degrees) * worst
		default:
			r.variance = uncertainty(degrees) * ((r.runs-1)*r.perRun + priorDegrees*pooled) / (r.runs - 1 + priorDegrees) / r.runs
		}
		r.perRun = pooled
	}
}

// uncertainty is the factor for a variance that was estimated with some degrees of freedom. It stands in for Student's t.
func uncertainty(degrees float64) float64 { return 1 + 6/max(degrees, 1) }

func (c *contrast) hasControl() bool { return c.pairs[0].control != nil }
