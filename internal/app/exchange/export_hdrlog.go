package exchange

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/wallclock"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

// hdrLog writes an HdrHistogram interval log. Each line has a start time, a duration, a
// histogram in nanoseconds and a tag that names the run, phase and operation.
//
// Readers stop at the first interval after the requested range, so intervals must be in order
// of time. Runs can overlap, as paired runs do, so lines wait until no other run can precede them.
type hdrLog struct {
	out     *bufio.Writer
	log     *hdrhistogram.HistogramLogWriter // writes to out
	done    *meter
	pending []hdrLine
	include Include
	omitted map[string]bool // the tags of invalid results
}

// hdrLine is an encoded interval.
type hdrLine struct {
	start int64 // in Unix milliseconds
	text  []byte
}

func newHDRLog(to io.Writer, include Include, m *meter) *hdrLog {
	out := bufio.NewWriterSize(to, 1<<16)
	return &hdrLog{out: out, log: hdrhistogram.NewHistogramLogWriter(out), done: m, include: include, omitted: map[string]bool{}}
}

func (l *hdrLog) write(ctx context.Context, from source, ids []int64, of Of) error {
	waiting, starts, err := inOrderOfStart(ctx, from, ids)
	if err != nil || len(waiting) == 0 {
		return err
	}
	l.done.of = len(waiting)
	if err := l.head(starts[waiting[0]]); err != nil {
		return err
	}
	intervals := l.summaries
	if of == Seconds {
		intervals = l.seconds
	}
	err = eachRun(ctx, from, waiting, l.done, func(r *run) error {
		comment := fmt.Sprintf("run %d: %s, %d nodes, %d threads, %s@%d, %s", r.ID, r.Store, r.Nodes, r.Threads, r.Workload, r.WorkloadVersion, r.State)
		if r.variant.text != "" {
			comment += ", " + r.variant.text
		}
		if err := l.log.OutputComment(strings.Join(strings.Fields(format.Plain(comment)), " ")); err != nil {
			return err
		}
		if err := intervals(ctx, from, r); err != nil {
			return err
		}
		delete(starts, r.ID)
		for len(waiting) > 0 && starts[waiting[0]].IsZero() { // drop the runs that are done
			waiting = waiting[1:]
		}
		if len(waiting) > 0 {
			l.flush(starts[waiting[0]].UnixMilli())
		}
		return nil
	})
	if err != nil {
		return err
	}
	l.flush(math.MaxInt64)
	return l.out.Flush()
}

// inOrderOfStart returns the runs whose load began, the earliest first, and their start
// times. After a merge, the run with the lowest id need not be the earliest.
func inOrderOfStart(ctx context.Context, from source, ids []int64) (begun []int64, starts map[int64]time.Time, err error) {
	starts = map[int64]time.Time{}
	for some := range slices.Chunk(ids, batch) {
		runs, err := from.Runs(ctx, some...)
		if err != nil {
			return nil, nil, err
		}
		for i := range runs {
			if r := &runs[i]; !r.Zero.IsZero() {
				begun = append(begun, r.ID)
				starts[r.ID] = r.Zero
			}
		}
	}
	slices.SortStableFunc(begun, func(a, b int64) int { return starts[a].Compare(starts[b]) })
	return begun, starts, nil
}

// add queues the interval that `write` encodes. It omits an invalid result, because readers skip comments and merge tags.
func (l *hdrLog) add(r *run, of result, start time.Time, write func(*hdrhistogram.HistogramLogWriter) error) error {
	if !l.include.Invalid && r.isInvalid(of) {
		l.omitted[tag(r.ID, of)] = true
		return nil
	}
	var line bytes.Buffer
	if err := write(hdrhistogram.NewHistogramLogWriter(&line)); err != nil {
		return err
	}
	l.done.row()
	l.pending = append(l.pending, hdrLine{start.UnixMilli(), line.Bytes()})
	return nil
}

// flush writes the queued intervals that start no later than a time in Unix milliseconds.
func (l *hdrLog) flush(until int64) {
	slices.SortStableFunc(l.pending, func(a, b hdrLine) int { return cmp.Compare(a.start, b.start) })
	for len(l.pending) > 0 && l.pending[0].start <= until {
		l.out.Write(l.pending[0].text)
		l.pending = l.pending[1:]
	}
}

func (l *hdrLog) head(start time.Time) error {
	if err := l.log.OutputLogFormatVersion(); err != nil {
		return err
	}
	// OutputStartTime drops the milliseconds, which would shift a reader's range by up to a second.
	if err := l.log.OutputComment(fmt.Sprintf("[StartTime: %s (seconds since epoch), %s]", seconds(start), start.UTC().Format(time.RFC3339))); err != nil {
		return err
	}
	return l.log.OutputLegend()
}

// logClock returns the wall clock of a run, or its own clock if its turns were not recorded.
func logClock(ctx context.Context, from source, r *run) (*wallclock.Clock, error) {
	clock, err := wallclock.ReadClock(ctx, from, r.Run)
	return cmp.Or(clock, wallclock.OwnClock(r.Run)), err
}

// summaries writes the latencies of each operation in a phase as one interval.
func (l *hdrLog) summaries(ctx context.Context, from source, r *run) error {
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	clock, err := logClock(ctx, from, r)
	if err != nil {
		return err
	}
	histograms := from.Histograms
	if r.groups != nil {
		histograms = from.GroupHistograms
	}
	return histograms(ctx, func(s record.Summary) error {
		i := slices.IndexFunc(phases, func(p record.Phase) bool { return p.Name == s.Phase })
		if s.Ops == 0 || i < 0 {
			return nil
		}
		h, err := archive.Histogram(s)
		if err != nil {
			return err
		}
		started := phases[i].Started
		begin, end := clock.Period(started, started+time.Duration(s.Seconds*float64(time.Second)))
		h.SetTag(tag(r.ID, resultOf(&s)))
		h.SetStartTimeMs(begin.UnixMilli())
		h.SetEndTimeMs(end.UnixMilli())
		return l.add(r, resultOf(&s), begin, func(w *hdrhistogram.HistogramLogWriter) error { return w.OutputIntervalHistogram(h) })
	}, r.ID)
}

// interval identifies one second of one operation in a phase.
type interval struct {
	second int64
	phase  *record.Phase
	group  string
	op     sample.Op
}

// seconds writes one histogram per second, merged across threads, with operations counted
// at their end time. Samples arrive ordered by thread, so all histograms of a run are
// buffered first.
func (l *hdrLog) seconds(ctx context.Context, from source, r *run) error {
	clock, err := logClock(ctx, from, r)
	if err != nil {
		return err
	}
	intervals := map[interval]*hdrhistogram.PackedHistogram{}
	err = eachSample(ctx, from, r, func(e *executed) error {
		s := e.sample
		if s.Status != sample.OK {
			return nil
		}
		at := interval{s.End() / int64(time.Second), e.phase, e.group, s.Op}
		if intervals[at] == nil {
			intervals[at] = hdrhistogram.NewPacked(1, int64(time.Hour), 3)
		}
		return intervals[at].RecordValue(min(s.End()-s.Intended, int64(time.Hour)))
	})
	if err != nil {
		return err
	}
	inOrder := slices.SortedFunc(maps.Keys(intervals), func(a, b interval) int {
		return cmp.Or(cmp.Compare(a.second, b.second), cmp.Compare(a.phase.Index, b.phase.Index), cmp.Compare(a.group, b.group), cmp.Compare(a.op, b.op))
	})
	for _, at := range inOrder {
		h := intervals[at]
		begin, end := clock.Second(at.second, *at.phase)
		of := result{at.phase.Name, at.group, at.op.String()}
		h.SetTag(tag(r.ID, of))
		h.SetStartTimeMs(begin.UnixMilli())
		h.SetEndTimeMs(end.UnixMilli())
		if err := l.add(r, of, begin, func(w *hdrhistogram.HistogramLogWriter) error { return w.OutputIntervalPackedHistogram(h) }); err != nil {
			return err
		}
	}
	return nil
}

// tag names an interval.
func tag(run int64, of result) string {
	name := fmt.Sprintf("%d/%s", run, escape.HDRTag(of.phase))
	if of.group != "" {
		name += "/" + escape.HDRTag(of.group)
	}
	if of.op != of.phase || of.group != "" {
		name += "/" + escape.HDRTag(of.op)
	}
	return name
}
