package scrape

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/limits"
)

const (
	interval = time.Second
	timeout  = 2 * time.Second // for one scrape

	// maxAttempts is the maximum number of scrapes of a node that has never answered.
	maxAttempts = 3

	// settleTimeout is how long to wait for background work to end after a phase.
	settleTimeout = 2 * time.Second
	settleEvery   = 100 * time.Millisecond
)

// target is the state of one node's metrics.
type target struct {
	*Collector
	Source
	// offset places the node's scrapes within each second of a phase. Nodes that answer together
	// would delay a majority, and so every write.
	offset    time.Duration
	restarted atomic.Bool // since the last scrape

	mu       sync.Mutex    // held during a scrape; guards the fields below
	due      time.Duration // of the next periodic scrape, on the run's clock
	totals   page          // the latest state of each series; nil until the node has answered
	failures int
	failure  error // the latest

	curated     bool                // the node has published a curated metric
	curatedOnly bool                // the node has too many series to keep all of them
	gaps        []error             // why some metrics are missing although the node has answered
	complete    map[string]Readings // by phase: see Collector.Complete

	second   page          // changes that are not yet archived as per-second rows
	from, to time.Duration // the interval that `second` covers
	phase    *phase        // nil outside measured phases, and if noPhase is set
	noPhase  error         // why the current phase has no metrics

	loadedScrapes int // see Collector.UnderLoad
	loadedTime    time.Duration

	stale  bool // another run has used the node since `totals` was read
	handed page // the state at the end of this run's latest turn, if it was read
}

// phase accumulates a node's metrics during a measured phase.
type phase struct {
	changes page
	resets  int
	scrapes int                  // `changes` includes the cost of answering this many
	gauges  map[string][]float64 // periodic samples of the curated gauges
}

// read fetches and parses the node's metrics. The first page is always parsed in full,
// because the filter would hide that a response is not a page of metrics.
func (t *target) read(ctx context.Context, all bool) (page, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	text, err := t.Fetcher.Fetch(ctx, limits.MetricsSize.Max)
	if err != nil {
		return nil, err
	}
	now, err := t.catalog.parse(t.Format, text, (all || t.totals == nil) && !t.curatedOnly)
	if errors.Is(err, errTooManySeries) && !t.curatedOnly {
		tooMany := err
		if now, err = t.catalog.parse(t.Format, text, false); err == nil {
			t.curatedOnly = true
			t.gaps = append(t.gaps, fmt.Errorf("only the curated metrics are archived: %w", tooMany))
		}
	}
	return now, err
}

// scrape reads the node's metrics and accumulates their changes. It returns false if the
// node gave none.
func (t *target) scrape(ctx context.Context, all bool) bool {
	if t.totals == nil && t.failures >= maxAttempts {
		return false
	}
	now, err := t.read(ctx, all)
	if err != nil {
		if ctx.Err() == nil || t.failure == nil { // the end of the run must not replace the real reason
			t.failures, t.failure = t.failures+1, err
		}
		return false
	}
	t.curated = t.curated || len(t.catalog.curate(now)) > 0
	if t.totals == nil || t.stale {
		t.countFrom(now)
		return true
	}
	t.to = t.clock()
	reset := t.restarted.Swap(false)
	// The start time is derived from the boot time, which can jitter by a second.
	if before, known := t.totals[startTime]; known && now[startTime].value > before.value+1 {
		reset = true
	}
	if reset || len(t.totals) > maxSeries {
		maps.DeleteFunc(t.totals, func(_ string, s series) bool { return !t.catalog.indexes[s.family] })
	}
	changes := make(page, len(now))
	for name, s := range now {
		before, known := t.totals[name]
		if t.catalog.indexes[s.family] {
			if !known {
				before = s
			}
			changes[name], t.totals[name] = s.advance(before)
			continue
		}
		change, fell := s.since(before)
		changes[name] = change
		t.totals[name] = s
		reset = reset || fell
	}
	t.second.extend(t.catalog.curate(changes))
	if t.phase != nil {
		t.phase.changes.extend(changes)
		t.phase.scrapes++
		if reset {
			t.phase.resets++
		}
	}
	return true
}

// countFrom makes a state the baseline of later changes. The time since the previous scrape
// is left out of the current interval, because the changes during that time are unknown.
func (t *target) countFrom(state page) {
	if t.second == nil {
		t.second = page{}
	}
	now := t.clock()
	t.totals = state
	t.stale = false
	t.from = t.from + now - t.to
	t.to = now
	t.restarted.Store(false)
}

// sampleGauges adds the latest values of the curated gauges to the phase.
func (t *target) sampleGauges() {
	for name, s := range t.second {
		if t.phase != nil && s.kind == record.Gauge {
			t.phase.gauges[name] = append(t.phase.gauges[name], s.value)
		}
	}
}

// archiveSecond archives the accumulated changes if they cover at least the given time.
func (t *target) archiveSecond(minimum time.Duration) {
	if t.to <= t.from || t.to-t.from < minimum {
		return
	}
	var rows []record.ServerSecond
	for _, m := range t.catalog.metrics {
		if s, known := t.second[m.Name]; known && (s.kind == record.Gauge || s.value != 0 || s.count != 0) {
			rows = append(rows, record.ServerSecond{Node: t.Node, Metric: m.Name, At: t.to, Seconds: (t.to - t.from).Seconds(), Reading: s.reading()})
		}
	}
	_ = t.writer.ServerSeconds(rows) // see Writer
	t.second, t.from = page{}, t.to
}

// tick scrapes the curated metrics if they are due, and returns the time until they are
// due again.
func (t *target) tick(ctx context.Context) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now := t.clock(); now >= t.due {
		t.due = now + interval - (now-t.due)%interval // a late scrape keeps the node's place
		began := time.Now()
		if t.scrape(ctx, false) {
			if t.phase != nil {
				t.loadedScrapes++
				t.loadedTime += time.Since(began)
			}
			t.sampleGauges()
			t.archiveSecond(interval / 4)
		}
	}
	return t.due - t.clock()
}

func (t *target) beginPhase(ctx context.Context) {
	t.phase, t.noPhase = nil, nil
	if t.scrape(ctx, true) {
		t.phase = &phase{changes: page{}, gauges: map[string][]float64{}}
		t.archiveSecond(interval / 4)
	} else {
		t.noPhase = fmt.Errorf("the scrape at its start failed: %w", t.failure)
	}
	t.due = t.clock() + t.offset // so that a phase of one second has a sample under load
}

func (t *target) endPhase(ctx context.Context, name string, idle bool) {
	p := t.phase
	if p == nil {
		if t.noPhase != nil {
			t.gaps = append(t.gaps, fmt.Errorf("phase %s has no metrics, because %w", name, t.noPhase))
		}
		return
	}
	answered := t.scrape(ctx, true)
	if !answered {
		t.gaps = append(t.gaps, fmt.Errorf("the metrics of phase %s are incomplete, because the scrape at its end failed: %w", name, t.failure))
	}
	t.archiveSecond(interval / 4)
	atEnd := t.catalog.curate(p.changes)
	if idle && answered && t.catalog.unfinished(t.totals) {
		t.settle(ctx)
	}
	t.phase, t.due = nil, t.clock()+interval
	if len(p.changes) == 0 {
		return
	}
	curated := t.catalog.curate(p.changes)
	var rows []record.ServerPhase
	readings := Readings{}
	for _, m := range t.catalog.metrics {
		s, known := curated[m.Name]
		// The queues and the memory of an idle server say nothing about the phase, but its data does.
		unsampled := t.BetweenPhases && s.kind == record.Gauge && m.Topic != "storage"
		if !known || unsampled {
			continue
		}
		row := record.ServerPhase{Phase: name, Node: t.Node, Metric: m.Name, Reading: s.reading(), Buckets: s.sortedBuckets()}
		if s.kind == record.Gauge {
			row.Value, row.Peak = meanAndPeak(p.gauges[m.Name], atEnd[m.Name].value)
		}
		rows, readings[m.Name] = append(rows, row), row.Reading
	}
	if answered && p.resets == 0 {
		if t.complete == nil {
			t.complete = map[string]Readings{}
		}
		t.complete[name] = readings
		if idle {
			rows = append(rows, t.scrapeCosts(ctx, p.scrapes, rows)...)
		}
	}
	_ = t.writer.ServerPhases(rows) // see Writer
	_ = t.writer.ServerScrape(record.ServerScrape{Phase: name, Node: t.Node, Resets: p.resets, Series: p.changes.records()})
}

// missing returns the reasons why some or all of the node's metrics are missing.
func (t *target) missing() []error {
	switch {
	case t.totals == nil && t.failure != nil:
		return []error{t.failure}
	case t.totals != nil && len(t.catalog.metrics) > 0 && !t.curated:
		return append(t.gaps, errNoneCurated)
	}
	return t.gaps
}

// settle waits for background work to end, so that the work counts towards the phase that
// caused it.
func (t *target) settle(ctx context.Context) {
	for deadline := time.Now().Add(settleTimeout); time.Now().Before(deadline) && t.catalog.unfinished(t.totals); {
		select {
		case <-ctx.Done():
			return
		case <-time.After(settleEvery):
		}
		if !t.scrape(ctx, true) {
			return
		}
	}
}

// meanAndPeak summarizes a gauge. Queues are empty once the load has ended, so the value
// at the end of the phase is a poor estimate of the mean. That value is used only if there
// are no samples.
func meanAndPeak(samples []float64, atEnd float64) (mean, peak float64) {
	if len(samples) == 0 {
		return atEnd, atEnd
	}
	peak = atEnd
	for _, v := range samples {
		mean, peak = mean+v, max(peak, v)
	}
	return mean / float64(len(samples)), peak
}
