package host

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Pool caches connected hosts by name for as long as they respond.
type Pool struct {
	// Reach connects to the host or hosts that a name stands for. It is called when a name
	// is first used, and again after one of that name's hosts was lost.
	Reach func(ctx context.Context, name string) ([]Host, error)

	mu      sync.Mutex
	entries map[string]*poolEntry
}

// poolEntry holds the hosts of one name. It is locked while they connect.
type poolEntry struct {
	sync.Mutex
	hosts []Host
	lost  bool // earlier hosts of this name were lost
}

// Hosts returns the hosts with the given names. It connects to them one at a time, but concurrent
// calls for different names do not wait for each other. If a lost host cannot be reached again,
// the error matches [ErrLost].
func (p *Pool) Hosts(ctx context.Context, names []string) ([]Host, error) {
	var pinging sync.WaitGroup
	for _, name := range names {
		pinging.Go(func() { p.entry(name).dropIfLost(ctx) })
	}
	pinging.Wait()
	var hosts []Host
	for _, name := range names {
		reached, err := p.connect(ctx, name)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, reached...)
	}
	return hosts, nil
}

func (p *Pool) entry(name string) *poolEntry {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.entries == nil {
		p.entries = map[string]*poolEntry{}
	}
	if p.entries[name] == nil {
		p.entries[name] = &poolEntry{}
	}
	return p.entries[name]
}

func (e *poolEntry) dropIfLost(ctx context.Context) {
	e.Lock()
	defer e.Unlock()
	if slices.ContainsFunc(e.hosts, func(h Host) bool { return Lost(ctx, h) }) {
		_ = closeAll(e.hosts) // clean up the hosts that still respond
		e.hosts = nil
		e.lost = true
	}
}

func (p *Pool) connect(ctx context.Context, name string) ([]Host, error) {
	e := p.entry(name)
	e.Lock()
	defer e.Unlock()
	if e.hosts != nil {
		return e.hosts, nil
	}
	reached, err := p.Reach(ctx, name)
	if err != nil && e.lost {
		return nil, usererr.Errorf(ErrLost, "%w", err)
	}
	if err != nil {
		return nil, err
	}
	e.hosts = reached
	return reached, nil
}

// closeAll closes hosts. It ignores ErrLost, because a lost host cleans up after itself.
func closeAll(hosts []Host) error {
	var errs []error
	for _, h := range hosts {
		if err := h.Close(); !errors.Is(err, ErrLost) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// Close closes all hosts.
func (p *Pool) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	errs := make([]error, len(p.entries))
	var closing sync.WaitGroup
	for i, name := range slices.Sorted(maps.Keys(p.entries)) {
		e := p.entries[name]
		closing.Go(func() {
			e.Lock()
			defer e.Unlock()
			errs[i] = closeAll(e.hosts)
		})
	}
	closing.Wait()
	p.entries = nil
	return errors.Join(errs...)
}
