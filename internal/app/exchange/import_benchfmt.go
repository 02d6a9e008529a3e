package exchange

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// configColumns are the configuration keys that set a column. Other keys become labels.
var configColumns = map[string]string{
	"store": "store", "store-version": "store_version", "nodes": "nodes", "threads": "threads",
	"workload": "workload", "cpu": "cpu", "started_at": "started_at",
}

var (
	// typedConfig matches hand-written configuration lines, in spellings that a benchfmt
	// reader would ignore, such as "Threads:8".
	typedConfig  = regexp.MustCompile(`(?i)^(store|store-version|nodes|threads|workload|started_at)[\t\p{Zs}]*:[\t\p{Zs}]*([^:].*)$`)
	resultLine   = regexp.MustCompile(`^Benchmark\S*\s+\d+\s+\d`)
	majorVersion = regexp.MustCompile(`[/.]v\d+$`)
)

// repeatedConfigSize sums, for every result except the first, the size in bytes of the
// configuration that applies to that result. It stops once the sum exceeds the import size
// limit.
func repeatedConfigSize(text []byte) (size int64) {
	first := true
	for in := benchfmt.NewReader(bytes.NewReader(text), ""); size <= limits.ImportSize.Max && in.Scan(); {
		r, ok := in.Result().(*benchfmt.Result)
		if ok && !first {
			for _, c := range r.Config {
				size += int64(len(c.Key) + len(": \n") + len(c.Value))
			}
		}
		first = first && !ok
	}
	return size
}

// tidyBenchfmt trims lines and normalizes hand-written configuration, without changing
// line numbers. Indented lines are still ignored, because `go test` indents log output.
func (c *collector) tidyBenchfmt(text []byte) []byte {
	tidy := make([]byte, 0, len(text)+1)
	number := 0
	for raw := range bytes.Lines(text) {
		number++
		line := input.Trim(string(raw))
		first, _ := utf8.DecodeRune(raw)
		switch {
		case line == "":
		case unicode.IsSpace(first):
			if typedConfig.MatchString(line) || resultLine.MatchString(line) {
				c.warn("skipped lines", "%s:%d: skipped the indented line %s; remove the indentation to import it", c.file, number, input.Quote(line))
			}
		case strings.HasPrefix(line, "Benchmark"):
			tidy = append(tidy, line...)
		default:
			tidy = append(tidy, typedConfigLine(line)...)
		}
		tidy = append(tidy, '\n')
	}
	return tidy
}

func typedConfigLine(line string) string {
	if m := typedConfig.FindStringSubmatch(line); m != nil {
		return strings.ToLower(m[1]) + ": " + m[2]
	}
	return line
}

// readBenchfmt reads the output of Go benchmarks and of `export`. Like benchstat, it warns
// of malformed lines and continues.
func (c *collector) readBenchfmt(text []byte) error {
	text = c.tidyBenchfmt(text)
	c.decimal = input.Point
	in := benchfmt.NewReader(bytes.NewReader(text), c.file)
	omitted, names := map[string]bool{}, map[[5]string]string{}
	var malformed error
	for in.Scan() {
		_, c.line = in.Result().Pos()
		switch r := in.Result().(type) {
		case *benchfmt.SyntaxError:
			cause, _, _ := strings.Cut(r.Msg, " of unit ") // the rest of the message quotes input of any length
			c.warn("skipped lines", "%s:%d: skipped a line that is not a benchmark result (%.80s)", c.file, c.line, cause)
			if malformed == nil {
				malformed = at(c.file, c.line, fmt.Errorf("invalid benchmark result (%.80s), and the file has no valid one: %s", cause, convertToCSV))
			}
		case *benchfmt.Result:
			if err := c.takeResult(r, names, omitted); err != nil {
				return at(c.file, lineOfError(text, c.line, err), err)
			}
		}
	}
	if err := in.Err(); err != nil {
		return inFile(c.file, err)
	}
	if len(c.runs) == 0 {
		return malformed
	}
	for _, unit := range slices.Sorted(maps.Keys(omitted)) {
		c.warn("omitted units", "%s: omitted the values in %s, a unit that archives do not store", c.file, input.Quote(unit))
	}
	return nil
}

// lineOfError returns the number of the configuration line that caused an error, or else
// the result's line number.
func lineOfError(text []byte, result int, err error) int {
	bad, ok := errors.AsType[*cellError](err)
	if !ok {
		return result
	}
	found, number := result, 0
	for line := range bytes.Lines(text) {
		number++
		if number == result {
			break
		}
		if key, _, ok := bytes.Cut(line, []byte(": ")); ok && configColumns[string(key)] == bad.column {
			found = number
		}
	}
	return found
}

// takeResult adds a result. To detect collisions, the map `names` holds the benchmark name
// of each earlier result, keyed by phase, client group, operation and parameters.
func (c *collector) takeResult(r *benchfmt.Result, names map[[5]string]string, omitted map[string]bool) error {
	row := cells{}
	params, labels := map[string]string{}, map[string]string{}
	for _, config := range r.Config {
		value := input.Trim(string(config.Value))
		switch name, isParam := strings.CutPrefix(config.Key, "param."); {
		case configColumns[config.Key] != "":
			row[configColumns[config.Key]] = value
		case isParam:
			params[name] = value
		default:
			labels[strings.TrimPrefix(config.Key, "label.")] = value
		}
	}
	if row["store"] == "" {
		pkg := majorVersion.ReplaceAllString(labels["pkg"], "")
		row["store"] = pkg[strings.LastIndex(pkg, "/")+1:]
	}
	if row["store"] == "" {
		return errors.New(`the store is missing: add a line such as "store: etcd" above the results`)
	}
	row[dateLabel] = labels["date"]
	if err := row.setPairs("params", params); err != nil {
		return err
	}
	configured := row["params"]
	row["phase"], row["op"] = splitName(r.Name, params)
	row[groupColumn.name] = escape.FromBenchfmtPart(params[groupColumn.name])
	delete(params, groupColumn.name)
	if err := errors.Join(row.setPairs("params", params), row.setPairs("labels", labels)); err != nil {
		return err
	}
	key := [5]string{row["phase"], row[groupColumn.name], row["op"], row["params"], configured}
	if other, seen := names[key]; seen && other != string(r.Name) {
		return fmt.Errorf("benchmarks %s and %s have the same phase, operation and parameters, and would be merged: rename one",
			input.Quote(other), input.Quote(string(r.Name)))
	}
	names[key] = string(r.Name)
	if !slices.ContainsFunc(r.Values, func(v benchfmt.Value) bool { return !ofFault(v) }) { // imported runs have no faults
		for _, v := range r.Values {
			omitted[cmp.Or(v.OrigUnit, v.Unit)] = true
		}
		return nil
	}
	if err := setValues(r, row, omitted); err != nil {
		return err
	}
	return c.take(row)
}

// ofFault reports whether a value is an exported restart time, catch-up time or stall.
func ofFault(v benchfmt.Value) bool {
	return slices.ContainsFunc(metric.Periods(), func(m metric.Metric) bool { return m.Benchfmt == cmp.Or(v.OrigUnit, v.Unit) })
}

// splitName finds the phase, operation and parameters in a name such as
// Mix/op=get/size=100 or Mix/get. Any remaining part of the name is appended to the phase,
// so that no part is lost.
func splitName(name benchfmt.Name, params map[string]string) (phase, op string) {
	base, parts := name.Parts()
	first, size := utf8.DecodeRune(base)
	path := []string{string(unicode.ToLower(first)) + string(base[size:])}
	if size == 0 {
		path[0] = "benchmark"
	}
	for _, part := range parts {
		text := string(part[1:])
		key, value, isParam := strings.Cut(text, "=")
		exactPhase, exported := "", false
		if isParam && key == "phase" {
			exactPhase, exported = escape.FromBenchfmtPhase(string(base), value)
		}
		switch {
		case part[0] == '-':
			params["gomaxprocs"] = text
		case !isParam || key == "":
			path = append(path, text)
		case exported:
			path[0] = exactPhase
		case key == "op":
			op = escape.FromBenchfmtPart(value)
		default:
			params[key] = value
		}
	}
	if last := len(path) - 1; op == "" && last > 0 {
		if _, err := sample.ParseOp(path[last]); err == nil {
			path, op = path[:last], path[last]
		}
	}
	phase = strings.Join(path, "/")
	if op == "" {
		op = phase
	}
	return phase, op
}

// setValues copies a result's values to a row, and warns of the units that have no column.
func setValues(r *benchfmt.Result, row cells, omitted map[string]bool) error {
	row["ops"] = strconv.Itoa(r.Iters)
	var nsPerOp, failed float64
	statesFailed := false
	for _, v := range r.Values {
		value, unit := v.Value, v.Unit
		if v.OrigUnit != "" {
			value, unit = v.OrigValue, v.OrigUnit
		}
		name, latency := strings.CutSuffix(unit, "-ns")
		switch {
		case unit == unitTime:
			nsPerOp = value
		case unit == unitFailed:
			failed = value
			statesFailed = true
		case unit == unitThroughput:
			row["throughput"] = exact(value)
		case latency && slices.Contains([]string{"mean", "p50", "p90", "p95", "p99", "p999", "max"}, name):
			row[name+"_ns"] = exact(value)
		default:
			omitted[unit] = true
		}
	}
	if !(failed >= 0 && failed <= 1) { // also rejects NaN
		return fmt.Errorf("%v %s is not a fraction between 0 and 1", failed, unitFailed)
	}
	if statesFailed && failed < 1 { // Iters counts only the successes, and failed is a fraction of all operations
		row["errors"] = exact(math.Round(float64(r.Iters) * failed / (1 - failed)))
	}
	if row["throughput"] == "" && nsPerOp > 0 {
		row["throughput"] = exact(1e9 / nsPerOp)
	}
	if row["throughput"] == "" && (failed == 0 || failed == 1) {
		return fmt.Errorf("the result needs a positive value in %s or %s", unitTime, unitThroughput)
	}
	return nil
}

const unitThroughput = "ops/s"

func exact(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }
