package doozer

import (
	"bytes"
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// Watch requests one change at a time on a separate connection, and fails over if that
// connection is lost. The watch ends if it falls so far behind that the server has
// discarded the next revision.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	ctx, cancel := contexts.Within(ctx, s.lifetime)
	dir := dirOf(prefix)
	c, files, rev, err := s.listForWatch(ctx, dir)
	if err != nil {
		cancel()
		return nil, err
	}
	present := map[string]bool{}
	for _, path := range files {
		present[path] = true
	}
	events := make(chan driver.WatchEvent, watchBuffer)
	follow := func(l *connection) error {
		for {
			change, err := l.call(request{verb: verbWait, path: []byte(dir + "/**"), rev: rev + 1})
			if err != nil {
				return err
			}
			rev = change.rev
			if event, ok := eventOf(change, present); ok {
				select {
				case events <- event:
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		}
	}
	index := s.index
	go func() {
		defer close(events)
		defer cancel()
		if err := c.runAndClose(ctx, follow); driver.Classify(err) == driver.Unavailable {
			_ = s.store.withFailover(ctx, index+1, follow) // closing the channel is the only way to report the failure
		}
	}()
	return events, nil
}

// listForWatch lists the files below a directory on a new connection, which it leaves
// open.
func (s *session) listForWatch(ctx context.Context, dir string) (c *connection, files []string, rev int64, err error) {
	err = s.store.withTimeout(ctx, func(ctx context.Context) (err error) {
		if c, _, err = s.store.reachAny(ctx, s.index); err != nil {
			return err
		}
		forget := context.AfterFunc(ctx, c.abort)
		files, rev, err = c.files(dir)
		if !forget() {
			err = ctx.Err()
		}
		if err != nil {
			c.abort()
		}
		return err
	})
	return c, files, rev, err
}

// eventOf converts a change to a watch event and updates the set `present`. It returns
// false for the driver's own files and for the deletion of an absent file.
func eventOf(change response, present map[string]bool) (event driver.WatchEvent, ok bool) {
	path := string(change.path)
	event = driver.WatchEvent{Type: driver.Changed, Key: keyOf(path)}
	switch was := present[path]; {
	case !isKey(path):
		return event, false
	case change.flags&wasSet == 0:
		delete(present, path)
		event.Type = driver.Deleted
		return event, was
	case !was:
		present[path] = true
		event.Type = driver.Created
	}
	event.Value = bytes.Clone(change.value)
	return event, true
}
