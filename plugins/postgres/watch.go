package postgres

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// Watch listens on a connection of its own. If that connection is lost, the watch ends, because
// the events missed in the meantime are unknown.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	if s.ended {
		return nil, driver.ErrUnavailable
	}
	target := []byte(string(prefix))
	events := make(chan driver.WatchEvent, watchBuffer)
	started := make(chan error, 2) // only the first result is read
	s.watches.Go(func() {
		defer close(events)
		ctx, cancel := contexts.Within(ctx, s.lifetime)
		defer cancel()
		caller := newCaller(s.store.setup.Timeout)
		defer caller.release()
		own := poolOf(&conn{store: s.store, standby: toPrimary})
		defer closeListener(own, target)
		started <- caller.call(ctx, own, func(c *conn) error {
			c.queueSubscription(target)
			err := c.roundTrip(nil)
			if err != nil {
				return err
			}
			started <- nil
			return c.listen(ctx, caller, func(event driver.WatchEvent) bool {
				select {
				case events <- event:
					return true
				case <-ctx.Done():
					return false
				}
			})
		})
	})
	err := <-started
	if err != nil {
		return nil, err
	}
	return events, nil
}

// AwaitPresent waits until a key is written.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error { return s.await(ctx, key, true) }

// AwaitAbsent waits until a key is deleted.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error { return s.await(ctx, key, false) }

// await subscribes and then checks the key, in one round trip. It uses the primary, because standbys cannot listen.
func (s *session) await(ctx context.Context, key []byte, present bool) error {
	for {
		err := s.call(ctx, s.listener, func(c *conn) error {
			err := c.receive(nil) // the end of the previous subscription
			if err != nil {
				return err
			}
			c.notifications = nil
			c.queueSubscription(key)
			c.queue(sqlExists, key)
			err = c.roundTrip(nil)
			if err != nil {
				return err
			}
			// Unless the key is already in the awaited state, listen until an event puts it there.
			if c.matched != present {
				err = c.listen(ctx, s.caller, func(event driver.WatchEvent) bool { return (event.Type == driver.Deleted) == present })
			}
			if err == nil {
				c.unsubscribe(key)
			}
			return err
		})
		if err == nil || s.ended {
			return err
		}
		closeListener(s.listener, key)
		if !unreachable(err) || s.lifetime.Err() != nil || !contexts.Sleep(ctx, driver.ReconnectPause) {
			return cmp.Or(ctx.Err(), err)
		}
	}
}

// queueSubscription makes every write of a target notify, if it commits after the request: see schema.sql.
func (c *conn) queueSubscription(target []byte) {
	c.queue(sqlSubscribe, target)
	c.commit()
	c.queue(sqlPassGate, target)
}

// unsubscribe does not wait for the result, because that would delay the end of a wait.
func (c *conn) unsubscribe(target []byte) {
	c.queue(sqlUnsubscribe, target)
	c.queue(sqlUnlisten)
	_ = c.send() // if the connection has failed, a sweep deletes the row
}

// closeListener closes the connection of a pool, which may still be subscribed.
func closeListener(p pool, target []byte) {
	c := <-p
	if c.pg != nil {
		c.unsubscribe(target)
	}
	c.close()
	p <- c
}

// listen passes events to the function `handle` until that returns false.
func (c *conn) listen(ctx context.Context, caller *caller, handle func(driver.WatchEvent) bool) error {
	return caller.wait(ctx, func() error {
		var event driver.WatchEvent
		for {
			for _, payload := range c.notifications {
				complete, err := decodePayload(payload, &event)
				if err != nil {
					return driver.Classed(driver.Other, err)
				}
				if complete && !handle(event) {
					return nil
				}
			}
			c.notifications = c.notifications[:0]
			reported, err := c.receiveMessage(nil)
			if reported != nil || err != nil {
				return cmp.Or(reported, err)
			}
		}
	})
}

var watchTypes = map[string]driver.WatchType{"I": driver.Created, "U": driver.Changed, "D": driver.Deleted}

// decodePayload adds a payload of the function `notify` in schema.sql to an event, and reports whether that is complete.
func decodePayload(payload string, event *driver.WatchEvent) (complete bool, err error) {
	fields := strings.SplitN(payload, " ", 5)
	if len(fields) < 5 || watchTypes[fields[0]] == "" {
		return false, fmt.Errorf("invalid notification %.40q", payload)
	}
	// A large value arrives in several chunks. length is that of the whole value.
	operation, key, length, offset, chunk := fields[0], fields[1], fields[2], fields[3], fields[4]
	if offset == "0" {
		*event = driver.WatchEvent{Type: watchTypes[operation], Key: strings.Clone(key)}
		if event.Type != driver.Deleted {
			event.Value = []byte{}
		}
	}
	if key != event.Key || offset != strconv.Itoa(len(event.Value)) {
		return false, fmt.Errorf("notification %.40q is out of order", payload)
	}
	event.Value, err = base64.StdEncoding.AppendDecode(event.Value, []byte(chunk))
	return err == nil && length == strconv.Itoa(len(event.Value)), err
}
