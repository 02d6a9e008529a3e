package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

// openClient opens the session of one of the load's clients, and creates its watcher and its part
// of `threads`. A load with clients has a single load generator.
func (e *engine) openClient(ctx context.Context, store driver.Store, client int, threads []int, audiences []*audience) error {
	session, err := e.openSession(ctx, store, e.sessionNumber(load.AimAny, client))
	if err != nil {
		return fmt.Errorf("open the session of client %d: %w", client, err)
	}
	e.clients[client] = session
	for i := client; i < len(threads); i += len(e.clients) {
		handle, err := e.handleOn(session)
		if err != nil {
			return fmt.Errorf("share the session of client %d: %w", client, err)
		}
		w, err := e.newWorker(store, threads[i], handle)
		w.borrows = true
		w.unowned = e.Load.SerialSessions
		e.workers[threads[i]] = w
		if err != nil {
			return err
		}
	}
	if client >= len(e.watchers) || !e.Load.ClientsWatch() {
		return nil
	}
	handle, err := e.handleOn(session)
	if err != nil {
		return fmt.Errorf("share the session of client %d with its watcher: %w", client, err)
	}
	e.watchers[client] = e.newWatcher(client, audiences[client], handle)
	e.watchers[client].unowned = e.Load.SerialSessions
	return nil
}

// handleOn returns a handle on a client's session, or the session itself if it is serial.
func (e *engine) handleOn(session driver.Session) (driver.Session, error) {
	if e.Load.SerialSessions {
		return session, nil
	}
	if !slices.Contains(driver.CapabilitiesOf(session), driver.CapabilityShare) {
		return nil, errors.New("the driver's sessions cannot have several requests in flight")
	}
	return session.(driver.Sharer).Share()
}

// longestJoin limits the time over which the clients take their leases.
const longestJoin = 3 * time.Second

// joinGap returns the time between two of n live clients. Client libraries renew a lease after about a
// third of its lifetime, so clients that took theirs together would renew them in bursts.
func (e *engine) joinGap(n int) time.Duration {
	if len(e.clients) == 0 || e.joined {
		return liveOpenEvery
	}
	renewal := min(e.Setup.Duration(driver.OptionSessionTimeout)/3, longestJoin)
	return max(renewal/time.Duration(n), liveOpenEvery)
}

// joinClient makes a client a live client. Its key stays from one phase to the next, unless its
// lease was lost.
func (e *engine) joinClient(ctx context.Context, number int) (driver.Session, error) {
	session := e.clients[number]
	key := []byte(e.live.key(number))
	err := e.createLiveKey(ctx, session, key)
	// After an overload or a fault, the session may still be reconnecting.
	giveUp := time.Now().Add(readBackGiveUp)
	for unanswered(err) && ctx.Err() == nil && time.Now().Before(giveUp) {
		time.Sleep(readBackPause)
		err = e.createLiveKey(ctx, session, key)
	}
	if err != nil && !errors.Is(err, driver.ErrExists) {
		e.live.monitor.probe()
		return nil, fmt.Errorf("create an ephemeral key: %w", err)
	}
	return session, nil
}
