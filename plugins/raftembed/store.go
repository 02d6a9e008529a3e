package raftembed

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// Open waits until a leader has applied all entries of earlier terms.
func (r *raftembed) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	client := raftstore.Client{
		Nodes: &r.inside, Timeout: setup.Timeout, Wrap: rawsocket.Wrap,
		SessionTimeout: setup.Duration(driver.OptionSessionTimeout), Local: setup.Reads == driver.Sequential,
	}
	if separate(setup) {
		client.Endpoints = setup.Endpoints
	}
	err := client.Ready(ctx)
	if failed, ok := errors.AsType[*raftstore.Error](err); ok && failed.Class == raftstore.Malformed {
		return nil, fmt.Errorf("raftembed at %s: %w", strings.Join(setup.Endpoints, ", "), driver.Refused(err))
	}
	if err != nil {
		return nil, fmt.Errorf("no raftembed leader is ready at %s: %w: check that a majority of the nodes is running",
			strings.Join(setup.Endpoints, ", "), err)
	}
	return &store{client, setup}, nil
}

type store struct {
	client raftstore.Client
	setup  driver.Setup
}

func (s *store) Session(_ context.Context, thread int) (driver.Session, error) {
	return &session{s.client.Session(thread)}, nil
}

func (s *store) Close() error { return nil }
