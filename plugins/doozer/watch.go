package doozer

import (
	"bytes"
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
)

// watchBuffer is how many changes may wait for their reader.
const watchBuffer = 1024

// Watch asks for one change after the other, on a connection of its own, or at another
// server if that is lost. It ends if it is so far behind that what comes next is no longer
// kept.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	ctx, cancel := s.whileLiving(ctx)
	folder := folderOf(prefix)
	l, files, rev, err := s.look(ctx, folder)
	if err != nil {
		cancel()
		return nil, err
	}
	present := map[string]bool{}
	for _, path := range files {
		present[path] = true
	}
	events := make(chan driver.WatchEvent, watchBuffer)
	follow := func(l *line) error {
		for {
			change, err := l.ask(request{verb: verbWait, path: []byte(folder + "/**"), rev: rev + 1})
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
	turn := s.turn
	go func() {
		defer close(events)
		defer cancel()
		if err := l.until(ctx, follow); driver.Classify(err) == driver.Unavailable {
			_ = s.store.persist(ctx, turn+1, follow) // which says why it ends
		}
	}()
	return events, nil
}

// look names the files below a folder, and leaves the connection open.
func (s *session) look(ctx context.Context, folder string) (l *line, files []string, rev int64, err error) {
	err = s.store.inTime(ctx, func(ctx context.Context) (err error) {
		if l, _, err = s.store.reachAny(ctx, s.turn); err != nil {
			return err
		}
		forget := context.AfterFunc(ctx, l.cut)
		files, rev, err = l.files(folder)
		if !forget() {
			err = ctx.Err()
		}
		if err != nil {
			l.cut()
		}
		return err
	})
	return l, files, rev, err
}

// eventOf tells what a change has made of a key, and notes whether it is present. Nothing
// has changed if a file was deleted that was not there.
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

// whileLiving returns a context that ends with the session, too.
func (s *session) whileLiving(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	forget := context.AfterFunc(s.living, cancel)
	return ctx, func() { forget(); cancel() }
}

// AwaitPresent waits until a key is written.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, true)
}

// AwaitAbsent waits until a key is deleted.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, false)
}

func (s *session) await(ctx context.Context, key []byte, present bool) error {
	ctx, cancel := s.whileLiving(ctx)
	defer cancel()
	path := pathOf(nil, key)
	err := s.store.persist(ctx, s.turn, func(l *line) error { return l.await(path, present) })
	if err != nil && s.living.Err() != nil {
		return driver.ErrUnavailable
	}
	return err
}

// await looks at a file in one revision, and then takes its changes since: so nothing is
// missed between the two.
func (l *line) await(path []byte, present bool) error {
	rev, err := l.revision()
	if err != nil {
		return err
	}
	found, err := l.ask(request{verb: verbGet, path: path, rev: rev})
	for is := found.rev != absent; err == nil && is != present; {
		var change response
		change, err = l.ask(request{verb: verbWait, path: path, rev: rev + 1})
		rev, is = change.rev, change.flags&wasSet != 0
	}
	if errors.Is(err, tooLate) {
		return l.await(path, present)
	}
	return err
}
