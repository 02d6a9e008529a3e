package failover

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
)

// LongestAdapterDelay is the most time that adapters add to [OpenLibraries].
const LongestAdapterDelay = adapter.LongestStart + 2*LongestSettling

// Libraries holds all groups of clients that meet one failure: those of the driver, and one for each adapter.
type Libraries struct {
	*Library
	adapters []*adapterGroup
	runStart time.Time // according to the request that opened the clients, or zero
}

// presence is [Probe.Present].
type presence = func(ctx context.Context, key string) (bool, error)

// opening holds the arguments for opening the groups.
type opening struct {
	driver  driver.LibraryOpener
	setup   driver.Setup
	request LibraryRequest
	present presence
	start   func(context.Context, []string, driver.Setup, time.Duration) (*adapter.Adapter, error)

	runStart time.Time
}

// OpenLibraries is like [OpenLibrary], and adds the request's adapters. An adapter's failure is not an error, but
// a part of the report. `store` and d are the same driver.
func OpenLibraries(ctx context.Context, store driver.Driver, d driver.LibraryOpener, setup driver.Setup, r LibraryRequest) (*Libraries, error) {
	o := opening{driver: d, setup: setup, request: r, start: adapter.Start}
	if r.RunTime > 0 {
		o.runStart = time.Now().Add(-r.RunTime)
	}
	if len(r.Adapters) == 0 {
		l, err := OpenLibrary(ctx, d, setup, r)
		if err != nil {
			return nil, err
		}
		return &Libraries{Library: l, runStart: o.runStart}, nil
	}
	probe, err := Open(ctx, store, setup, "")
	if err != nil {
		return nil, err
	}
	defer probe.Close()
	o.present = probe.Present
	return o.open(ctx)
}

func (o opening) open(ctx context.Context) (*Libraries, error) {
	all := &Libraries{runStart: o.runStart}
	for number, program := range o.request.Adapters {
		all.adapters = append(all.adapters, &adapterGroup{program: program, number: number})
	}
	// The start of a JVM takes seconds of CPU time, so the driver's clients come afterwards.
	all.each(func(g *adapterGroup) { g.connect(ctx, o) }).Wait()
	settling := all.each(func(g *adapterGroup) {
		g.try(ctx, func(ctx context.Context) error { return g.join(ctx, o) })
		g.try(ctx, func(ctx context.Context) error { return g.settle(ctx, time.Now()) })
	})
	var err error
	all.Library, err = OpenLibrary(ctx, o.driver, o.setup, o.request)
	settling.Wait()
	if errors.Is(err, errUnsettled) { // the adapters may have overloaded the machine
		overload := errors.New("the Go client stalled on the healthy cluster while the adapters ran")
		all.each(func(g *adapterGroup) { g.try(ctx, func(context.Context) error { return overload }) }).Wait()
		all.Library, err = OpenLibrary(ctx, o.driver, o.setup, o.request)
	}
	if err != nil {
		all.Close()
		return nil, err
	}
	return all, nil
}

// each starts a call for each adapter.
func (l *Libraries) each(call func(*adapterGroup)) *sync.WaitGroup {
	var calls sync.WaitGroup
	for _, g := range l.adapters {
		calls.Go(func() { call(g) })
	}
	return &calls
}

// delay returns how late a request has arrived. Clients that retry during an outage can keep this process
// so busy that it takes a second, and the failure would then seem to have happened that much later.
func (l *Libraries) delay(r LibraryRequest) time.Duration {
	if l.runStart.IsZero() || r.RunTime == 0 {
		return 0
	}
	return max(time.Since(l.runStart)-r.RunTime, 0) // if it is negative, the opening request was the late one
}

// Observe waits until the clients have recovered or their [Observation] is over, and reports on them. It does
// not wait if the store is still down. It observes the adapters' groups concurrently. `present` is [Probe.Present].
func (l *Libraries) Observe(ctx context.Context, r LibraryRequest, present presence) (LibraryReport, error) {
	failed := time.Now().Add(-r.Since - l.delay(r))
	measured := make([]LibraryReport, len(l.adapters))
	observing := l.each(func(g *adapterGroup) {
		g.try(ctx, func(ctx context.Context) (err error) {
			ctx, cancel := context.WithTimeout(ctx, LongestObservation+expirySlack) // before the call's own deadline
			defer cancel()
			measured[g.number], err = g.observe(ctx, r, failed, present)
			return err
		})
	})
	report, err := l.observeAfter(ctx, r, failed, present)
	observing.Wait()
	for _, g := range l.adapters {
		result := AdapterReport{Adapter: g.program.Name}
		if g.err != nil {
			result.Error = g.err.Error()
		} else {
			result.Report = &measured[g.number]
		}
		report.Adapters = append(report.Adapters, result)
	}
	return report, err
}

// Close closes all clients, and ends the adapters.
func (l *Libraries) Close() {
	closing := l.each((*adapterGroup).close)
	l.Library.Close()
	closing.Wait()
}
