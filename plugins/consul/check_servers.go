package consul

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
)

// readyTimeout is how long an agent has to respond before the next one is tried.
const readyTimeout = 3 * time.Second

// errConnectionClosed reports a connection that was closed without a response, which is
// how most non-HTTP servers react to an HTTP request. A proxy in front of a stopped agent
// does the same, so the error is final only if every endpoint returns it.
var errConnectionClosed = errors.New("the server closed the connection without an HTTP response: " +
	"use the HTTP port of a Consul agent, and check that it has not reached " + limitSetting)

// probePath returns the URL path of a key that is below the root and is never written. The
// key cannot collide with workload keys, because they contain no tilde.
func (s *store) probePath() string { return "/v1/kv" + s.setup.Root() + "/~probe" }

// checkReady finds a ready endpoint and records it as the first choice for one-off
// requests.
func (s *store) checkReady(ctx context.Context) error {
	errs := make([]error, len(s.setup.Endpoints))
	for i := range errs {
		errs[i] = s.checkEndpoint(ctx, i)
		if errs[i] == nil {
			s.first = i
			return nil
		}
	}
	return cmp.Or(s.unusable(errs), errs[0])
}

// checkEndpoint checks that an endpoint is a Consul agent that has a leader and permits
// reads.
func (s *store) checkEndpoint(ctx context.Context, number int) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	r, err := s.only(number).once(ctx, http.MethodGet, s.probePath()+"?consistent")
	var classed *driver.Error
	if errors.As(err, &classed) {
		err = classed.Err
	}
	switch text := fmt.Sprint(err); {
	case r.overLimit():
		err = fmt.Errorf("the agent has reached its limit %s", limitSetting)
	case r.status == http.StatusForbidden:
		err = driver.Refused(fmt.Errorf("%w: see the option consul.credentials", err))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "), strings.Contains(text, "HTTPS server"):
		err = driver.Refused(fmt.Errorf("%w: %s", err, clustertls.Advice(name, text)))
	case strings.Contains(text, "malformed HTTP"), err == nil && r.index == 0, r.status != 0 && classed != nil && classed.Class == driver.Other:
		err = driver.Refused(errors.New("the server does not speak Consul's HTTP API: use the HTTP port of a Consul agent"))
	case connlimit.HungUp(err):
		err = errConnectionClosed
	case err == nil:
		return nil
	}
	if len(s.setup.Endpoints) > 1 {
		return fmt.Errorf("%s: %w", s.setup.Endpoints[number], err)
	}
	return err
}

// unusable returns an error if the endpoints' errors show that waiting longer cannot help.
func (s *store) unusable(errs []error) error {
	if i := slices.IndexFunc(errs, driver.IsRefused); i >= 0 {
		return errs[i]
	}
	if s.setup.External && len(errs) > 0 && !slices.ContainsFunc(errs, func(err error) bool { return !errors.Is(err, errConnectionClosed) }) {
		return driver.Refused(errs[0])
	}
	return nil
}

// only returns a copy of the store that uses a single endpoint.
func (s *store) only(number int) *store {
	setup := s.setup
	setup.Endpoints = setup.Endpoints[number : number+1]
	return &store{setup: setup, tls: s.tls, token: s.token, reads: s.reads, agents: s.agents}
}

// inspect adjusts the guarantees to an external cluster, or rejects the cluster. It does
// not modify the cluster.
func inspect(ctx context.Context, setup driver.Setup, g *driver.Guarantees) error {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	errs, voters := make([]error, len(setup.Endpoints)), make([][]string, len(setup.Endpoints))
	var asking sync.WaitGroup
	for i := range errs {
		asking.Go(func() {
			errs[i] = s.checkEndpoint(ctx, i)
			if errs[i] == nil {
				errs[i] = s.only(i).get(ctx, peersPath, &voters[i])
			}
		})
	}
	asking.Wait()
	if err := s.unusable(errs); err != nil {
		return err
	}
	first := slices.Index(errs, nil)
	if first < 0 { // Open waits for the agents, and fails if they stay unreachable
		unknown(g, cmp.Or(errs...))
		return nil
	}
	for i := range voters {
		if i != first && errs[i] == nil && !slices.ContainsFunc(voters[i], func(v string) bool { return slices.Contains(voters[first], v) }) {
			return fmt.Errorf("%s and %s are not in the same cluster", setup.Endpoints[first], setup.Endpoints[i])
		}
	}
	s = s.only(first)
	if err := cmp.Or(s.CheckAccess(ctx), s.checkSessions(ctx, g)); err != nil {
		return err
	}
	s.readSettings(ctx, g, len(voters[first]))
	return nil
}

func unknown(g *driver.Guarantees, why error) {
	g.Durability = driver.NotKnown
	g.Notes = append(g.Notes, fmt.Sprintf("cannot determine whether the servers keep their log on disk: %v", why))
}

// ttlRange extracts session_ttl_min from the error for an invalid session TTL.
var ttlRange = regexp.MustCompile(`must be between \[([^=]+)=`)

// checkSessions requests a session with a TTL that every server rejects. The resulting
// error shows whether the token may create sessions and what the minimum TTL is. This
// check does not need the agent:read permission.
func (s *store) checkSessions(ctx context.Context, g *driver.Guarantees) error {
	c := s.newConnection()
	defer c.close()
	r, err := c.sendContext(ctx, http.MethodPut, "/v1/session/create", fmt.Appendf(nil, `{"TTL": %q}`, 2*maxTTL))
	if r.status == http.StatusForbidden {
		g.Lacks = append(g.Lacks, driver.CapabilityCreateEphemeral, driver.CapabilityEphemeralSequential, driver.CapabilityAbandon,
			driver.CapabilityNativeLock, driver.CapabilityNativeElection)
		g.Notes = append(g.Notes, "no ephemeral keys or locks: the token does not have session:write")
		return nil
	}
	if r.status == 0 {
		return fmt.Errorf("check the permission to create sessions: %w", err)
	}
	serverMinTTL := minTTL
	if found := ttlRange.FindSubmatch(r.body); found != nil {
		if granted, err := time.ParseDuration(string(found[1])); err == nil {
			serverMinTTL = granted
		}
	}
	if ttl(s.setup) < serverMinTTL {
		return fmt.Errorf("consul.session-timeout should be at least %v, twice the servers' session_ttl_min", 2*serverMinTTL)
	}
	return nil
}

// readSettings adjusts the guarantees to the configuration that an agent reports. A server
// always fsyncs its log, except in development mode, where the log is in memory.
func (s *store) readSettings(ctx context.Context, g *driver.Guarantees, voters int) {
	var found agent
	if err := s.get(ctx, agentPath, &found); err != nil {
		unknown(g, err)
		return
	}
	config := found.DebugConfig
	for _, limit := range []int{config.KVMaxValueSize, config.TxnMaxReqLen} {
		if limit > 0 {
			g.LargestValue = min(g.LargestValue, valueWithin(limit))
		}
	}
	switch {
	case !config.ServerMode:
		unknown(g, errors.New("the agent runs in client mode"))
	case config.DevMode:
		g.Durability = driver.DurableMemory
	case voters > 1 && config.ConsulRaftHeartbeatTimeout != "":
		g.FailureDetection = "heartbeat timeout " + config.ConsulRaftHeartbeatTimeout
	}
}

// peersPath lists the addresses of the Raft peers, and requires no permission.
const peersPath = "/v1/status/peers"

// agentPath requires the agent:read permission, which is optional for a run.
const agentPath = "/v1/agent/self"

// agent holds the fields that the driver reads from agentPath.
type agent struct {
	Config      struct{ Version string }
	DebugConfig struct {
		DevMode, ServerMode          bool
		KVMaxValueSize, TxnMaxReqLen int
		ConsulRaftHeartbeatTimeout   string
		HTTPMaxConnsPerClient        *int
	}
}

// get reads a JSON document.
func (s *store) get(ctx context.Context, path string, into any) error {
	r, err := s.once(ctx, http.MethodGet, path)
	if err != nil {
		return err
	}
	if r.status != http.StatusOK {
		return r
	}
	return json.Unmarshal(r.body, into)
}
