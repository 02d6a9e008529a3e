package reader

import (
	"context"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/model/record"
)

// grid aggregates a run's samples by phase, client group, operation and column, without retaining the
// samples. A column is a bin of end times, or a thread number if the width is 0.
type grid struct {
	begin, width time.Duration
	columns      int
	phases       []record.Phase
	grouped      bool // keep the phases' client groups apart
	watchStart   comparison.WatchStart
	wanted       func(record.Phase, comparison.Part) bool
}

// maxTakers is the number of goroutines that one archive reader can keep busy.
const maxTakers = 8

// scan aggregates a run's samples in parallel.
func (g *grid) scan(ctx context.Context, from sizing.Detailed, run int64) ([]comparison.CoursePart, error) {
	counts := make([]*counter, min(runtime.GOMAXPROCS(0), maxTakers))
	takers := make([]func(sample.Header, []sample.Sample), len(counts))
	for i := range counts {
		counts[i] = g.counter()
		takers[i] = counts[i].take
	}
	if err := from.Scan(ctx, run, takers); err != nil {
		return nil, err
	}
	for _, c := range counts[1:] {
		counts[0].add(c)
	}
	return counts[0].parts(), nil
}

// operations is the number of possible sample.Op values.
const operations = math.MaxUint8 + 1

// counter holds the tallies of one goroutine.
type counter struct {
	begin, width int64
	columns      int
	fromAck      bool // watch delays count from the acknowledgement
	slots        []slot
	wanted       [][operations]bool // by slot and operation
	counts       [][operations][]comparison.Tally
}

// slot is one client group in a phase, or the whole phase if the group has no name.
type slot struct {
	index int // of the phase
	phase *record.Phase
	group record.Group
}

func (s slot) part(op sample.Op) comparison.Part {
	return comparison.Part{Phase: s.phase.Name, Group: s.group.Name, Op: op.String()}
}

// slotOf returns the index of a chunk's slot, or -1.
func (c *counter) slotOf(h sample.Header) int {
	for i := range c.slots {
		if s := &c.slots[i]; s.index == h.Phase && (s.group.Name == "" || s.group.Has(h.Thread)) {
			return i
		}
	}
	return -1
}

func (g *grid) counter() *counter {
	c := &counter{begin: int64(g.begin), width: int64(g.width), columns: g.columns, fromAck: g.watchStart == comparison.FromAcknowledgement}
	for i := range g.phases {
		groups := g.phases[i].Groups
		if !g.grouped {
			groups = []record.Group{{}}
		}
		for _, group := range groups {
			c.slots = append(c.slots, slot{i, &g.phases[i], group})
		}
	}
	c.wanted, c.counts = make([][operations]bool, len(c.slots)), make([][operations][]comparison.Tally, len(c.slots))
	for i, s := range c.slots {
		for op := range operations {
			o := sample.Op(op)
			c.wanted[i][op] = o.Known() && g.wanted(*s.phase, s.part(o))
		}
	}
	return c
}

// take adds a chunk's samples to the tallies. A thread's samples are ordered by end time,
// so the column is recomputed only when a sample ends after the current column.
func (c *counter) take(h sample.Header, samples []sample.Sample) {
	at := c.slotOf(h)
	if at < 0 || c.width == 0 && h.Thread >= c.columns {
		return
	}
	wanted, counts := &c.wanted[at], &c.counts[at]
	column, until := h.Thread, int64(math.MaxInt64)
	if c.width > 0 {
		until = math.MinInt64
	}
	for i := range samples {
		s := &samples[i]
		end := s.End()
		if end >= until {
			column, until = c.column(end)
		}
		tallies := counts[s.Op]
		if tallies == nil {
			if !wanted[s.Op] {
				continue
			}
			tallies = make([]comparison.Tally, c.columns)
			counts[s.Op] = tallies
		}
		if s.Status != sample.OK {
			tallies[column].Errors++
			continue
		}
		latency := end - s.Intended
		if c.fromAck && s.Op == sample.OpWatch {
			latency = s.Latency
		}
		tallies[column].Latency.Add(latency)
	}
}

// column returns the column that contains a time, and the column's end. Times out of range go to
// the first or last column.
func (c *counter) column(at int64) (column int, until int64) {
	column = int(min(max((at-c.begin)/c.width, 0), int64(c.columns-1)))
	if column == c.columns-1 {
		return column, math.MaxInt64
	}
	return column, c.begin + int64(column+1)*c.width
}

// add merges another counter into c.
func (c *counter) add(other *counter) {
	for i := range c.counts {
		for op, tallies := range other.counts[i] {
			c.counts[i][op] = mergeTallies(c.counts[i][op], tallies)
		}
	}
}

// mergeTallies merges `more` into `tallies`. The slices must have equal lengths unless one is
// nil.
func mergeTallies(tallies, more []comparison.Tally) []comparison.Tally {
	if tallies == nil {
		return more
	}
	for i := range more {
		tallies[i].Latency.Merge(&more[i].Latency)
		tallies[i].Errors += more[i].Errors
	}
	return tallies
}

// parts returns the tallies, ordered by phase, client group and operation.
func (c *counter) parts() []comparison.CoursePart {
	var parts []comparison.CoursePart
	for i, s := range c.slots {
		for op, tallies := range c.counts[i] {
			if tallies != nil {
				p := s.part(sample.Op(op))
				p.Name = p.Label()
				parts = append(parts, comparison.CoursePart{Part: p, Warmup: s.phase.Warmup, Columns: tallies})
			}
		}
	}
	return parts
}

// merged merges `more` into `parts`. Both must have the same number of columns.
func merged(parts, more []comparison.CoursePart) []comparison.CoursePart {
	for _, p := range more {
		i := slices.IndexFunc(parts, func(other comparison.CoursePart) bool { return other.Part == p.Part })
		if i < 0 {
			parts = append(parts, p)
			continue
		}
		parts[i].Columns = mergeTallies(parts[i].Columns, p.Columns)
	}
	return parts
}
