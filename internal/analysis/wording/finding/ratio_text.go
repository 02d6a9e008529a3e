package finding

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Factor formats the ratio, such as "1.38×".
func (r Ratio) Factor() string { return r.format(r.Value) + "×" }

// IsEven reports whether the ratio rounds to 1, so that it names no leader.
func (r Ratio) IsEven() bool { return r.Factor() == Ratio{Value: 1}.Factor() }

// Interval formats the confidence interval, such as "1.13 to 1.68". It returns "" if the
// interval is unbounded, and "not enough data" if it is too wide. Of a wide interval that excludes
// a loss, it gives only the lower bound.
func (r Ratio) Interval() string {
	if !r.Bounded() {
		return ""
	}
	if r.TooWide() {
		return format.NotEnoughData
	}
	if r.onlyLowerBound() {
		return "at least " + LowerBound(r.Low)
	}
	return r.format(r.Low) + " to " + r.format(r.High)
}

// format rounds the ratio or one of its bounds. It uses one decimal place if the interval
// is too wide to justify two, unless that rounding would hide most of the distance from 1.
func (r Ratio) format(x float64) string {
	const wide = 1.1
	if x >= 1.15 && x < 10 && (!r.Bounded() || r.High/r.Low >= wide) {
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	return formatRatio(x, r.Outcome == Differs)
}

// LowerBound formats a bound that is greater than 1, for use after the words "at least". A
// bound with one decimal place is rounded down.
func LowerBound(x float64) string {
	if x < 1.1 || x >= 10 {
		return formatRatio(x, true)
	}
	return strconv.FormatFloat(math.Floor(10*x)/10, 'f', 1, 64)
}

// formatRatio rounds a ratio. If the ratio is significant it is never rounded to 1, which
// would contradict the verdict.
func formatRatio(x float64, significant bool) string {
	const minDecimals, maxDecimals = 2, 9
	if math.Round(100*x) >= 1000 || x < 0.1 { // the former rounds to 10 or more
		return format.Number(x)
	}
	decimals := minDecimals
	for significant && decimals < maxDecimals && math.Abs(x-1) <= math.Pow10(-decimals)/2 {
		decimals++
	}
	return strconv.FormatFloat(x, 'f', decimals, 64)
}

// formatFactors formats the range of some ratios.
func formatFactors(ratios ...Ratio) string {
	first := slices.MinFunc(ratios, byValue) // this ratio sets the precision of both ends of the range
	least, most := first.Factor(), first.format(slices.MaxFunc(ratios, byValue).Value)+"×"
	if least == most {
		return atLeast(ratios...) + least
	}
	return atLeast(ratios...) + least + " to " + most
}

// atLeast returns the words that precede the ratios if a higher ceiling could widen the lead.
func atLeast(ratios ...Ratio) string {
	if !slices.ContainsFunc(ratios, func(r Ratio) bool { return r.AtCeiling && r.Outcome == Differs }) {
		return ""
	}
	return "at least "
}

// formatInterval formats a ratio's confidence interval in parentheses, or returns "".
func (w writer) formatInterval(r Ratio) string {
	if !w.bare && !r.AtCeiling && r.HasInterval() {
		return fmt.Sprintf(" (%s CI %s)", format.Confidence(r.Confidence), r.Interval())
	}
	return ""
}

// StateRatio states the ratio of `side` to `versus` in the form of a summary, such as "etcd is 1.38× as
// fast": the better of the two is the subject, and the factor is at least 1. It also returns the
// ratio in that direction.
func StateRatio(m metric.Metric, r Ratio, side, versus string) (string, Ratio) {
	side = storename.Label(side)
	versus = storename.Label(versus)
	if r.Value < 1 {
		r, side, versus = r.Inverse(), versus, side
	}
	switch {
	case r.Flaw != "":
		return r.Flaw.NoLead(), r
	case math.IsNaN(r.Value):
		return "no ratio", r
	case r.Known():
	case m.Better == metric.Higher:
		return side + " measured 0", r
	default:
		return versus + " measured 0", r
	}
	verb := " is "
	if strings.HasSuffix(versus, " nodes") || strings.HasSuffix(versus, " threads") {
		verb = " are "
	}
	return versus + verb + atLeast(r) + r.Factor() + " " + m.Phrasing().Ahead, r
}
