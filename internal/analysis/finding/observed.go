package finding

import "github.com/benchctl/benchctl/core/format"

// The findings in this file are titles of charts that have no statistical comparison to state. They
// describe the values that were measured, and never call a side better.

// Extreme is the lowest or the highest value in a chart.
type Extreme struct {
	Value string // with its unit
	Of    string // the store or series, if the chart has several
}

// StateRange states the range of a quantity.
func StateRange(quantity string, low, high Extreme) string {
	switch {
	case low.Value == high.Value:
		return quantity + " is " + low.Value
	case low.Of == high.Of:
		return quantity + " ranges from " + low.Value + " to " + high.Value
	}
	return quantity + " ranges from " + low.String() + " to " + high.String()
}

// StateValues states a quantity for each of a few stores, or returns "" if there are none.
func StateValues(quantity string, values []Extreme) string {
	clauses := make([]string, len(values))
	for i, v := range values {
		clauses[i] = v.Value + " for " + v.Of
	}
	return prefix(quantity+" is ", List(clauses))
}

func (e Extreme) String() string { return e.Value + textIf(e.Of != "", " ("+e.Of+")") }

// Trend is a change in the same direction along every line of a chart.
type Trend struct {
	Quantity    string
	Falls       bool
	Least, Most float64 // the factors of the lines, each above 1
}

func (t Trend) String() string {
	verb, least, most := " rises ", trendFactor(t.Least), trendFactor(t.Most)
	if t.Falls {
		verb = " falls "
	}
	return t.Quantity + verb + textIf(least != most, least+"–") + most + "×"
}

func trendFactor(x float64) string {
	const precise = 10
	if x < precise {
		return format.Exact(float64(int(10*x+0.5)) / 10)
	}
	return format.Integer(int64(x + 0.5))
}

// StateTrends states how quantities change over a span, such as "1 to 16 threads".
func StateTrends(span string, trends ...Trend) string {
	clauses := make([]string, len(trends))
	for i, t := range trends {
		clauses[i] = t.String()
	}
	return "from " + span + ", " + List(clauses)
}

// StateSpread states how far any run is from the median of its series, as a fraction.
func StateSpread(quantity string, most float64) string {
	return "single runs differ from their median " + quantity + " by up to " + format.Share(most)
}

// StateShares states the range of the threads' operation counts, relative to an even split.
func StateShares(least, most float64) string {
	low, high := format.Share(least), format.Share(most)
	return "threads get " + textIf(low != high, low+" to ") + high + " of an even share of the operations"
}

// StateTail states a latency that bounds the p99 of every panel.
func StateTail(bound string) string {
	return "99 % of successful operations take less than " + bound
}

// StateRun states the operation counts of one run, warm-up included.
func StateRun(id int64, store string, succeeded, failed int64) string {
	failures := "none"
	if failed > 0 {
		failures = format.Integer(failed)
	}
	return "in run " + format.Exact(float64(id)) + ", " + store + " completed " + format.Count(int(succeeded), "operation") + " and " + failures + " failed"
}
