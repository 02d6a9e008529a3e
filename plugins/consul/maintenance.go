package consul

import (
	"context"
	"net/http"

	"github.com/benchctl/benchctl/core/driver"
)

// Snapshot downloads a snapshot from a server, which need not be the leader.
func (consul) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	setup.Endpoints = []string{endpoint}
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	r, err := s.once(ctx, http.MethodGet, "/v1/snapshot?stale")
	if err == nil && r.status != http.StatusOK {
		return r
	}
	return err
}
