// Package exchange writes what an archive has in the formats of other programs, and
// reads the figures of other tools.
//
// What is written is streamed: no more is kept at once than the summaries of some runs,
// the seconds of one or a chunk of samples. docs/format/export.md lists the columns.
package exchange

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/spelling"
)

// Of is what is written of runs.
type Of string

// What there is of them.
const (
	Summaries Of = "summaries"
	Seconds   Of = "seconds"
	Samples   Of = "samples"
)

// Format is that of another program.
type Format string

// The formats.
const (
	Benchfmt    Format = "benchfmt"
	CSV         Format = "csv"
	JSONLines   Format = "jsonl"
	Parquet     Format = "parquet"
	OpenMetrics Format = "openmetrics"
	HDRLog      Format = "hdrlog"
)

// Formats are all of them, with what each can have.
var Formats = []struct {
	Name Format
	Of   []Of
}{
	{Benchfmt, []Of{Summaries}},
	{CSV, []Of{Summaries, Seconds, Samples}},
	{JSONLines, []Of{Summaries, Seconds, Samples}},
	{Parquet, []Of{Summaries, Seconds, Samples}},
	{OpenMetrics, []Of{Summaries, Seconds}},
	{HDRLog, []Of{Summaries, Seconds}},
}

// Binary reports whether the format is none that a terminal shows.
func (f Format) Binary() bool { return f == Parquet }

// LeavesWarmups reports whether phases that warm up are left out unless they are asked for.
func (f Format) LeavesWarmups(of Of) bool {
	return of == Summaries && (f == CSV || f == JSONLines)
}

// ErrFormat is the kind of error of a format that there is not, or that cannot have
// what is asked of it.
var ErrFormat = errors.New("format")

// Check refuses what makes no sense.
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
		if !slices.Contains([]Of{Summaries, Seconds, Samples}, of) {
			return errkind.Errorf(ErrFormat, "there are no %q of runs: choose among summaries, seconds and samples", of)
		}
		var has []string
		for _, can := range known.Of {
			has = append(has, string(can))
		}
		return errkind.Errorf(ErrFormat, "%s has no %s: it can have %s; csv, jsonl and parquet have all", f, of, strings.Join(has, " and "))
	}
	return errkind.Errorf(ErrFormat, "format %q is none of %s%s", f, strings.Join(names, ", "), spelling.Meant(string(f), names))
}

// Progress is told how many of the runs are done, and how many rows are written.
type Progress func(done, of int, rows int64)

// meter counts what is done.
type meter struct {
	tell   Progress // nil: nobody wants to know
	done   int
	of     int // runs
	passes int // how often each is read
	rows   int64
}

func newMeter(tell Progress, runs, passes int) *meter {
	return &meter{tell: tell, of: runs, passes: passes}
}

// run counts a run that is done, and row a row.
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

// Write writes what is wanted of the runs with these ids in a format, and returns how
// many rows, lines or intervals that are. Summaries as text, of which people take averages,
// have phases that warm up only if warmups says so. Benchfmt is made of a comparison
// instead: see WriteBenchfmt.
func Write(ctx context.Context, from *archive.Archive, ids []int64, of Of, format Format, warmups bool, to io.Writer, progress Progress) (int64, error) {
	if err := format.Check(of); err != nil {
		return 0, err
	}
	if format == OpenMetrics {
		m := newMeter(progress, len(ids), familiesOf(of))
		err := writeOpenMetrics(ctx, from, ids, of, to, m)
		return m.rows, err
	}
	m := newMeter(progress, len(ids), 1)
	if format == HDRLog {
		err := writeHDRLog(ctx, from, ids, of, to, m)
		return m.rows, err
	}
	rows, err := newWriter(format, to, columnsOf(of))
	if err != nil {
		return 0, err
	}
	if err := writeRows(ctx, from, ids, of, warmups || !format.LeavesWarmups(of), rows, m); err != nil {
		return m.rows, err
	}
	return m.rows, rows.close()
}

// writer writes rows of the columns that it was made for.
type writer interface {
	row(values []value) error // which are valid until it returns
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
	return nil, errkind.Errorf(ErrFormat, "%s has no rows", format)
}

// batch is how many runs are read at once.
const batch = 256

// writeRows writes what is wanted of runs, by run. Without warmups summaries are of
// measured phases alone.
func writeRows(ctx context.Context, from *archive.Archive, ids []int64, of Of, warmups bool, to writer, m *meter) error {
	var values []value
	return eachRun(ctx, from, ids, m, func(r *run) error {
		beside := r.values(nil, of)
		put := func(more func([]value) []value) error {
			m.row()
			values = more(append(values[:0], beside...))
			return to.row(values)
		}
		switch of {
		case Summaries:
			for i := range r.summaries {
				s := summary{&r.summaries[i], r.Origin != nil}
				if s.Warmup && !warmups {
					continue
				}
				if err := put(func(v []value) []value { return summaryColumns.append(v, &s) }); err != nil {
					return err
				}
			}
			return nil
		case Seconds:
			seconds, err := from.ThreadSeconds(ctx, r.ID)
			for i := range seconds {
				if err := put(func(v []value) []value { return secondColumns.append(v, &seconds[i]) }); err != nil {
					return err
				}
			}
			return err
		}
		return eachSample(ctx, from, r, func(s *executed) error {
			return put(func(v []value) []value { return sampleColumns.append(v, s) })
		})
	})
}

// eachRun hands runs to take, with their machines and summaries.
func eachRun(ctx context.Context, from *archive.Archive, ids []int64, m *meter, take func(*run) error) error {
	machines := map[int64]record.Environment{}
	environments, err := from.Environments(ctx)
	if err != nil {
		return err
	}
	for _, e := range environments {
		machines[e.ID] = e
	}
	for some := range slices.Chunk(ids, batch) {
		runs, err := from.Runs(ctx, some...)
		if err != nil {
			return err
		}
		summaries, err := from.Summaries(ctx, some...)
		if err != nil {
			return err
		}
		by := map[int64][]record.Summary{}
		for _, s := range summaries {
			by[s.RunID] = append(by[s.RunID], s)
		}
		for i := range runs {
			if err := ctx.Err(); err != nil {
				return err
			}
			r := &run{Run: &runs[i], machine: machines[runs[i].Environment], summaries: by[runs[i].ID]}
			if err := take(r); err != nil {
				return err
			}
			m.run()
		}
	}
	return nil
}

// eachSample hands the samples of a run to take, by phase, thread and position.
func eachSample(ctx context.Context, from *archive.Archive, r *run, take func(*executed) error) error {
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	return from.Samples(ctx, r.ID, func(h sample.Header, samples []sample.Sample) error {
		if h.Phase < 0 || h.Phase >= len(phases) {
			return fmt.Errorf("run %d has samples of a phase that it has not: `benchctl archive verify` says what is affected", r.ID)
		}
		e := executed{phase: &phases[h.Phase], thread: h.Thread}
		for i := range samples {
			e.seq, e.sample = h.First+int64(i), &samples[i]
			if err := take(&e); err != nil {
				return err
			}
		}
		return ctx.Err()
	})
}
