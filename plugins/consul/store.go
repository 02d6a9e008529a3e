package consul

import (
	"context"
	"crypto/tls"
	"net/http"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
)

// store holds the client settings for one cluster.
type store struct {
	driver.Incidents
	setup driver.Setup
	tls   *tls.Config
	token string // complete HTTP header line, or empty
	reads string // query parameter for the read consistency
	first int    // index of the endpoint that was ready when the store was opened

	agents  *connlimit.Servers
	greeted sync.Map // the set of session numbers: see greet
}

// modes maps each read consistency to Consul's query parameter.
var modes = map[driver.Consistency]string{
	driver.Linearizable: "consistent", // the leader first confirms its leadership with a majority
	driver.Sequential:   "",           // the leader serves the read
	driver.Stale:        "stale",      // any server serves the read
}

func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup, reads: modes[setup.Reads], agents: new(connlimit.Servers)}
	var err error
	if s.tls, err = setup.TLS(); err != nil {
		return nil, err
	}
	token, err := setup.Token(name)
	if token != "" {
		s.token = "X-Consul-Token: " + token + "\r\n"
	}
	return s, err
}

// Open returns once an agent has a leader and permits reads.
func (consul) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	if err := setup.Await(ctx, name, "Consul agent", s.checkReady); err != nil {
		return nil, err
	}
	return s, nil
}

// once sends a single request over a new connection.
func (s *store) once(ctx context.Context, method, path string) (reply, error) {
	c := s.newConnection()
	defer c.close()
	return c.sendContext(ctx, method, path, nil)
}

// Version returns the versions of the agents at the endpoints, or "" if the token may not read them.
func (s *store) Version(ctx context.Context) (string, error) {
	return clusterversion.Ask(ctx, len(s.setup.Endpoints), func(ctx context.Context, index int) (string, error) {
		var found agent
		err := s.only(index).get(ctx, agentPath, &found)
		if hasStatus(err, http.StatusForbidden) {
			return "", nil
		}
		return "Consul " + found.Config.Version, err
	})
}

// Session opens a session. Sessions are spread round-robin over the agents, and fail over
// to the next available agent.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	opened := newSession(s, number)
	defer context.AfterFunc(ctx, func() { opened.connection.abort(false) })()
	if err := opened.connection.connect(ctx); err != nil {
		return nil, err
	}
	s.greet(ctx, &opened.connection, number)
	return opened, nil
}

// Close does nothing, because the sessions own all connections.
func (s *store) Close() error { return nil }
