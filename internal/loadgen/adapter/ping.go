package adapter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// A ping does not involve the store, so it tells an adapter that cannot run from a library that waits.
const (
	pingEvery   = 50 * time.Millisecond
	latePing    = 200 * time.Millisecond
	longestPing = 5 * time.Second
)

// A Pause is the wait for the reply to a late ping.
type Pause struct {
	Began  time.Time
	Length time.Duration
}

// Watch pings the adapter until it ends.
func (a *Adapter) Watch() {
	for {
		a.ping()
		select {
		case <-a.life.Done():
			return
		case <-time.After(pingEvery):
		}
	}
}

// Pauses returns the pauses so far, after a ping has shown that the adapter still works.
func (a *Adapter) Pauses() ([]Pause, error) {
	a.ping()
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.pauses), context.Cause(a.life)
}

func (a *Adapter) ping() {
	a.pinging <- struct{}{}
	defer func() { <-a.pinging }()
	ctx, cancel := context.WithTimeout(context.Background(), longestPing)
	defer cancel()
	began := time.Now()
	err := a.call(ctx, "ping")
	took := time.Since(began)
	switch {
	case errors.Is(err, errNoReply):
		a.fail(fmt.Errorf("the adapter hung or lacked CPU time: it answered no ping for %v", longestPing))
	case err != nil:
		a.fail(fmt.Errorf("the adapter rejected a ping: %w", err))
	case took > latePing:
		a.mu.Lock()
		defer a.mu.Unlock()
		a.pauses = append(a.pauses, Pause{Began: began, Length: took})
	}
}
