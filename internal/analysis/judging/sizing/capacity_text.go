package sizing

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Label names the store and its setup for a reader.
func (c *Capacity) Label() string { return c.Names.Name(c.Store) + " (" + c.Setup + ")" }

// Size formats the size of a step.
func (c *Capacity) Size(size float64) string {
	switch c.Unit {
	case workload.UnitBytes:
		return format.ExactSize(size)
	case workload.UnitDuration:
		return format.ExactDuration(time.Duration(size))
	}
	if size == math.Trunc(size) && size < 1<<62 {
		return format.Integer(int64(size))
	}
	return format.Exact(size)
}

// Format formats a value of the measure.
func (m CapacityMeasure) Format(value float64) string {
	if m.Unit == metric.PerSecond {
		return format.Number(value) + "/s"
	}
	return m.Unit.Format(value)
}

// FormatLimit formats the limit of the measure's target, without trailing zeros.
func (m CapacityMeasure) FormatLimit() string {
	switch {
	case m.Limit == nil:
		return ""
	case m.Unit == metric.Nanoseconds:
		return format.ExactDuration(time.Duration(*m.Limit))
	case m.Unit == metric.Fraction:
		return format.Exact(100**m.Limit) + " %"
	}
	return m.Format(*m.Limit)
}

// measureName names the metric of a target with the scope that the target gives it.
func measureName(t target.Target, r *targetcheck.CheckedRun) string {
	name := t.Metric.Short
	if name == "achieved" {
		name = "achieved rate"
	}
	scope := strings.TrimSuffix(strings.TrimSuffix(t.ScopeText(), "/*"), "/*")
	severalPhases := slices.ContainsFunc(r.Clients, func(c target.Clients) bool { return c.Phase != r.Clients[0].Phase })
	hasOtherScope := func(other target.Target) bool {
		return other.Metric.Name == t.Metric.Name && other.ScopeText() != scope
	}
	switch {
	case scope == "", t.Metric.Scope == metric.Fault && !slices.ContainsFunc(r.Own, hasOtherScope):
		return name
	case severalPhases && slices.ContainsFunc(r.Clients, func(c target.Clients) bool { return c.Phase == scope }):
		return name + " in phase " + scope
	}
	return name + " of " + scope
}

// missOf describes the value with which a run missed a target, or returns "" if it has none.
func missOf(m CapacityMeasure, t target.Target, result comparison.TargetResult) string {
	if result.Worst == nil || t.Meets(*result.Worst) {
		return ""
	}
	if result.AtLeast {
		return fmt.Sprintf("%s is over %s (target %s)", m.Name, m.Format(*result.Worst), m.FormatLimit())
	}
	return fmt.Sprintf("%s is %s (target %s)", m.Name, m.Format(*result.Worst), m.FormatLimit())
}

func otherMisses(n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return ", and another target is missed"
	}
	return fmt.Sprintf(", and %d other targets are missed", n)
}

// describe sets the conclusion of a search whose steps are judged.
func (c *Capacity) describe(omitted []record.Warning) {
	best := c.Search().Best()
	c.Sentence = fmt.Sprintf("%s, %s passed no step", c.Where, c.Label())
	if c.Steps[0].count(StepFail) == 0 {
		c.Sentence = fmt.Sprintf("%s, the capacity of %s is unknown", c.Where, c.Label())
	}
	if best >= 0 {
		step := c.Steps[best]
		c.Carries = &step.Size
		amount := c.Param + "=" + c.Size(step.Size)
		if c.Noun != "" {
			amount = c.Size(step.Size) + " " + c.Noun
		}
		c.Sentence = fmt.Sprintf("%s, %s carries at least %s", c.Where, c.Label(), amount)
		if step.count(StepPass) < 2 {
			c.Sentence += " (one run, not confirmed)"
		}
	}
	if best == len(c.Steps)-1 {
		c.Sentence += ", the largest step."
	} else {
		c.Sentence += "; " + c.describeStep(c.Steps[best+1]) + "."
		c.Details = append(c.Details, c.describeRemedy(c.Steps[best+1])...)
	}
	for i, s := range c.Steps {
		switch {
		case i != best+1 && s.count(StepPass) < len(s.Runs):
			c.Details = append(c.Details, format.Capitalize(c.describeStep(s))+".")
		case s.Stopped != "" && (i != best+1 || len(s.Runs) > 0):
			c.Details = append(c.Details, fmt.Sprintf("A run at %s was stopped: %s.", c.Size(s.Size), s.Stopped))
		}
	}
	for _, m := range c.Measures {
		if metric.Of(m.Metric).Scope == metric.Fault {
			c.Details = append(c.Details, c.describeGrowth(m)...)
		}
	}
	for _, w := range omitted {
		c.Details = append(c.Details, fmt.Sprintf("Phase %s was omitted, because %s.", w.Phase, w.Strings["reason"]))
	}
}

// describeStep returns a clause about a step that has a run that did not pass, or no run.
func (c *Capacity) describeStep(s CapacityStep) string {
	size := c.Size(s.Size)
	if len(s.Runs) == 0 {
		return size + " was not measured: " + cmp.Or(s.Stopped, "the experiment was interrupted")
	}
	result := StepFail
	if s.count(StepFail) == 0 {
		result = StepNotJudged
	}
	cause := c.quotedRun(s, result).Cause
	runs := ""
	if n := s.count(result); n < len(s.Runs) {
		runs = fmt.Sprintf(" in %d of %d runs", n, len(s.Runs))
	} else if n == 1 {
		runs = " in one run, not confirmed"
	}
	if result == StepNotJudged {
		return fmt.Sprintf("%s could not be judged%s: %s", size, runs, cause)
	}
	return fmt.Sprintf("at %s%s, %s", size, runs, cause)
}

// describeRemedy returns a sentence on how to judge a step at which the test bed was the limit.
func (c *Capacity) describeRemedy(s CapacityStep) []string {
	i := slices.IndexFunc(s.Runs, func(r CapacityRun) bool { return r.remedy != "" })
	if i < 0 || s.count(StepFail) > 0 {
		return nil
	}
	return []string{fmt.Sprintf("To judge %s, %s.", c.Size(s.Size), s.Runs[i].remedy)}
}

// quotedRun chooses among a step's runs with a result. It prefers one whose first missed target has
// the step's worst value, which is the value in the table.
func (c *Capacity) quotedRun(s CapacityStep, result StepResult) CapacityRun {
	runs := moreslices.Filter(s.Runs, func(r CapacityRun) bool { return r.Result == result })
	preferred := slices.IndexFunc(runs, func(r CapacityRun) bool {
		return len(r.Missed) == 0 || slices.ContainsFunc(c.Measures, func(m CapacityMeasure) bool {
			worst, _ := s.Worst(m)
			return m.Name == r.Missed[0] && r.Values[m.Name] == worst
		})
	})
	return runs[max(0, preferred)]
}

// describeGrowth returns a sentence about a measure's value at the largest step that has one,
// and about its growth up to there. The growth is fitted to all runs.
func (c *Capacity) describeGrowth(m CapacityMeasure) []string {
	var sizes, values, worst []float64
	for _, s := range c.Steps {
		for _, r := range s.Runs {
			if value, known := r.Values[m.Name]; known {
				sizes, values = append(sizes, s.Size), append(values, value)
			}
		}
		if value, known := s.Worst(m); known {
			worst = append(worst, value)
		}
	}
	if len(worst) == 0 {
		return nil
	}
	first := sizes[0]
	last := sizes[len(sizes)-1]
	top := worst[len(worst)-1]
	text := fmt.Sprintf("%s is %s at %s", format.Capitalize(m.Name), m.Format(top), c.Size(last))
	if len(worst) < search.FewestForGrowth {
		return []string{text + "."}
	}
	if slope, isClear := search.Growth(sizes, values, top); isClear {
		per := search.RoundSize(last, c.Unit == workload.UnitBytes)
		return []string{fmt.Sprintf("%s, and grows by %s per %s from %s.", text, m.Format(slope*per), strings.TrimPrefix(c.Size(per), "1 "), c.Size(first))}
	}
	smaller := worst[:len(worst)-1]
	return []string{fmt.Sprintf("%s, and %s to %s at the smaller steps.", text, m.Format(slices.Min(smaller)), m.Format(slices.Max(smaller)))}
}
