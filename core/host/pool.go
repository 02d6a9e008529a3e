package host

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
)

// Pool keeps hosts that were reached by their names, for as long as they answer.
type Pool struct {
	// Reach reaches what a name stands for, one host or several, for the first time, or
	// again when one was lost.
	Reach func(ctx context.Context, name string) ([]Host, error)

	mu      sync.Mutex
	reached map[string][]Host
}

// Hosts returns the hosts with these names. They are reached one after the other, as each
// may have something to ask of the user.
func (p *Pool) Hosts(ctx context.Context, names []string) ([]Host, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var hosts []Host
	for _, name := range names {
		if slices.ContainsFunc(p.reached[name], func(h Host) bool { return Lost(ctx, h) }) {
			_ = closeAll(p.reached[name]) // that nothing is left of those that answer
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

// closeAll closes hosts. One that is lost has nothing left to be ended.
func closeAll(hosts []Host) error {
	var errs []error
	for _, h := range hosts {
		if err := h.Close(); !errors.Is(err, ErrLost) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// Close closes all of them.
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
