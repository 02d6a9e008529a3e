package exchange

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/published"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/core/workload"
)

// Read reads the figures of a file in benchfmt or CSV as runs that benchctl did not
// measure, and returns what of them has no place in an archive.
func Read(name string, from io.Reader, format Format, origin record.Origin, loads Loads) (runs []archive.External, left []string, err error) {
	g := newGiving(loads)
	switch format {
	case Benchfmt:
		left, err = g.benchfmt(name, from)
	case CSV:
		err = g.csv(name, from)
	default:
		return nil, nil, errkind.Errorf(ErrFormat, "format %q is neither benchfmt nor csv, which can be read", format)
	}
	if err == nil && len(g.runs) == 0 {
		err = errkind.Errorf(ErrGiven, "%s has no figures in %s: docs/format/export.md says what it looks like", name, format)
	}
	if err != nil {
		return nil, nil, err
	}
	runs, err = g.all(origin)
	return runs, left, err
}

// at is an error of a line.
func at(name string, line int, err error) error {
	return errkind.Errorf(ErrGiven, "%s:%d: %w", name, line, err)
}

// csv reads the columns that summaries are exported with, as far as they are there.
func (g *giving) csv(name string, from io.Reader) error {
	in := csv.NewReader(from)
	columns, err := in.Read()
	if errors.Is(err, io.EOF) {
		return nil
	}
	if err != nil {
		return errkind.Errorf(ErrGiven, "%s: %w", name, err)
	}
	var known []string
	for _, c := range columnsOf(Summaries) {
		known = append(known, c.name)
	}
	columns[0] = strings.TrimPrefix(columns[0], "\uFEFF") // of spreadsheets
	for i, c := range columns {
		if other := strings.IndexAny(c, ";\t|"); other >= 0 && len(columns) == 1 {
			return at(name, 1, fmt.Errorf("%q stands between the columns: save the file with commas, and numbers with a decimal point", c[other]))
		}
		if columns[i] = strings.TrimSpace(c); !slices.Contains(known, columns[i]) {
			return at(name, 1, fmt.Errorf("there is no column %q%s: leave it out, or give it the name of one in docs/format/export.md", c, spelling.Meant(c, known)))
		}
		if slices.Contains(columns[:i], columns[i]) {
			return at(name, 1, fmt.Errorf("column %s is there twice", columns[i]))
		}
	}
	for {
		values, err := in.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return errkind.Errorf(ErrGiven, "%s: %w", name, err)
		}
		row := cells{}
		for i, c := range columns {
			row[c] = strings.ToValidUTF8(values[i], "\uFFFD")
		}
		if err := g.take(row); err != nil {
			line, _ := in.FieldPos(0)
			return at(name, line, err)
		}
	}
}

// benchfmt reads results of Go's benchmarks, and those that were exported as such. It
// returns the units that have no place.
func (g *giving) benchfmt(name string, from io.Reader) (left []string, err error) {
	in := benchfmt.NewReader(from, name)
	unplaced := map[string]bool{}
	for in.Scan() {
		switch r := in.Result().(type) {
		case *benchfmt.SyntaxError:
			return nil, errkind.Errorf(ErrGiven, "%w", r)
		case *benchfmt.Result:
			row, more, err := rowOf(r)
			if err == nil {
				err = g.take(row)
			}
			if err != nil {
				_, line := r.Pos()
				return nil, at(name, line, err)
			}
			for _, unit := range more {
				unplaced[unit] = true
			}
		}
	}
	if err := in.Err(); err != nil {
		return nil, errkind.Errorf(ErrGiven, "%w", err)
	}
	return slices.Sorted(maps.Keys(unplaced)), nil
}

// rowOf is a result as a row. Its configuration is that of the run: what has no column
// becomes a label. left are the units that have none.
func rowOf(r *benchfmt.Result) (row cells, left []string, err error) {
	row = cells{}
	params, labels := map[string]string{}, map[string]string{}
	columns := []string{"store", "nodes", "threads", "workload", "cpu"}
	for _, c := range r.Config {
		value := strings.ToValidUTF8(string(c.Value), "\uFFFD")
		switch name, isParam := strings.CutPrefix(c.Key, "param."); {
		case slices.Contains(columns, c.Key):
			row[c.Key] = value
		case c.Key == "store-version":
			row["store_version"] = value
		case isParam:
			params[name] = value
		default:
			labels[strings.TrimPrefix(c.Key, "label.")] = value
		}
	}
	if row["store"] == "" {
		row["store"] = labels["pkg"][strings.LastIndex(labels["pkg"], "/")+1:]
	}
	if row["store"] == "" {
		return nil, nil, errors.New("it is not said of which store the results are: put a line above them such as store: etcd")
	}
	named(r.Name, row, params)
	for name, of := range map[string]map[string]string{"params": params, "labels": labels} {
		document, err := json.Marshal(of)
		if err != nil {
			return nil, nil, err
		}
		row[name] = string(document)
	}
	return row, valued(r, row), nil
}

// named takes the phase, the operation and parameters from a benchmark's name:
// Mix/op=get/size=100, or Mix/get.
func named(name benchfmt.Name, row cells, params map[string]string) {
	base, parts := name.Parts()
	first, size := utf8.DecodeRune(base)
	phase := string(unicode.ToLower(first)) + string(base[size:])
	op := phase
	for _, part := range parts {
		text := strings.TrimPrefix(string(part), "/")
		key, value, isParam := strings.Cut(text, "=")
		_, unknown := sample.ParseOp(text)
		switch {
		case strings.HasPrefix(text, "-"):
			params["gomaxprocs"] = text[1:]
		case key == "op" && isParam:
			op = value
		case isParam:
			params[key] = value
		case unknown == nil:
			op = text
		default:
			phase += "/" + text
			op = phase
		}
	}
	row["phase"], row["op"] = phase, op
}

// valued takes the figures of a result, and returns the units that have no column.
func valued(r *benchfmt.Result, row cells) (left []string) {
	row["ops"] = strconv.Itoa(r.Iters)
	var each, failed float64
	for _, v := range r.Values {
		value, unit := v.Value, v.Unit
		if v.OrigUnit != "" {
			value, unit = v.OrigValue, v.OrigUnit
		}
		name, latency := strings.CutSuffix(unit, "-ns")
		switch {
		case unit == unitTime:
			each = value
		case unit == unitFailed:
			failed = value
		case unit == units["throughput"]:
			row["throughput"] = exact(value)
		case latency && slices.Contains([]string{"mean", "p50", "p90", "p95", "p99", "p999", "max"}, name):
			row[name+"_ns"] = strconv.FormatFloat(math.Round(value), 'f', 0, 64)
		default:
			left = append(left, unit)
		}
	}
	if row["throughput"] == "" && each > 0 {
		row["throughput"] = exact(1e9 / each)
	}
	if failed > 0 && failed < 1 {
		row["errors"] = strconv.FormatFloat(math.Round(float64(r.Iters)*failed/(1-failed)), 'f', 0, 64)
	}
	return left
}

func exact(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }

// ReadPublished returns the runs of a set of published figures.
func ReadPublished(set published.Set, loads Loads) ([]archive.External, error) {
	ref := set.Load
	if set.Definition != "" {
		d, err := workload.Parse(set.Name, []byte(set.Definition))
		if err != nil {
			return nil, err
		}
		ref = d.Name
		loads = func(string) (record.Workload, bool) { return LoadOf(d), true }
	}
	g := newGiving(loads)
	for _, r := range set.Results {
		for _, f := range r.Figures {
			row := cells{
				"store": r.Store, "store_version": r.Version, "nodes": strconv.Itoa(r.Nodes), "threads": strconv.Itoa(r.Threads),
				"cpu": r.CPU, "cores": strconv.Itoa(r.Cores), "memory_bytes": strconv.FormatInt(r.MemoryBytes, 10),
				"workload": ref, "started_at": set.Year.Format(momentLayout), "phase": f.Phase, "op": f.Op,
				"ops": strconv.FormatInt(f.Ops, 10), "errors": strconv.FormatInt(f.Errors, 10), "throughput": exact(f.Throughput),
			}
			for name, latency := range map[string]int64{"p50_ns": int64(f.P50), "p90_ns": int64(f.P90), "p99_ns": int64(f.P99), "p999_ns": int64(f.P999), "max_ns": int64(f.Max)} {
				row[name] = strconv.FormatInt(latency, 10)
			}
			if err := g.take(row); err != nil {
				return nil, fmt.Errorf("%s, %s: %w", set.Name, r.Label, err)
			}
		}
	}
	return g.all(record.Origin{Kind: record.Published, Source: set.Source + ": " + set.Lacks})
}

// LoadOf is a definition as the archive keeps it.
func LoadOf(d *workload.Definition) record.Workload {
	return record.Workload{Name: d.Name, Version: d.Version, SHA256: d.SHA256(), Definition: d.Canonical(), Source: string(d.Text())}
}
