package exchange

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/escape"
)

// hdrLog writes an HdrHistogram interval log. Each line has a start time, a duration, a
// histogram in nanoseconds and a tag that names the run, phase and operation.
type hdrLog struct {
	log  *hdrhistogram.HistogramLogWriter
	done *meter
}

func writeHDRLog(ctx context.Context, from *archive.Archive, ids []int64, of Of, to io.Writer, m *meter) error {
	out := bufio.NewWriterSize(to, 1<<16)
	l := &hdrLog{hdrhistogram.NewHistogramLogWriter(out), m}
	start, err := earliestStart(ctx, from, ids)
	if err != nil || start.IsZero() {
		return err
	}
	if err := l.head(start); err != nil {
		return err
	}
	err = eachRun(ctx, from, ids, m, func(r *run) error {
		if r.Zero.IsZero() {
			return nil // the load never began, or the run was imported
		}
		comment := fmt.Sprintf("run %d: %s, %d nodes, %d threads, %s@%d, %s", r.ID, r.Store, r.Nodes, r.Threads, r.Workload, r.WorkloadVersion, r.State)
		if err := l.log.OutputComment(strings.Join(strings.Fields(format.Plain(comment)), " ")); err != nil {
			return err
		}
		if of == Seconds {
			return l.seconds(ctx, from, r)
		}
		return l.summaries(ctx, from, r)
	})
	if err != nil {
		return err
	}
	return out.Flush()
}

// earliestStart returns the earliest time at which the load of any of the runs began, or
// the zero time if no load began. Log readers skip intervals before a log's start time,
// and after a merge the run with the lowest id need not be the earliest.
func earliestStart(ctx context.Context, from *archive.Archive, ids []int64) (time.Time, error) {
	var start time.Time
	for some := range slices.Chunk(ids, batch) {
		runs, err := from.Runs(ctx, some...)
		if err != nil {
			return start, err
		}
		for i := range runs {
			if zero := runs[i].Zero; !zero.IsZero() && (start.IsZero() || zero.Before(start)) {
				start = zero
			}
		}
	}
	return start, nil
}

func (l *hdrLog) head(start time.Time) error {
	if err := l.log.OutputLogFormatVersion(); err != nil {
		return err
	}
	if err := l.log.OutputStartTime(start.UnixMilli()); err != nil {
		return err
	}
	return l.log.OutputLegend()
}

// summaries writes the latencies of each operation in a phase as one interval.
func (l *hdrLog) summaries(ctx context.Context, from *archive.Archive, r *run) error {
	phases, err := from.Phases(ctx, r.ID)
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
		begin := r.Zero.Add(phases[i].Started)
		h.SetTag(tag(r.ID, s.Phase, s.Group, s.Op))
		h.SetStartTimeMs(begin.UnixMilli())
		h.SetEndTimeMs(begin.Add(time.Duration(s.Seconds * float64(time.Second))).UnixMilli())
		l.done.row()
		return l.log.OutputIntervalHistogram(h)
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
func (l *hdrLog) seconds(ctx context.Context, from *archive.Archive, r *run) error {
	intervals := map[interval]*hdrhistogram.PackedHistogram{}
	err := eachSample(ctx, from, r, func(e *executed) error {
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
		h, begin := intervals[at], r.Zero.Add(time.Duration(at.second)*time.Second)
		h.SetTag(tag(r.ID, at.phase.Name, at.group, at.op.String()))
		h.SetStartTimeMs(begin.UnixMilli())
		h.SetEndTimeMs(begin.Add(time.Second).UnixMilli())
		l.done.row()
		if err := l.log.OutputIntervalPackedHistogram(h); err != nil {
			return err
		}
	}
	return nil
}

// tag names an interval.
func tag(run int64, phase, group, op string) string {
	name := fmt.Sprintf("%d/%s", run, escape.HDRTag(phase))
	if group != "" {
		name += "/" + escape.HDRTag(group)
	}
	if op != phase || group != "" {
		name += "/" + escape.HDRTag(op)
	}
	return name
}
