package exchange

import (
	"context"
	"io"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Progress receives the number of runs finished, the total number of runs and the number
// of rows written.
type Progress func(done, of int, rows int64)

// meter tracks the progress of an export.
type meter struct {
	progress Progress // may be nil
	done     int
	of       int // total number of runs
	passes   int // times that each run is read
	rows     int64
}

func newMeter(progress Progress, runs, passes int) *meter {
	return &meter{progress: progress, of: runs, passes: passes}
}

// run counts a finished run.
func (m *meter) run() {
	m.done++
	m.report()
}

func (m *meter) row() {
	const rowsPerReport = 1 << 16
	m.rows++
	if m.rows%rowsPerReport == 0 {
		m.report()
	}
}

func (m *meter) report() {
	if m.progress != nil {
		m.progress(m.done/m.passes, m.of, m.rows)
	}
}

// Include chooses the data that an export omits by default.
type Include struct {
	Warmups bool // summaries as CSV or JSON Lines omit them, because users tend to average all rows
	Invalid bool // the formats that cannot mark invalid results omit them
}

// Written is the result of Write.
type Written struct {
	Rows    int64 // or lines or intervals
	Omitted int   // invalid results
	Pruned  int   // runs skipped because the export needs their samples
}

// Write exports the runs with the given ids. For benchfmt and perfdash, which need a
// comparison, use WriteBenchfmt and WritePerfdash.
func Write(ctx context.Context, from *archive.Archive, ids []int64, of Of, format Format, include Include, to io.Writer, progress Progress) (Written, error) {
	if err := format.Check(of); err != nil {
		return Written{}, err
	}
	ids, err := omitReplaced(ctx, from, ids)
	if err != nil {
		return Written{}, err
	}
	if !format.readsSamples(of) {
		return writeRuns(ctx, from, ids, of, format, include, to, progress)
	}
	unpruned, err := omitPruned(ctx, from, ids)
	if err != nil {
		return Written{}, err
	}
	var written Written
	if len(unpruned) > 0 {
		written, err = writeRuns(ctx, from, unpruned, of, format, include, to, progress)
	}
	written.Pruned = len(ids) - len(unpruned)
	return written, err
}

func writeRuns(
	ctx context.Context, from *archive.Archive, ids []int64, of Of, format Format, include Include, to io.Writer, progress Progress,
) (Written, error) {
	runs, err := newSource(ctx, from, ids)
	if err != nil {
		return Written{}, err
	}
	if format == OpenMetrics {
		m := newMeter(progress, len(ids), familiesOf(of))
		err := writeOpenMetrics(ctx, runs, ids, of, to, m)
		return Written{Rows: m.rows}, err
	}
	m := newMeter(progress, len(ids), 1)
	if format == HDRLog {
		l := newHDRLog(to, include, m)
		err := l.write(ctx, runs, ids, of)
		return Written{Rows: m.rows, Omitted: len(l.omitted)}, err
	}
	rows, err := newWriter(format, to, columnsOf(of))
	if err != nil {
		return Written{}, err
	}
	err = writeRows(ctx, runs, ids, of, include.Warmups || !format.LeavesWarmups(of), rows, m)
	if err == nil {
		err = rows.close()
	}
	return Written{Rows: m.rows}, err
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
	return nil, usererr.Errorf(ErrFormat, "format %s is not tabular", format)
}

// writeRows writes the requested rows of each run. It skips warm-up summaries unless
// warmups is set.
func writeRows(ctx context.Context, from source, ids []int64, of Of, warmups bool, to writer, m *meter) error {
	if of.fromServers() {
		return writeServerRows(ctx, from, ids, of, to, m)
	}
	var values []value
	return eachRun(ctx, from, ids, m, func(r *run) error {
		runValues := r.values(of)
		put := func(in result, more func([]value) []value) error {
			m.row()
			values = append(values[:0], runValues...)
			values = append(more(values), groupValue(in.group))
			values = r.appendLastColumns(values, in)
			return to.row(values)
		}
		switch of {
		case Summaries:
			for i := range r.summaries {
				s := summaryOf(r.Run, &r.summaries[i])
				if s.Warmup && !warmups {
					continue
				}
				if err := put(resultOf(&r.summaries[i]), func(v []value) []value { return summaryColumns.append(v, s) }); err != nil {
					return err
				}
			}
			return nil
		case Seconds:
			seconds, err := from.ThreadSeconds(ctx, r.ID)
			for i := range seconds {
				s := &seconds[i]
				if err := put(result{s.Phase, r.groupOf(s.Phase, s.Thread), s.Op}, func(v []value) []value { return secondColumns.append(v, s) }); err != nil {
					return err
				}
			}
			return err
		}
		return eachSample(ctx, from, r, func(e *executed) error {
			return put(result{e.phase.Name, e.group, e.sample.Op.String()}, func(v []value) []value { return sampleColumns.append(v, e) })
		})
	})
}
