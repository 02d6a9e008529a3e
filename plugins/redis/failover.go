package redis

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/singleflight"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// primary returns the endpoint that was last known to be the primary.
func (s *store) primary() string { return *s.current.Load() }

// endpointAfter returns the next endpoint in the list. Any node can serve stale reads.
func (s *store) endpointAfter(_ context.Context, failed string) string {
	endpoints := s.setup.Endpoints
	return endpoints[(slices.Index(endpoints, failed)+1)%len(endpoints)]
}

// primaryAfter returns the endpoint for a session whose connection to the primary has
// failed. It cannot just take the next endpoint, because a replica would serve stale
// reads.
func (s *store) primaryAfter(ctx context.Context, failed string) string {
	for failed == s.primary() && ctx.Err() == nil && s.lifetime.Err() == nil {
		searched := s.suspectPrimary()
		if searched == nil {
			break
		}
		select {
		case result := <-searched:
			if result.Err == nil { // on an error, an earlier search timed out, so search again
				return s.primary()
			}
		case <-ctx.Done():
		}
	}
	return s.primary()
}

// suspectPrimary starts a search for the primary unless a search is in progress, and
// returns a channel that reports the end of the search. It returns nil if no other
// endpoint can take over, as in a deployed cluster, where nothing promotes replicas.
func (s *store) suspectPrimary() <-chan singleflight.Result {
	if !s.setup.External || len(s.setup.Endpoints) < 2 {
		return nil
	}
	return s.search.DoChan("", func() (any, error) { return nil, s.findPrimary() })
}

// findPrimary polls the endpoints until one of them reports that it is the primary, or the
// operation timeout has passed. It polls all endpoints concurrently, so that an
// unresponsive endpoint causes no delay.
func (s *store) findPrimary() error {
	ctx, cancel := context.WithTimeout(s.lifetime, s.setup.Timeout)
	defer cancel()
	var first sync.Once
	var err error = driver.ErrUnavailable
	var polls sync.WaitGroup
	for _, endpoint := range s.setup.Endpoints {
		polls.Go(func() {
			for ctx.Err() == nil {
				if s.isPrimary(ctx, endpoint) {
					first.Do(func() { s.follow(endpoint); err = nil })
					cancel()
				}
				contexts.Sleep(ctx, driver.ReconnectPause)
			}
		})
	}
	polls.Wait()
	return err
}

func (s *store) isPrimary(ctx context.Context, endpoint string) bool {
	var n node
	return s.visit(ctx, endpoint, n.hello) == nil && n.primary
}

// follow directs new connections to a new primary, and closes the shared connections to
// the old one.
func (s *store) follow(endpoint string) {
	if previous := s.current.Swap(&endpoint); *previous != endpoint {
		s.notifies.Store(false)
		s.shared.cut()
	}
}
