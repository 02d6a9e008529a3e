package consul

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// knockWithin is how long an agent has to answer before the next one is asked.
const knockWithin = 3 * time.Second

// errHungUp is what servers of most other protocols do with an HTTP request. So does a
// proxy in front of an agent that is down, so it rules a cluster out only if all endpoints do.
var errHungUp = errors.New("it closes the connection without an HTTP answer: name the HTTP port of a Consul agent")

// probePath is below the root, and is never written: no key has a tilde.
func (s *store) probePath() string { return "/v1/kv" + s.setup.Root() + "/~probe" }

// knock finds an endpoint that serves, and makes it the first one for single requests.
func (s *store) knock(ctx context.Context) error {
	errs := make([]error, len(s.setup.Endpoints))
	for i := range errs {
		if errs[i] = s.knockAt(ctx, i); errs[i] == nil {
			s.first = i
			return nil
		}
	}
	return cmp.Or(s.unusable(errs), errs[0])
}

// knockAt checks that an endpoint is a Consul agent that knows a leader and lets us read.
func (s *store) knockAt(ctx context.Context, number int) error {
	ctx, cancel := context.WithTimeout(ctx, knockWithin)
	defer cancel()
	a, err := s.only(number).once(ctx, http.MethodGet, s.probePath()+"?consistent")
	var classed *driver.Error
	if errors.As(err, &classed) {
		err = classed.Err
	}
	switch text := fmt.Sprint(err); {
	case a.status == http.StatusForbidden:
		err = driver.Refused(fmt.Errorf("%w: see the option consul.credentials", err))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "), strings.Contains(text, "HTTPS server"):
		err = driver.Refused(fmt.Errorf("%w: see the options consul.tls-ca, consul.tls-cert and consul.tls-key", err))
	case strings.Contains(text, "malformed HTTP"), err == nil && a.index == 0, a.status != 0 && classed != nil && classed.Class == driver.Other:
		err = driver.Refused(errors.New("it does not answer as Consul does: name the HTTP port of a Consul agent"))
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET):
		err = errHungUp
	case err == nil:
		return nil
	}
	if len(s.setup.Endpoints) > 1 {
		return fmt.Errorf("%s: %w", s.setup.Endpoints[number], err)
	}
	return err
}

// unusable returns the reason why waiting for the endpoints is of no use, if there is one.
func (s *store) unusable(errs []error) error {
	if i := slices.IndexFunc(errs, driver.IsRefused); i >= 0 {
		return errs[i]
	}
	if s.setup.External && len(errs) > 0 && !slices.ContainsFunc(errs, func(err error) bool { return !errors.Is(err, errHungUp) }) {
		return driver.Refused(errs[0])
	}
	return nil
}

// only returns the store as it is seen through one endpoint.
func (s *store) only(number int) *store {
	setup := s.setup
	setup.Endpoints = setup.Endpoints[number : number+1]
	return &store{setup: setup, tls: s.tls, token: s.token, reads: s.reads}
}

// inspect adjusts the guarantees to an external cluster, or rejects it. It changes nothing.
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
			if errs[i] = s.knockAt(ctx, i); errs[i] == nil {
				errs[i] = s.only(i).get(ctx, "/v1/status/peers", &voters[i])
			}
		})
	}
	asking.Wait()
	if err := s.unusable(errs); err != nil {
		return err
	}
	first := slices.Index(errs, nil)
	if first < 0 { // Open waits for the agents, and reports them if they stay away
		unknown(g, cmp.Or(errs...))
		return nil
	}
	for i := range voters {
		if i != first && errs[i] == nil && !slices.ContainsFunc(voters[i], func(v string) bool { return slices.Contains(voters[first], v) }) {
			return fmt.Errorf("%s and %s are not in the same cluster", setup.Endpoints[first], setup.Endpoints[i])
		}
	}
	if n := len(voters[first]); n != setup.Nodes {
		g.Notes = append(g.Notes, fmt.Sprintf("the cluster's voting server count is %d, and the endpoint count is %d", n, setup.Nodes))
	}
	s = s.only(first)
	if err := cmp.Or(s.mayWrite(ctx), s.checkSessions(ctx, g)); err != nil {
		return err
	}
	s.readSettings(ctx, g, len(voters[first]))
	return nil
}

func unknown(g *driver.Guarantees, why error) {
	g.Durability = driver.NotKnown
	g.Notes = append(g.Notes, fmt.Sprintf("whether the servers keep their log on disk is not known: %v", why))
}

// mayWrite sends a write whose condition cannot hold.
func (s *store) mayWrite(ctx context.Context) error {
	a, err := s.once(ctx, http.MethodPut, s.probePath()+"?cas=1")
	if a.status == http.StatusForbidden {
		return fmt.Errorf("the token of consul.credentials may not write below %s: it needs key_prefix %q { policy = \"write\" }", s.setup.Root(), s.setup.Root()[1:]+"/")
	}
	return err
}

// ttlRange finds session_ttl_min in the rejection of a session's TTL.
var ttlRange = regexp.MustCompile(`must be between \[([^=]+)=`)

// checkSessions asks for a session with a TTL that no server grants. The rejection shows
// whether the token may create sessions, and the shortest TTL, without agent:read.
func (s *store) checkSessions(ctx context.Context, g *driver.Guarantees) error {
	l := line{store: s}
	defer l.close()
	a, _ := l.askUntil(ctx, http.MethodPut, "/v1/session/create", fmt.Appendf(nil, `{"TTL": %q}`, 2*mostTTL))
	if a.status == http.StatusForbidden {
		g.Lacks = append(g.Lacks, driver.CapabilityCreateEphemeral, driver.CapabilityEphemeralSequential, driver.CapabilityAbandon)
		g.Notes = append(g.Notes, "no ephemeral keys: the token lacks session:write")
		return nil
	}
	least := leastTTL
	if found := ttlRange.FindSubmatch(a.body); found != nil {
		if granted, err := time.ParseDuration(string(found[1])); err == nil {
			least = granted
		}
	}
	if ttl(s.setup) < least {
		return fmt.Errorf("consul.session-timeout should be at least %v, twice the servers' session_ttl_min", 2*least)
	}
	return nil
}

// readSettings declares what an agent reports of its configuration. A server's log is always
// synced, except in development mode, where it is in memory.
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
		unknown(g, errors.New("the agent is a client of them"))
	case config.DevMode:
		g.Durability = driver.DurableMemory
	case voters > 1 && config.ConsulRaftHeartbeatTimeout != "":
		g.FailureDetection = "heartbeat timeout " + config.ConsulRaftHeartbeatTimeout
	}
}

// agentPath needs the permission agent:read, which a run can do without.
const agentPath = "/v1/agent/self"

// agent is what an agent says of itself.
type agent struct {
	Config      struct{ Version string }
	DebugConfig struct {
		DevMode, ServerMode          bool
		KVMaxValueSize, TxnMaxReqLen int
		ConsulRaftHeartbeatTimeout   string
	}
}

// get reads a JSON document.
func (s *store) get(ctx context.Context, path string, into any) error {
	a, err := s.once(ctx, http.MethodGet, path)
	if err != nil {
		return err
	}
	return json.Unmarshal(a.body, into)
}
