// Package target parses absolute targets such as "leases:p99<10ms", and resolves the names
// in them against the phases, groups and operations of a workload.
package target

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Target is a limit on one metric.
type Target struct {
	Metric  metric.Metric
	Limit   float64 // in the metric's unit
	OrEqual bool    // a value equal to the limit meets the target

	names []string // the scope, as written
	text  string
}

// pattern captures the scope, the metric, the sign, an optional "=" and the limit.
var pattern = regexp.MustCompile(`^(?:([^:<>]+):)?([^:<>=]+)([<>])(=?)([^<>=]+)$`)

// passingSigns gives the sign that a target needs, by the direction in which its metric is better.
var passingSigns = map[string]string{metric.Lower: "<", metric.Higher: ">"}

// Parse parses [SCOPE:]METRIC<LIMIT. The comparison can also be <=, > or >=.
func Parse(text string) (Target, error) {
	t, err := parse(strings.NewReplacer("≤", "<=", "≥", ">=").Replace(text))
	if err != nil {
		return t, fmt.Errorf("target %.80q: %w", text, err)
	}
	return t, nil
}

func parse(text string) (t Target, err error) {
	parts := pattern.FindStringSubmatch(text)
	if parts == nil {
		return t, errors.New("want one limit, such as p99<50ms, get:p99<10ms or throughput>=1000")
	}
	scope := parts[1]
	name := strings.TrimSpace(parts[2])
	sign, equals := parts[3], parts[4]
	limit := strings.TrimSpace(parts[5])
	if t.Metric, err = findMetric(name); err != nil {
		return t, err
	}
	if t.Metric.Server != nil { // for a server metric, the sign says which direction is better
		t.Metric.Better = metric.Lower
		if sign == ">" {
			t.Metric.Better = metric.Higher
		}
		if t.Metric.Server.Curated.Kind == "" { // a plugin's own metric, whose unit is not known yet
			t.Metric.Unit = unitOf(limit)
		}
	}
	if want := passingSigns[t.Metric.Better]; sign != want {
		return t, fmt.Errorf("a target states what passes, and %s is better for %s: use %s or %[3]s=", t.Metric.Better, name, want)
	}
	if t.Limit, err = parseLimit(limit, t.Metric.Unit); err != nil {
		return t, err
	}
	t.OrEqual = equals != ""
	if !t.Meets(0) && sign == "<" {
		return t, errors.New("no value is below 0: use <=")
	}
	t.text = t.Metric.Name + sign + equals + strings.Join(strings.Fields(limit), "")
	if scope != "" {
		for name := range strings.SplitSeq(scope, "/") {
			t.names = append(t.names, strings.TrimSpace(name))
		}
		t.text = strings.Join(t.names, "/") + ":" + t.text
	}
	return t, nil
}

func findMetric(name string) (metric.Metric, error) {
	var names []string
	for _, m := range metric.OfTargets() {
		if strings.EqualFold(m.Name, name) || slices.Contains(m.Aliases, strings.ToLower(name)) {
			return m, nil
		}
		names = append(names, m.Name)
	}
	if m := metric.Of(name); m.Server != nil {
		return m, nil
	}
	meant := usererr.DidYouMean(name, slices.Concat(names, metric.ServerNames(metric.Bundled())))
	return metric.Metric{}, fmt.Errorf("unknown metric %.40q%s; the metrics are %s, %s", name, meant, strings.Join(names, ", "), metric.ServerHint)
}

// unitOf returns the unit in which a limit on a plugin's own server metric is written.
func unitOf(limit string) metric.Unit {
	for _, unit := range []metric.Unit{metric.Count, metric.Bytes, metric.Nanoseconds} {
		if _, err := parseLimit(limit, unit); err == nil {
			return unit
		}
	}
	return metric.Count
}

var limitPattern = regexp.MustCompile(`^(\d+(?:\.\d+)?(?:e[+-]?\d+)?|\.\d+)[\s\p{Zs}]*(\S*)$`)

// units holds the accepted suffixes of each unit with their factors, and an example.
var units = map[metric.Unit]struct {
	factors map[string]float64
	example string
}{
	metric.Nanoseconds: {nil, "a duration such as 50ms"},
	metric.PerSecond:   {map[string]float64{"": 1, "/s": 1, "ops/s": 1}, "a number per second such as 1000"},
	metric.Count:       {map[string]float64{"": 1}, "a number such as 250"},
	metric.Fraction:    {map[string]float64{"%": 1}, "a percentage from 0% to 100%"},
	metric.Bytes:       {nil, "a size such as 512MiB (B, kB, MB, GB, KiB, MiB or GiB)"},
}

// ParseSize parses a number of bytes with a unit, such as 512MiB.
func ParseSize(text string) (float64, error) { return parseLimit(text, metric.Bytes) }

func parseLimit(text string, unit metric.Unit) (float64, error) {
	invalid := fmt.Errorf("invalid limit %.40q: want %s", text, units[unit].example)
	parts := limitPattern.FindStringSubmatch(input.ExpandCount(text))
	if parts == nil {
		return 0, invalid
	}
	number, suffix := parts[1], parts[2]
	if unit == metric.Nanoseconds {
		d, err := input.Duration(number + suffix)
		if err != nil {
			return 0, invalid
		}
		return float64(d), nil
	}
	x, err := strconv.ParseFloat(number, 64)
	factor, known := units[unit].factors[suffix]
	if unit == metric.Bytes {
		factor, known = input.ByteUnit(suffix)
	}
	switch {
	case err == nil && x == 0 && suffix == "":
		return 0, nil // zero is the same in every unit
	case err != nil, !known, unit == metric.Fraction && x > 100:
		return 0, invalid
	case unit == metric.Fraction:
		return x / 100, nil
	}
	return x * factor, nil
}

// String returns the target without spaces and aliases.
func (t Target) String() string { return t.text }

// ScopeText returns the scope as it was written, or "".
func (t Target) ScopeText() string { return strings.Join(t.names, "/") }

// Meets reports whether a value meets the target.
func (t Target) Meets(value float64) bool {
	return t.Worse(t.Limit, value) || t.OrEqual && value == t.Limit
}

// Worse reports whether a is a worse value of the metric than b.
func (t Target) Worse(a, b float64) bool {
	if t.Metric.Better == metric.Higher {
		return a < b
	}
	return a > b
}
