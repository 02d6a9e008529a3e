package consul

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"

	"github.com/benchctl/benchctl/core/driver"
)

// store is a cluster.
type store struct {
	driver.Incidents
	setup driver.Setup
	tls   *tls.Config
	token string // as a header of requests
	reads string // as a parameter of them
	first int    // the number of the endpoint that served when the store was opened
}

// modes are the parameters by which Consul is asked for reads.
var modes = map[driver.Consistency]string{
	driver.Linearizable: "consistent", // the leader asks the others whether it still leads
	driver.Sequential:   "",           // the leader answers
	driver.Stale:        "stale",      // any server answers
}

func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup, reads: modes[setup.Reads]}
	var err error
	if s.tls, err = setup.TLS(); err != nil {
		return nil, err
	}
	_, token, err := setup.Credentials(name)
	if token != "" {
		s.token = "X-Consul-Token: " + token + "\r\n"
	}
	return s, err
}

// Open returns once an agent answers that knows a leader, and lets us read.
func (consul) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	if err := setup.Await(ctx, name, "Consul agent", s.knock); err != nil {
		return nil, err
	}
	return s, nil
}

// once asks over a connection of its own.
func (s *store) once(ctx context.Context, method, path string) (answer, error) {
	l := line{store: s, number: s.first}
	defer l.close()
	return l.askUntil(ctx, method, path, nil)
}

// Version asks an agent for its version. It is empty if the token may not ask.
func (s *store) Version(ctx context.Context) (string, error) {
	var found agent
	err := s.get(ctx, agentPath, &found)
	if a := (answer{}); errors.As(err, &a) && a.status == http.StatusForbidden {
		return "", nil
	}
	return "Consul " + found.Config.Version, err
}

// Session connects to an agent: sessions go to them in turn, and to the next one that
// serves when theirs is lost.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	opened := newSession(s, number)
	defer context.AfterFunc(ctx, func() { opened.line.breakOff(false) })()
	if err := opened.line.connect(ctx); err != nil {
		return nil, err
	}
	return opened, nil
}

// Clean removes the keys, and the counters by which some of them were numbered.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	for _, first := range []string{string(prefix), s.counterOf(prefix)} {
		if _, err := s.once(ctx, http.MethodDelete, "/v1/kv"+first+"?recurse"); err != nil {
			return err
		}
	}
	return nil
}

// Close has nothing to release: connections are the sessions'.
func (s *store) Close() error { return nil }
