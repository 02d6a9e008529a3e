// Package failover measures a leader's failure in three ways. A probe finds out when the store accepts
// writes again, whatever the load. The samples of the load show what its clients went through, and clients of
// the store's own library show what an application's would.
package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// A store may never answer a write that it received without a leader, so attempts overlap. Every
// second attempt at a node may take twice shortestAttempt, every fourth four times as long, and so on.
// About two dozen are then in flight, and a store with slow writes is still seen to recover.
const (
	attemptEvery    = 20 * time.Millisecond
	shortestAttempt = 160 * time.Millisecond
	doublings       = 4
	longestAttempt  = shortestAttempt << doublings
)

// maxAttempts limits the attempts in flight if a driver does not abort them.
const maxAttempts = 256

// Probe is a client that retries promptly. It shares no connection and no timeout with the load.
type Probe struct {
	store     driver.Store
	key       []byte
	survivors []int // the session numbers that avoid the leader
	inFlight  chan struct{}
	attempts  sync.WaitGroup
	readers   chan driver.Session // the idle sessions of Present
}

// Open connects to a healthy cluster whose leader, at the given endpoint, is about to fail. It leaves
// a key behind, so it rejects an existing cluster.
func Open(ctx context.Context, d driver.Driver, setup driver.Setup, leader string) (*Probe, error) {
	if setup.External {
		return nil, errors.New("the cluster is external")
	}
	setup.Timeout = longestAttempt
	if _, ok := d.(driver.ConnectionSharer); ok && setup.Int(driver.OptionConnections) > 0 { // each attempt needs a new connection
		setup.Options = maps.Clone(setup.Options)
		setup.Options[driver.OptionConnections] = "0"
	}
	guarantees, err := d.Guarantees(ctx, setup)
	if err != nil {
		return nil, err
	}
	if guarantees.SharedConnections > 0 { // these go to the first endpoints, whatever a session's number
		next := slices.Index(setup.Endpoints, leader) + 1
		setup.Endpoints = slices.Concat(setup.Endpoints[next:], setup.Endpoints[:next])
	}
	p := &Probe{key: []byte(setup.Root() + "/failover-probe"), inFlight: make(chan struct{}, maxAttempts)}
	p.readers = make(chan driver.Session, maxAttempts)
	for number, endpoint := range setup.Endpoints {
		if endpoint != leader {
			p.survivors = append(p.survivors, number)
		}
	}
	if len(p.survivors) == 0 {
		return nil, errors.New("the cluster has no other endpoint")
	}
	p.store, err = d.Open(ctx, setup)
	if err != nil {
		return nil, fmt.Errorf("open the store: %w", err)
	}
	// A probe that can never write would look like a store that never recovers.
	err = driver.PollRecovery(ctx, func(ctx context.Context) error { return p.write(ctx, p.survivors[0], func() {}) })
	if err != nil {
		return nil, errors.Join(fmt.Errorf("write %s: %w", p.key, err), p.store.Close())
	}
	return p, nil
}

// AwaitWrite returns once the store has acknowledged a write that began after the call.
func (p *Probe) AwaitWrite(ctx context.Context) error {
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	tick := time.NewTicker(attemptEvery)
	defer tick.Stop()
	for attempt := 0; ; attempt++ {
		select {
		case p.inFlight <- struct{}{}:
			p.attempts.Go(func() { p.attempt(waiting, attempt, stop) })
		default:
		}
		select {
		case <-waiting.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}

func (p *Probe) attempt(ctx context.Context, n int, acknowledged func()) {
	defer func() { <-p.inFlight }()
	node := n % len(p.survivors)
	round := uint(n/len(p.survivors) + node) // the nodes take turns at the long attempts
	ctx, cancel := context.WithTimeout(ctx, shortestAttempt<<min(bits.TrailingZeros(round), doublings))
	defer cancel()
	_ = p.write(ctx, p.survivors[node], acknowledged) // failures are expected during the outage
}

// write uses a new session, so that no reconnect policy delays it. It calls `acknowledged` before it
// closes the session, which can take another commit.
func (p *Probe) write(ctx context.Context, number int, acknowledged func()) error {
	session, err := p.store.Session(ctx, number)
	if err != nil {
		return err
	}
	defer session.Close()
	value := []byte("1")
	err = session.Set(ctx, p.key, value)
	if errors.Is(err, driver.ErrNotFound) {
		err = session.Create(ctx, p.key, value)
	}
	if err == nil {
		acknowledged()
	}
	return err
}

// Present reports whether a key exists, according to the first surviving node that answers. Calls may overlap.
func (p *Probe) Present(ctx context.Context, key string) (present bool, err error) {
	for _, number := range p.survivors {
		err = p.read(ctx, number, []byte(key))
		if err == nil || errors.Is(err, driver.ErrNotFound) {
			return err == nil, nil
		}
	}
	return false, err
}

// read keeps its session for the next read, unless it fails.
func (p *Probe) read(ctx context.Context, number int, key []byte) error {
	var reader driver.Session
	var err error
	select {
	case reader = <-p.readers:
	default:
		opening, cancel := context.WithTimeout(ctx, longestAttempt)
		defer cancel()
		reader, err = p.store.Session(opening, number)
		if err != nil {
			return err
		}
	}
	_, err = reader.Get(ctx, key)
	if err == nil || errors.Is(err, driver.ErrNotFound) {
		select {
		case p.readers <- reader:
			return err
		default:
		}
	}
	_ = reader.Close() // it holds no keys
	return err
}

// Close waits for the attempts in flight, and closes the connections.
func (p *Probe) Close() error {
	p.attempts.Wait()
	for len(p.readers) > 0 {
		_ = (<-p.readers).Close() // it holds no keys
	}
	return p.store.Close()
}
