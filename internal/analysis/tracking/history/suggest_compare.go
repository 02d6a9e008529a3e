package history

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// MaxCompared limits the points on each side of a change that its command compares.
const MaxCompared = 12

// CommandFor returns the command that compares the levels of a claim, or "" if they have too few results.
// For a total it takes the largest, because the others may lack a step.
func (h *History) CommandFor(claim Claim) string {
	s := claim.Typical
	if i := slices.IndexFunc(claim.Shifts, (*Shift).isTotal); i >= 0 {
		s = claim.Shifts[i]
	}
	before, after := s.sides()
	fewest := min(s.Line.Segments.Known(s.From, before), s.Line.Segments.Known(after, s.Until))
	if s.isTotal() && fewest < FewestInLevel || math.IsNaN(s.Low) || math.IsInf(s.Low, 0) {
		return ""
	}
	var c Change
	h.setCommand(&c, s)
	return c.Command
}

// setCommand sets the selections around a shift of a change, and the command that compares them. They cover
// one series, because a comparison pools the values of every key that its selections name.
func (h *History) setCommand(c *Change, s *Shift) {
	l := s.Line
	var sides [2][]Point
	before, after := s.sides()
	for at := max(s.From, before-MaxCompared); at < min(s.Until, after+MaxCompared); at++ {
		if at >= before && at < after || l.Segments.Known(at, at+1) == 0 { // one missing value would hide the metric
			continue
		}
		if at < before {
			sides[0] = append(sides[0], l.Series.Points[at])
		} else {
			sides[1] = append(sides[1], l.Series.Points[at])
		}
	}
	if len(sides[0]) == 0 || len(sides[1]) == 0 {
		sides = [2][]Point{l.Series.Points[s.From:s.At], l.Series.Points[s.At:s.Until]}
	}
	c.Before, c.After = h.selectionOf(l.Series, sides[0]), h.selectionOf(l.Series, sides[1])
	c.Comparable = sides[0][0].Runs[0].WorkloadSHA256 == sides[1][0].Runs[0].WorkloadSHA256
	if !c.Comparable {
		c.Command = "benchctl report " + escape.Shell("("+c.Before+") OR ("+c.After+")")
		return
	}
	c.Command = "benchctl compare " + escape.Shell(c.Before) + " " + escape.Shell(c.After)
	if !l.Primary {
		c.ExtraMetric = l.Metric.Name
	}
}

// selectionOf returns a selection for the runs of some points of a series.
func (h *History) selectionOf(s *Series, points []Point) string {
	var runs []KeyedRun
	for _, p := range points {
		runs = append(runs, p.Runs...)
	}
	// A comparison prints its selections as column headings, so they omit what all series share.
	keys := slices.DeleteFunc(slices.Concat([]string{"workload"}, s.Keys), func(key string) bool {
		differs := func(p Point) bool { return p.Runs[0].Value(key) != runs[0].Value(key) }
		return !slices.ContainsFunc(h.Series, func(other *Series) bool {
			return differs(other.Points[0]) || differs(other.Points[len(other.Points)-1])
		})
	})
	keys = append(keys, s.Concurrent...)
	exact := runs[0].Origin != nil // an import is one experiment
	if e, err := selection.Parse(h.Selection); err == nil {
		for _, name := range e.Keys() {
			key, _ := selection.Lookup(name)
			if key.Role != selection.Single {
				keys = append(keys, name)
			}
			exact = exact || name == "run" || name == selection.Lost || name == selection.Fault
		}
	}
	// Any other key that varies would split the side into rows that the other side lacks.
	for _, name := range selection.KeysOf(runs) {
		if key, _ := selection.Lookup(name); key.Role != selection.Single && selection.Varies(runs, name) {
			keys = append(keys, name)
		}
	}
	var terms []string
	for i, key := range keys {
		if term := termOf(runs, key); term != "" && slices.Index(keys, key) == i {
			terms = append(terms, term)
		}
	}
	if slices.ContainsFunc(runs, func(r KeyedRun) bool { return r.LostNodes > 0 }) {
		terms = append(terms, selection.Lost+":0..")
	}
	key, ids := "experiment", map[int64]bool{}
	for _, r := range runs {
		if exact {
			key, ids[r.ID] = "run", true
		} else {
			ids[r.Experiment] = true
		}
	}
	return strings.Join(append(terms, key+":"+rangesOf(slices.Sorted(maps.Keys(ids)))), " ")
}

// plainValue matches the values that a selection takes literally without quotes, unless they
// contain "..".
var plainValue = regexp.MustCompile(`^\w[\w.+-]*$`)

// termOf returns a selection term for the runs' values of a key, or "" if none is needed or
// possible. Many values are abbreviated to a pattern that matches any value.
func termOf(runs []KeyedRun, key string) string {
	const maxValues = 3
	values := selection.ValuesOf(runs, key)
	unset := slices.Contains(values, "") && (key == "nodes" || selection.ValuesOfKey(key) != nil) // these keys reject ""
	switch {
	case key == KernelKey, unset && len(values) == 1:
		return ""
	case unset, len(values) > maxValues:
		return QuotedWord(key) + ":/.*/"
	}
	for i, v := range values {
		values[i] = QuotedWord(v)
	}
	return QuotedWord(key) + ":" + strings.Join(values, ",")
}

// QuotedWord returns a key or a value as a selection must spell it.
func QuotedWord(word string) string {
	if plainValue.MatchString(word) && !strings.Contains(word, "..") {
		return word
	}
	return strconv.Quote(word)
}

// rangesOf formats ascending numbers as alternatives, such as 1..6,9.
func rangesOf(ids []int64) string {
	var parts []string
	for i := 0; i < len(ids); i++ {
		first := i
		for i+1 < len(ids) && ids[i+1] == ids[i]+1 {
			i++
		}
		part := strconv.FormatInt(ids[first], 10)
		if i > first {
			part += ".." + strconv.FormatInt(ids[i], 10)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ",")
}
