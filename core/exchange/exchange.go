// Package exchange exports archived runs in the formats of other programs, and imports the
// results of other tools.
//
// Exports are streamed. They hold at most the summaries of one batch of runs, the
// per-second rows of one run, or one chunk of samples in memory. docs/format/export.md
// lists the columns.
package exchange

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/values/errkind"
)

// Of selects which data of a run is exported.
type Of string

// The kinds of exported data.
const (
	Summaries Of = "summaries"
	Seconds   Of = "seconds"
	Samples   Of = "samples"
)

// Format is a file format for export or import.
type Format string

// The formats.
const (
	Benchfmt    Format = "benchfmt"
	CSV         Format = "csv"
	JSONLines   Format = "jsonl"
	Parquet     Format = "parquet"
	OpenMetrics Format = "openmetrics"
	HDRLog      Format = "hdrlog"
	Perfdash    Format = "perfdash"
)

// Formats lists each format with the kinds of data that it supports.
var Formats = []struct {
	Name Format
	Of   []Of
}{
	{Benchfmt, []Of{Summaries}},
	{CSV, []Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}},
	{JSONLines, []Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}},
	{Parquet, []Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}},
	{OpenMetrics, []Of{Summaries, Seconds}},
	{HDRLog, []Of{Summaries, Seconds}},
	{Perfdash, []Of{Summaries}},
}

// Binary reports whether the format is unsuitable for a terminal.
func (f Format) Binary() bool { return f == Parquet }

// LeavesWarmups reports whether the format omits warm-up phases by default.
func (f Format) LeavesWarmups(of Of) bool {
	return of == Summaries && (f == CSV || f == JSONLines)
}

// ErrFormat matches the error for an unknown format, or for a format that does not support
// the requested data.
var ErrFormat = errors.New("format")

// Check returns an error unless f is a known format that supports the data.
func (f Format) Check(of Of) error {
	var names []string
	for _, known := range Formats {
		names = append(names, string(known.Name))
		if known.Name != f {
			continue
		}
		if slices.Contains(known.Of, of) {
			return nil
		}
		if !slices.Contains([]Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}, of) {
			return errkind.Errorf(ErrFormat, "cannot export %q: choose summaries, seconds, samples, server-phases or server-seconds", of)
		}
		var has []string
		for _, can := range known.Of {
			has = append(has, string(can))
		}
		return errkind.Errorf(ErrFormat, "format %s does not support %s, only %s; use csv, jsonl or parquet", f, of, strings.Join(has, " and "))
	}
	return errkind.Errorf(ErrFormat, "unknown format %q: want one of %s%s", f, strings.Join(names, ", "), spelling.Meant(string(f), names))
}

// Progress receives the number of runs finished, the total number of runs and the number
// of rows written.
type Progress func(done, of int, rows int64)

// meter tracks the progress of an export.
type meter struct {
	tell   Progress // may be nil
	done   int
	of     int // total number of runs
	passes int // times that each run is read
	rows   int64
}

func newMeter(tell Progress, runs, passes int) *meter {
	return &meter{tell: tell, of: runs, passes: passes}
}

// run counts a finished run.
func (m *meter) run() {
	m.done++
	m.say()
}

func (m *meter) row() {
	if m.rows++; m.rows%(1<<16) == 0 {
		m.say()
	}
}

func (m *meter) say() {
	if m.tell != nil {
		m.tell(m.done/m.passes, m.of, m.rows)
	}
}

// Write exports the runs with the given ids and returns the number of rows, lines or
// intervals written. CSV and JSON Lines summaries include warm-up phases only if `warmups`
// is set, because users tend to average all rows. For benchfmt and perfdash, which need a
// comparison, use WriteBenchfmt and WritePerfdash.
func Write(ctx context.Context, from *archive.Archive, ids []int64, of Of, format Format, warmups bool, to io.Writer, progress Progress) (int64, error) {
	if err := format.Check(of); err != nil {
		return 0, err
	}
	ids, err := omitReplaced(ctx, from, ids)
	if err != nil {
		return 0, err
	}
	runs, err := newSource(ctx, from, ids)
	if err != nil {
		return 0, err
	}
	if format == OpenMetrics {
		m := newMeter(progress, len(ids), familiesOf(of))
		err := writeOpenMetrics(ctx, runs, ids, of, to, m)
		return m.rows, err
	}
	m := newMeter(progress, len(ids), 1)
	if format == HDRLog {
		err := writeHDRLog(ctx, runs, ids, of, to, m)
		return m.rows, err
	}
	rows, err := newWriter(format, to, columnsOf(of))
	if err != nil {
		return 0, err
	}
	if err := writeRows(ctx, runs, ids, of, warmups || !format.LeavesWarmups(of), rows, m); err != nil {
		return m.rows, err
	}
	return m.rows, rows.close()
}

// source is an archive with the variants of the exported runs, which depend on their whole experiments.
type source struct {
	*archive.Archive
	variants map[int64]string
}

func newSource(ctx context.Context, from *archive.Archive, ids []int64) (source, error) {
	variants, err := from.Variants(ctx, ids...)
	return source{from, variants}, err
}

// writer writes rows with a fixed set of columns.
type writer interface {
	row(values []value) error // must not retain the slice
	close() error
}

func newWriter(format Format, to io.Writer, columns []described) (writer, error) {
	switch format {
	case CSV:
		return newCSVWriter(to, columns)
	case JSONLines:
		return newJSONWriter(to, columns), nil
	case Parquet:
		return newParquetWriter(to, columns), nil
	}
	return nil, errkind.Errorf(ErrFormat, "format %s is not tabular", format)
}

// batch is the number of runs read per query.
const batch = 256

// writeRows writes the requested rows of each run. It skips warm-up summaries unless
// warmups is set.
func writeRows(ctx context.Context, from source, ids []int64, of Of, warmups bool, to writer, m *meter) error {
	if of.fromServers() {
		return writeServerRows(ctx, from, ids, of, to, m)
	}
	var values []value
	return eachRun(ctx, from, ids, m, func(r *run) error {
		beside := r.values(nil, of)
		put := func(phase, group string, more func([]value) []value, last ...value) error {
			m.row()
			values = append(more(append(values[:0], beside...)), groupValue(group))
			values = append(r.appendVariant(values, phase), last...)
			return to.row(values)
		}
		switch of {
		case Summaries:
			for i := range r.summaries {
				s := summary{&r.summaries[i], r.Origin != nil}
				if s.Warmup && !warmups {
					continue
				}
				invalid := truth(r.isInvalid(&r.summaries[i]))
				if err := put(s.Phase, s.Group, func(v []value) []value { return summaryColumns.append(v, &s) }, invalid); err != nil {
					return err
				}
			}
			return nil
		case Seconds:
			seconds, err := from.ThreadSeconds(ctx, r.ID)
			for i := range seconds {
				s := &seconds[i]
				if err := put(s.Phase, r.groupOf(s.Phase, s.Thread), func(v []value) []value { return secondColumns.append(v, s) }); err != nil {
					return err
				}
			}
			return err
		}
		return eachSample(ctx, from, r, func(s *executed) error {
			return put(s.phase.Name, s.group, func(v []value) []value { return sampleColumns.append(v, s) })
		})
	})
}

// eachRun calls take for each run, with its machine and summaries.
func eachRun(ctx context.Context, from source, ids []int64, m *meter, take func(*run) error) error {
	machines := map[int64]record.Environment{}
	environments, err := from.Environments(ctx)
	if err != nil {
		return err
	}
	for _, e := range environments {
		machines[e.ID] = e
	}
	remote, err := from.RemoteHosts(ctx)
	if err != nil {
		return err
	}
	for some := range slices.Chunk(ids, batch) {
		runs, err := from.Runs(ctx, some...)
		if err != nil {
			return err
		}
		groups, err := from.Groups(ctx, some...)
		if err != nil {
			return err
		}
		by, err := summariesOf(ctx, from, some, groups)
		if err != nil {
			return err
		}
		offered, err := from.Offered(ctx, some...)
		if err != nil {
			return err
		}
		faults, err := faultsOf(ctx, from, some)
		if err != nil {
			return err
		}
		for i := range runs {
			if err := ctx.Err(); err != nil {
				return err
			}
			r := &run{Run: &runs[i], machine: machines[runs[i].Environment], summaries: by[runs[i].ID], groups: groups[runs[i].ID]}
			r.machine = measuredMachine(r.machine, remote[r.ID])
			r.connections = connectionsOf(r.Run)
			r.variant = textOf(from.variants[r.ID])
			r.offered = offered[r.ID]
			r.faults = faults[r.ID]
			if err := take(r); err != nil {
				return err
			}
			m.run()
		}
	}
	return nil
}

func faultsOf(ctx context.Context, from source, ids []int64) (map[int64][]record.Fault, error) {
	all, err := from.Faults(ctx, ids...)
	byRun := map[int64][]record.Fault{}
	for _, f := range all {
		byRun[f.RunID] = append(byRun[f.RunID], f)
	}
	return byRun, err
}

// measuredMachine returns the machine that stands for a run. With remote hosts, that is the machine of
// the first node, or of the first load generator if the cluster is external.
func measuredMachine(controller record.Environment, hosts []record.Host) record.Environment {
	if len(hosts) == 0 {
		return controller
	}
	node := slices.IndexFunc(hosts, func(h record.Host) bool { return !record.IsClient(h.Process) })
	machine := hosts[max(node, 0)].Environment
	machine.Filesystem = controller.Filesystem // it lists those of all nodes
	return machine
}

// summariesOf returns the summaries, keyed by run. For a run with client groups it returns
// only the per-group summaries, so that no operation is counted twice.
func summariesOf(ctx context.Context, from source, ids []int64, groups map[int64]map[string][]record.Group) (map[int64][]record.Summary, error) {
	pooled, err := from.Summaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	split, err := from.GroupSummaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	by := map[int64][]record.Summary{}
	for _, s := range append(slices.DeleteFunc(pooled, func(s record.Summary) bool { return groups[s.RunID] != nil }), split...) {
		by[s.RunID] = append(by[s.RunID], s)
	}
	return by, nil
}

// eachSample calls take for each sample of a run, ordered by phase, thread and position.
func eachSample(ctx context.Context, from source, r *run, take func(*executed) error) error {
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	return from.Samples(ctx, r.ID, func(h sample.Header, samples []sample.Sample) error {
		if h.Phase < 0 || h.Phase >= len(phases) {
			return fmt.Errorf("run %d has samples of an unknown phase: run `benchctl archive verify` for details", r.ID)
		}
		e := executed{phase: &phases[h.Phase], group: r.groupOf(phases[h.Phase].Name, h.Thread), thread: h.Thread}
		for i := range samples {
			e.seq, e.sample = h.First+int64(i), &samples[i]
			if err := take(&e); err != nil {
				return err
			}
		}
		return ctx.Err()
	})
}
