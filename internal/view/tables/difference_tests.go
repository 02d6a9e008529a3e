package tables

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// DescribeTests describes the tests and corrections that were applied to the differences.
func DescribeTests(all []*difference.Differences) string {
	var tests, primary []string
	compared := 0
	paired := false
	margin := 0.0
	for _, d := range all {
		for _, c := range d.Compared() {
			if math.IsNaN(c.Adjusted) {
				continue
			}
			compared++
			paired = paired || c.Difference.Paired
			margin = d.Margin
			test := cmp.Or(c.Test, c.Difference.Test())
			if !slices.Contains(tests, test) {
				tests = append(tests, test)
			}
			if c.Primary && !slices.Contains(primary, c.Table.Name) {
				primary = append(primary, c.Table.Name)
			}
		}
	}
	if compared == 0 {
		return "nothing could be judged"
	}
	rule := "better or worse means that the interval excludes zero, equivalent that it lies within ±%s; " +
		"p and the confidence level are corrected for the number of tests"
	if slices.Contains(tests, stats.PooledTest) {
		rule = "better or worse means that p is at most 0.05, equivalent that the interval lies within ±%s; p is corrected for the number of tests"
	}
	text := fmt.Sprintf("%s tested (%s); "+rule, format.Count(compared, "difference"), strings.Join(tests, ", "), Margin(margin))
	if len(primary) > 0 {
		text += fmt.Sprintf(", separately for the primary metric (%s)", strings.Join(primary, ", "))
	}
	if paired {
		text += "; a paired difference comes from the ratios within blocks, and need not equal the ratio of the values"
	}
	return text
}

// Margin formats an equivalence margin as a percentage.
func Margin(share float64) string { return format.Exact(100*share) + " %" }
