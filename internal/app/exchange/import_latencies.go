package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/input"
)

// percentile is a latency of a row. The maximum is the highest percentile.
type percentile struct {
	column string
	ns     *int64
	margin float64 // by which rounding may have changed it
}

// checkLatencies rejects percentiles that are out of order, unless rounding explains that.
func (in *cellReader) checkLatencies(s *record.Summary, mayLackCount bool) error {
	all := []percentile{
		{column: "p50_ns", ns: &s.P50NS},
		{column: "p90_ns", ns: &s.P90NS},
		{column: "p95_ns", ns: &s.P95NS},
		{column: "p99_ns", ns: &s.P99NS},
		{column: "p999_ns", ns: &s.P999NS},
		{column: "max_ns", ns: &s.MaxNS},
	}
	all = slices.DeleteFunc(all, func(p percentile) bool { return *p.ns == 0 })
	if len(all) > 0 && s.Ops == 0 && !mayLackCount {
		return errors.New("the result has latencies, but no successful operation: give their number as ops")
	}
	if slices.IsSortedFunc(all, func(a, b percentile) int { return cmp.Compare(*a.ns, *b.ns) }) {
		return nil
	}
	for i, p := range all {
		all[i].margin = roundingMargin(in.row[p.column], *p.ns)
	}
	for i, lower := range all {
		for _, higher := range all[i+1:] {
			excess := float64(*lower.ns - *higher.ns)
			if excess <= 0 {
				continue
			}
			if excess >= lower.margin+higher.margin {
				return fmt.Errorf("a higher latency percentile is smaller than a lower one: %s is below %s", in.describe(higher), in.describe(lower))
			}
			in.warnOnce("rounded latencies", "%s is below %s, which rounding explains; in such rows, both get the more precise value",
				in.describe(higher), in.describe(lower))
		}
	}
	putInOrder(all)
	return nil
}

func (in *cellReader) describe(p percentile) string {
	return in.table.titleOf(p.column) + " " + input.Quote(in.row[p.column])
}

// zeroFraction matches the end of a whole number that was saved as 3.0. Three zeros may be thousands.
var zeroFraction = regexp.MustCompile(`[.,](00?|0{4,})$`)

// roundingMargin returns half a unit of a number's last digit, in nanoseconds. Trailing zeros after the second digit do
// not count, because load tools such as Locust round 147 to 150.
func roundingMargin(written string, ns int64) float64 {
	mantissa, _, _ := strings.Cut(strings.ToLower(written), "e")
	digits := strings.TrimLeft(digitsOf(zeroFraction.ReplaceAllString(mantissa, "")), "0")
	for len(digits) > 2 && strings.HasSuffix(digits, "0") {
		digits = digits[:len(digits)-1]
	}
	units, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return 0
	}
	return float64(ns) / units / 2
}

// putInOrder moves each percentile just far enough to agree with the more precise ones.
func putInOrder(all []percentile) {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(all[i].margin, all[j].margin) })
	for n, i := range order {
		for _, settled := range order[:n] {
			if settled < i {
				*all[i].ns = max(*all[i].ns, *all[settled].ns)
			} else {
				*all[i].ns = min(*all[i].ns, *all[settled].ns)
			}
		}
	}
}
