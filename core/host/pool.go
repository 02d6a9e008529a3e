package host

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
)

// Pool caches connected hosts by name for as long as they respond.
type Pool struct {
	// Reach connects to the host or hosts that a name stands for. It is called when a name
	// is first used, and again after one of that name's hosts was lost.
	Reach func(ctx context.Context, name string) ([]Host, error)

	mu      sync.Mutex
	reached map[string][]Host
}

// Hosts returns the hosts with the given names. It connects to them one at a time, because
// each may prompt the user.
func (p *Pool) Hosts(ctx context.Context, names []string) ([]Host, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var hosts []Host
	for _, name := range names {
		if slices.ContainsFunc(p.reached[name], func(h Host) bool { return Lost(ctx, h) }) {
			_ = closeAll(p.reached[name]) // clean up the hosts that still respond
			delete(p.reached, name)
		}
		if p.reached[name] == nil {
			reached, err := p.Reach(ctx, name)
			if err != nil {
				return nil, err
			}
			if p.reached == nil {
				p.reached = map[string][]Host{}
			}
			p.reached[name] = reached
		}
		hosts = append(hosts, p.reached[name]...)
	}
	return hosts, nil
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
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(p.reached)) {
		errs = append(errs, closeAll(p.reached[name]))
	}
	p.reached = nil
	return errors.Join(errs...)
}
