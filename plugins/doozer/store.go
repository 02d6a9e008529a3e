package doozer

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// store holds the client settings for one cluster. Each session has its own connection.
type store struct {
	driver.Incidents
	setup driver.Setup
}

// Open returns once every server accepts writes.
func (doozer) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s := &store{setup: setup}
	if err := s.await(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *store) await(ctx context.Context) error {
	return s.setup.Await(ctx, name, "writable doozerd", func(ctx context.Context) error {
		for _, node := range s.setup.Endpoints {
			reached, err := s.reach(ctx, node)
			if s.setup.External && errors.Is(err, errReadOnly) { // a deployed server will claim its slot soon, but an external server will not
				err = driver.Refused(err)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", node, err)
			}
			reached.abort()
		}
		return nil
	})
}

// reach connects to a server, and returns once that server has caught up with the others.
func (s *store) reach(ctx context.Context, node string) (*connection, error) {
	c, err := s.dial(ctx, node)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, c.abort)()
	err = c.catchUp()
	if err == nil {
		return c, nil
	}
	c.abort()
	if ctx.Err() != nil {
		return nil, errSilent
	}
	return nil, err
}

var errSilent = driver.Classed(driver.Unavailable, errors.New("the server accepts connections but does not respond to Doozer requests"))

// reachAny connects to the first writable server, starting at index. It returns that
// server's index or, after a failure, the index to try next.
func (s *store) reachAny(ctx context.Context, index int) (c *connection, next int, err error) {
	for range s.setup.Endpoints {
		within, cancel := context.WithTimeout(ctx, s.setup.Timeout)
		c, err = s.reach(within, s.node(index))
		cancel()
		if err == nil {
			break
		}
		index++
		if ctx.Err() != nil {
			break
		}
	}
	return c, index, err
}

func (s *store) node(index int) string { return s.setup.Endpoints[index%len(s.setup.Endpoints)] }

// withConnection calls the function `requests` on a new connection. The connection is
// closed if ctx is cancelled.
func (s *store) withConnection(ctx context.Context, index int, requests func(*connection) error) error {
	c, _, err := s.reachAny(ctx, index)
	if err != nil {
		return err
	}
	return c.runAndClose(ctx, requests)
}

// withFailover is like withConnection, but retries on the next server whenever the
// connection is lost.
func (s *store) withFailover(ctx context.Context, index int, requests func(*connection) error) error {
	for ; ; index++ {
		err := s.withConnection(ctx, index, requests)
		if driver.Classify(err) != driver.Unavailable {
			return err
		}
		if !contexts.Sleep(ctx, driver.ReconnectPause) {
			return ctx.Err()
		}
	}
}

// Session connects to one server, chosen round-robin. Doozer has no server-side sessions.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	var c *connection
	err := s.withTimeout(ctx, func(ctx context.Context) (err error) {
		for range s.setup.Endpoints {
			if c, err = s.dial(ctx, s.node(number)); err == nil {
				break
			}
			number++
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return newSession(s, number, c), nil
}

// withTimeout applies the operation timeout to work that runs outside a session's guard.
func (s *store) withTimeout(ctx context.Context, operation func(context.Context) error) error {
	within, cancel := context.WithTimeout(ctx, s.setup.Timeout)
	defer cancel()
	err := operation(within)
	if err != nil && within.Err() != nil && ctx.Err() == nil {
		return driver.ErrTimeout
	}
	return err
}

// Version returns the versions that the servers publish below /ctl/node.
func (s *store) Version(ctx context.Context) (string, error) {
	var versions []string
	err := s.withConnection(ctx, 0, func(c *connection) error {
		files, _, err := c.files("/ctl/node")
		if err != nil {
			return err
		}
		for _, path := range files {
			if strings.HasSuffix(path, "/version") {
				found, err := c.call(request{verb: verbGet, path: []byte(path), rev: latest})
				if err != nil {
					return err
				}
				versions = append(versions, "doozerd "+string(found.value))
			}
		}
		if len(versions) == 0 {
			return errors.New("no server publishes its version below /ctl/node")
		}
		return nil
	})
	return clusterversion.Join(versions), err
}

// Close does nothing, because the sessions own all connections.
func (s *store) Close() error { return nil }
