package doozer

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
)

// store is a cluster. Every session has a connection of its own.
type store struct {
	driver.Incidents
	setup driver.Setup
}

// Open returns once each server takes writes.
func (doozer) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s := &store{setup: setup}
	if err := s.await(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *store) await(ctx context.Context) error {
	return s.setup.Await(ctx, name, "doozerd that takes writes", func(ctx context.Context) error {
		for _, node := range s.setup.Endpoints {
			reached, err := s.reach(ctx, node)
			if s.setup.External && errors.Is(err, errReadOnly) { // a deployed server is about to get its place
				err = driver.Refused(err)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", node, err)
			}
			reached.cut()
		}
		return nil
	})
}

// reach connects to a server, and returns once that has caught up with the others.
func (s *store) reach(ctx context.Context, node string) (*line, error) {
	l, err := s.dial(ctx, node)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, l.cut)()
	err = l.catchUp()
	if err == nil {
		return l, nil
	}
	l.cut()
	if ctx.Err() != nil {
		return nil, errSilent
	}
	return nil, err
}

var errSilent = driver.Classed(driver.Unavailable, errors.New("it takes connections, and does not answer as a doozerd does"))

// reachAny connects to the server whose turn it is, or else to the next one that takes
// writes. It returns that server's turn, or after a failure the turn to try next.
func (s *store) reachAny(ctx context.Context, turn int) (l *line, next int, err error) {
	for range s.setup.Endpoints {
		within, cancel := context.WithTimeout(ctx, s.setup.Timeout)
		l, err = s.reach(within, s.node(turn))
		cancel()
		if err == nil {
			break
		}
		if turn++; ctx.Err() != nil {
			break
		}
	}
	return l, turn, err
}

func (s *store) node(turn int) string { return s.setup.Endpoints[turn%len(s.setup.Endpoints)] }

// ask reaches a server for some requests, which end with ctx.
func (s *store) ask(ctx context.Context, turn int, requests func(*line) error) error {
	l, _, err := s.reachAny(ctx, turn)
	if err != nil {
		return err
	}
	return l.until(ctx, requests)
}

// persist does as ask, and again at the next server whenever the connection is lost.
func (s *store) persist(ctx context.Context, turn int, requests func(*line) error) error {
	for ; ; turn++ {
		err := s.ask(ctx, turn, requests)
		if driver.Classify(err) != driver.Unavailable {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(driver.ReconnectPause):
		}
	}
}

// Session connects to one server: sessions go to them in turn. Doozer has no sessions of
// its own.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	var l *line
	err := s.inTime(ctx, func(ctx context.Context) (err error) {
		for range s.setup.Endpoints {
			if l, err = s.dial(ctx, s.node(number)); err == nil {
				break
			}
			number++
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return newSession(s, number, l), nil
}

// inTime executes an operation that no session's guard looks after.
func (s *store) inTime(ctx context.Context, operation func(context.Context) error) error {
	within, cancel := context.WithTimeout(ctx, s.setup.Timeout)
	defer cancel()
	err := operation(within)
	if err != nil && within.Err() != nil && ctx.Err() == nil {
		return driver.ErrTimeout
	}
	return err
}

// Version reads what a server has written of itself.
func (s *store) Version(ctx context.Context) (version string, err error) {
	err = s.ask(ctx, 0, func(l *line) error {
		files, _, err := l.files("/ctl/node")
		if err != nil {
			return err
		}
		for _, path := range files {
			if strings.HasSuffix(path, "/version") {
				found, err := l.ask(request{verb: verbGet, path: []byte(path), rev: latest})
				version = "doozerd " + string(found.value)
				return err
			}
		}
		return errors.New("the servers say no version")
	})
	return version, err
}

// Clean removes the keys, and the files that some of them were numbered by. Each server
// deletes a part, as all wait for the turn of one that has nothing to write.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	var files []string
	err := s.ask(ctx, 0, func(l *line) (err error) {
		files, _, err = l.files(folderOf(prefix))
		return err
	})
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for turn := range s.setup.Endpoints {
		group.Go(func() error {
			return s.ask(ctx, turn, func(l *line) error { return l.remove(files, turn, len(s.setup.Endpoints)) })
		})
	}
	return group.Wait()
}

// Close has nothing to release: connections are the sessions'.
func (s *store) Close() error { return nil }
