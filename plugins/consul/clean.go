package consul

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// cleanRequestTimeout is the minimum timeout of each of Clean's requests.
const cleanRequestTimeout = time.Minute

// Clean deletes the keys below prefix and their sequence counters, each in one Raft entry. It
// also destroys the run's remaining Consul sessions: those that were abandoned, and those whose
// creation was interrupted.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	timeout := max(s.setup.Timeout, cleanRequestTimeout)
	c := s.newConnection()
	defer c.close()
	send := func(method, path string) error {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		r, err := c.sendContext(ctx, method, path, nil)
		if err == nil && r.status != http.StatusOK {
			return r
		}
		return err
	}
	for _, first := range []string{string(prefix), s.counterOf(prefix)} {
		if err := send(http.MethodDelete, "/v1/kv"+first+"?recurse"); err != nil {
			return err
		}
	}
	listing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	leases, err := s.leases(listing)
	if hasStatus(err, http.StatusForbidden) { // the token cannot have created any
		return nil
	}
	for _, l := range leases {
		if _, own := s.setup.RunPrefix(l.Name); own && strings.HasPrefix(l.Name+"/", string(prefix)) {
			if err := send(http.MethodPut, "/v1/session/destroy/"+l.ID); err != nil {
				return fmt.Errorf("destroy session %s: %w", l.ID, err)
			}
			driver.ReportProgress(ctx)
		}
	}
	return err
}

// listedLease is a Consul session. The name of one that a run created is the run's prefix.
type listedLease struct{ ID, Name string }

func (s *store) leases(ctx context.Context) ([]listedLease, error) {
	var leases []listedLease
	if err := s.get(ctx, "/v1/session/list", &leases); err != nil {
		return nil, fmt.Errorf("list the sessions: %w", err)
	}
	return leases, nil
}
