package archive

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// packed is a chunk that is waiting to be decoded.
type packed struct {
	id     int64
	header sample.Header
	data   []byte
}

// Scan decodes a run's chunks in parallel and passes each chunk to one of the callbacks in
// `takers`, in no particular order. Each callback is called from its own goroutine. The
// slice is valid until the callback returns. At most two chunks per callback are buffered.
func (a *Archive) Scan(ctx context.Context, id int64, takers []func(sample.Header, []sample.Sample)) error {
	doing := fmt.Sprintf("read the samples of run %d", id)
	said, err := a.counts(ctx, doing, []int64{id})
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	filled, free := make(chan packed, 2*len(takers)), make(chan []byte, 2*len(takers))
	for range cap(free) {
		free <- nil
	}
	var count int64
	group.Go(func() error {
		defer close(filled)
		return a.chunks(ctx, id, func(chunk int64, h sample.Header, data []byte) error {
			count += int64(h.Count)
			select {
			case room := <-free:
				filled <- packed{chunk, h, append(room[:0], data...)} // never blocks: the channel has a slot for every buffer
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	})
	for _, take := range takers {
		group.Go(func() error {
			decoder := sample.NewDecoder()
			var samples []sample.Sample
			for p := range filled {
				var err error
				if samples, err = decoder.Decode(samples[:0], p.data); err == nil && len(samples) != p.header.Count {
					err = fmt.Errorf("contains %d samples, want %d", len(samples), p.header.Count)
				}
				if err != nil {
					return archiveErrorf(ErrDamaged, "run %d, thread %d, chunk %d: %v", id, p.header.Thread, p.id, err)
				}
				free <- p.data
				take(p.header, samples)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if said[id].all > 0 && said[id].all != count {
		return a.incomplete(context.WithoutCancel(ctx), doing, id, said[id].all, count)
	}
	return nil
}

// Quantiles calls `take` for each summary of a measured phase that has latencies, and
// passes the latencies at the given percentiles. The percentiles must be in ascending
// order. With no ids, Quantiles covers all runs. Values are in nanoseconds, have three
// significant digits and are capped at one hour.
func (a *Archive) Quantiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error {
	return a.Histograms(ctx, a.atPercentiles(ctx, percentiles, take), ids...)
}

// GroupQuantiles is like [Archive.Quantiles], for the summaries of [Archive.GroupSummaries].
func (a *Archive) GroupQuantiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error {
	return a.GroupHistograms(ctx, a.atPercentiles(ctx, percentiles, take), ids...)
}

// atPercentiles returns a callback that reads percentiles from a summary's histogram.
func (a *Archive) atPercentiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error) func(record.Summary) error {
	return func(s record.Summary) error {
		if s.Warmup || s.Ops == 0 {
			return nil
		}
		h, err := Histogram(s)
		if err != nil && len(s.HDR) == 0 {
			var isImported bool // imported runs have no histograms
			asked := a.reader.QueryRowContext(ctx, "select exists (select 1 from runs where id = ? and origin is not null)", s.RunID).Scan(&isImported)
			if asked != nil || isImported {
				return explain(a.path, "read histograms", asked)
			}
		}
		if err != nil {
			return err
		}
		values := h.ValueAtPercentilesSlice(percentiles)
		for i := range values {
			values[i] = min(values[i], s.MaxNS)
		}
		return take(s, values)
	}
}
