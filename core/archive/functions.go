package archive

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/values/average"
)

// addFunctions registers the mathematical and statistical functions that SQLite does not
// have.
func addFunctions(c *sqlite3.SQLiteConn) error {
	var errs []error
	for name, f := range ofNumber {
		errs = append(errs, c.RegisterFunc(name, func(x any) any { return applied(f, x) }, true))
	}
	for name, f := range ofNumbers {
		errs = append(errs, c.RegisterFunc(name, func(x, y any) any { return appliedToBoth(f, x, y) }, true))
	}
	errs = append(errs,
		c.RegisterFunc("log", logarithm, true),
		c.RegisterFunc("gunzip", gunzip, true),
		c.RegisterFunc("pi", func() float64 { return math.Pi }, true),
		c.RegisterAggregator("median", func() *middle { return &middle{} }, true),
		c.RegisterAggregator("average", func() *resultAverage { return &resultAverage{} }, true),
		c.RegisterAggregator("percentile", func() *percentile { return &percentile{} }, true),
		c.RegisterAggregator("histogram", newDistribution, true),
		c.RegisterAggregator("hdr_percentile", func() *merged { return &merged{} }, true),
		c.RegisterAggregator("stddev", func() *deviation { return &deviation{} }, true),
	)
	return errors.Join(errs...)
}

var ofNumber = map[string]func(float64) float64{
	"sqrt": math.Sqrt, "exp": math.Exp, "ln": math.Log, "log10": math.Log10, "log2": math.Log2,
	"ceil": math.Ceil, "ceiling": math.Ceil, "floor": math.Floor, "trunc": math.Trunc,
}

var ofNumbers = map[string]func(x, y float64) float64{"pow": math.Pow, "power": math.Pow, "mod": math.Mod}

// applied returns f(x), or null if x or the result is not a finite number, like SQLite's
// own functions.
func applied(f func(float64) float64, x any) any {
	v, ok := number(x)
	if !ok {
		return nil
	}
	return known(f(v))
}

func appliedToBoth(f func(x, y float64) float64, x, y any) any {
	a, okA := number(x)
	b, okB := number(y)
	if !okA || !okB {
		return nil
	}
	return known(f(a, b))
}

// logarithm implements SQLite's log(X), in base 10, and log(B, X).
func logarithm(values ...any) (any, error) {
	switch len(values) {
	case 1:
		return applied(math.Log10, values[0]), nil
	case 2:
		return appliedToBoth(func(base, x float64) float64 { return math.Log(x) / math.Log(base) }, values[0], values[1]), nil
	}
	return nil, errors.New("log takes one or two arguments")
}

func known(v float64) any {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return nil
	}
	return v
}

// null reports whether an argument is SQL null, which the driver passes as a nil byte
// slice.
func null(x any) bool {
	b, ok := x.([]byte)
	return ok && b == nil
}

func number(x any) (float64, bool) {
	switch v := x.(type) {
	case int64:
		return float64(v), true
	case float64:
		return v, true
	}
	return 0, false
}

// percentile is an SQL aggregate that returns the value at rank n·p/100. The rank is
// rounded to the nearest integer, with a minimum of 1. Thread-seconds and summaries use
// the same rule. The aggregate ignores nulls.
type percentile struct {
	whole   []int64 // used while all values are integers
	values  []float64
	percent float64
	told    bool
}

// Step adds a value.
func (p *percentile) Step(x, percent any) error {
	q, ok := number(percent)
	if !ok || q < 0 || q > 100 {
		return fmt.Errorf("percentile: %v is not between 0 and 100", percent)
	}
	if p.told && q != p.percent {
		return errors.New("percentile: the second argument must be the same in all rows")
	}
	p.percent, p.told = q, true
	if null(x) {
		return nil
	}
	switch v := x.(type) {
	case int64:
		if p.values == nil {
			p.whole = append(p.whole, v)
			return nil
		}
		p.values = append(p.values, float64(v))
	case float64:
		for _, w := range p.whole {
			p.values = append(p.values, float64(w))
		}
		p.whole = nil
		p.values = append(p.values, v)
	default:
		return fmt.Errorf("percentile: %.40q is not a number", fmt.Sprint(x))
	}
	return nil
}

// Done returns the percentile, and null if there were no values.
func (p *percentile) Done() any {
	n := len(p.whole) + len(p.values)
	if n == 0 {
		return nil
	}
	rank := min(max(int(p.percent/100*float64(n)+0.5), 1), n)
	if p.values == nil {
		return selectRank(p.whole, rank-1)
	}
	slices.Sort(p.values)
	return p.values[rank-1]
}

// middle implements the SQL aggregate median(). As in comparisons, the median of an even
// number of values is the mean of the middle two.
type middle struct{ percentile }

// Step adds a value.
func (m *middle) Step(x any) error { return m.percentile.Step(x, 50.0) }

// Done returns the median, and null if there were no values.
func (m *middle) Done() any {
	n := len(m.whole) + len(m.values)
	if n == 0 || n%2 == 1 {
		return m.percentile.Done()
	}
	if m.values == nil {
		low, high := selectRank(m.whole, n/2-1), selectRank(m.whole, n/2)
		if apart := high - low; apart%2 == 0 {
			return low + apart/2
		}
		return float64(low) + float64(high-low)/2
	}
	slices.Sort(m.values)
	return (m.values[n/2-1] + m.values[n/2]) / 2
}

// resultAverage implements the SQL aggregate average(), which gives a result the value that it has in reports.
type resultAverage struct {
	values []float64
	median bool // some row is not geometric
}

// Step adds a value.
func (a *resultAverage) Step(x, geometric any) error {
	flag, ok := number(geometric)
	if !ok {
		return errors.New("average: the second argument must be 0 or 1, such as the column geometric of the view results")
	}
	if null(x) {
		return nil
	}
	v, ok := number(x)
	if !ok {
		return fmt.Errorf("average: %.40q is not a number", fmt.Sprint(x))
	}
	a.values = append(a.values, v)
	a.median = a.median || flag == 0
	return nil
}

// Done returns the average, and null if there were no values.
func (a *resultAverage) Done() any {
	if len(a.values) == 0 {
		return nil
	}
	return known(average.Of(a.values, !a.median).Value)
}

// deviation is an SQL aggregate for the sample standard deviation (divisor n − 1).
type deviation struct {
	n       int64
	mean, m float64
}

// Step adds a value using Welford's algorithm.
func (d *deviation) Step(x any) error {
	if null(x) {
		return nil
	}
	v, ok := number(x)
	if !ok {
		return fmt.Errorf("stddev: %.40q is not a number", fmt.Sprint(x))
	}
	d.n++
	delta := v - d.mean
	d.mean += delta / float64(d.n)
	d.m += delta * (v - d.mean)
	return nil
}

// Done returns the standard deviation, or null for fewer than two values.
func (d *deviation) Done() any {
	if d.n < 2 {
		return nil
	}
	return known(math.Sqrt(d.m / float64(d.n-1)))
}
