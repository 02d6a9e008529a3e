package archive

import (
	"errors"
	"fmt"
	"math"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// addFunctions registers the mathematical and statistical functions that SQLite does not
// have. Package sqlext adds those that must be fast.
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
		c.RegisterAggregator("average", func() *resultAverage { return &resultAverage{} }, true),
		c.RegisterAggregator("histogram", newDistribution, true),
		c.RegisterAggregator("hdr_percentile", func() *merged { return &merged{} }, true),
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
	return known(stats.Average(a.values, !a.median).Value)
}
