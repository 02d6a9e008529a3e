package difference

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Criteria configure how differences are judged.
type Criteria struct {
	Margin float64 // for equivalence, as a fraction; 0 means that of a sequential experiment, or stats.DefaultMargin
	// Thresholds apply to all workloads, and ByWorkload to one workload (name@version) each.
	// [Criteria.Judge] gives their results the same intervals as [gate.Of].
	Thresholds []comparison.Threshold
	ByWorkload map[string][]comparison.Threshold
	// Accept names the differences between the sides despite which thresholds are judged:
	// durability, held-by, reads or transport.
	Accept []string
	// FailOnInconclusive makes an inconclusive result fail the gate.
	FailOnInconclusive bool
	// Metrics lists metrics to compare in addition to the default metrics and those named
	// in the thresholds.
	Metrics []string
	// Targets lead the conclusions and charts: see [Needs.Targets].
	Targets []string
	// Nightly makes a history choose its runs as a gate does, even without thresholds.
	Nightly bool
}

// WithMargin returns the criteria for a margin such as "5%". Empty text selects the
// default margin.
func WithMargin(text string) (Criteria, error) {
	if text == "" {
		return Criteria{}, nil
	}
	margin, err := stats.ParseMargin(text)
	if err != nil {
		return Criteria{}, fmt.Errorf("invalid margin: %w", err)
	}
	return Criteria{Margin: margin}, nil
}

// Needs returns the data required to judge sides by the criteria. `keys`, if given, are
// the keys that define the sides.
func (criteria Criteria) Needs(keys ...string) Needs {
	names := slices.Clone(criteria.Metrics)
	for _, t := range slices.Concat(criteria.Thresholds, slices.Concat(slices.Collect(maps.Values(criteria.ByWorkload))...)) {
		names = append(names, t.Metric)
	}
	needs := SideNeedsBy(keys...)
	needs.Gated = len(criteria.Thresholds) > 0
	needs.Metrics = strings.Join(names, ",")
	needs.Targets = strings.Join(criteria.Targets, "\n")
	return needs
}

// Split splits each workload into sides by the given keys, as [By] does, or else by
// its [Contrast] key. It judges the differences by the criteria.
func (criteria Criteria) Split(c *comparison.Comparison, keys []string, base string) (all []*Differences, err error) {
	if base == "" && len(keys) > 0 && len(criteria.Thresholds) > 0 {
		base, err = listedBaseline(c, keys)
		if err != nil {
			return nil, err
		}
	}
	if len(keys) == 0 {
		all, err = contrasts(c, base)
	} else {
		all, err = By(c, keys, base)
	}
	criteria.Judge(all)
	return all, err
}

// Judge sets the interval and the verdict of every difference. Nothing else tests a pair of sides.
//
// The results that have a threshold are one family of tests, the primary metric of each
// workload is another, and its other metrics are a third. Secondary metrics therefore cannot
// make the primary metric or a threshold less sensitive. Stores that are compared setup by setup
// have families of their own in the rows that decide between them.
func (criteria Criteria) Judge(all []*Differences) {
	open := make([][]Compared, len(all))
	for i, d := range all {
		d.Margin = cmp.Or(criteria.Margin, d.plannedMargin(), stats.DefaultMargin)
		d.askedMargin = criteria.Margin
		d.Gated = len(criteria.Thresholds) > 0
		if d.Gated || len(criteria.ByWorkload[d.Ref]) > 0 {
			d.ignorePremises()
			open[i] = d.Compared()
		} else {
			open[i] = d.judgeStores()
		}
		ShareNoiseInTables(open[i])
	}
	criteria.judgeThresholds(all)
	for i, d := range all {
		ungated := slices.DeleteFunc(open[i], func(c Compared) bool { return c.hasThreshold })
		judgeUngated(ungated)
		followValues(ungated)
		d.judgeRankedPairs()
	}
}

// judgeStores compares all pairs of sides unless there are too many, judges those that decide between
// stores, and returns the others.
func (d *Differences) judgeStores() (open []Compared) {
	for i := 0; i < len(d.Tables) && len(d.Sides) <= maxPairedSides; i++ {
		for _, row := range d.Tables[i].AllRows() {
			row.addEveryPair(&d.Tables[i])
		}
	}
	deciding := d.judgeBySetup()
	followValues(deciding)
	judged := map[*Cell]bool{}
	for _, c := range deciding {
		judged[c.Cell] = true
	}
	return slices.DeleteFunc(d.AllPairs(), func(c Compared) bool { return judged[c.Cell] })
}

func (criteria Criteria) judgeThresholds(all []*Differences) {
	thresholds := criteria.Tests(all)
	level := GateLevel(thresholds)
	judged := map[*Cell]bool{}
	for _, t := range thresholds {
		for _, c := range t.Cells {
			c.Table.LimitedBy(t.Threshold)
			if t.Threshold.Implied || judged[c.Cell] {
				continue
			}
			judged[c.Cell] = true
			c.hasThreshold = true
			c.Adjusted = math.NaN()
			tested := c.ConcludeGated(t.Threshold, t.LevelOf(c, level))
			if c.Difference.Enough {
				c.Adjusted = min(1, c.Difference.P*comparison.Significance/tested)
			}
		}
	}
}

// Unaccepted returns the differing aspects that the user has not accepted.
func (criteria Criteria) Unaccepted(differing []string) []string {
	return moreslices.Filter(differing, func(aspect string) bool { return !slices.Contains(criteria.Accept, aspect) })
}
