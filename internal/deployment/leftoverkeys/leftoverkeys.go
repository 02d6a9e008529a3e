// Package leftoverkeys finds the keys that runs have left on an existing cluster, and tells dead runs
// from live ones by their heartbeat. It needs no archive and no synchronized clocks.
package leftoverkeys

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/driver"
)

// State says whether a run is still in progress.
type State string

// The states.
const (
	Live    State = "live"
	Dead    State = "dead"
	Unknown State = "unknown" // there is no valid heartbeat, so the keys may not even be benchctl's
)

// Run is the directory of one run.
type Run struct {
	Prefix string `json:"prefix"` // without a trailing slash
	Keys   int    `json:"keys"`
	State  State  `json:"state"`
}

// Reader is a session that can read keys.
type Reader interface {
	Get(ctx context.Context, key []byte) ([]byte, error)
	List(ctx context.Context, prefix []byte) ([]string, error)
}

// Connect opens a session that changes nothing on the cluster. Call `hangUp` to close it.
func Connect(ctx context.Context, plugin *client.Client, setup driver.Setup) (_ Reader, hangUp func(), _ error) {
	setup.Inspecting, setup.Timeout = true, max(setup.Timeout, time.Minute) // a dead run may have millions of keys
	store, err := plugin.Open(ctx, setup)
	if err != nil {
		return nil, nil, fmt.Errorf("open the store: %w", err)
	}
	session, err := store.Session(ctx)
	if err != nil {
		store.HangUp()
		return nil, nil, fmt.Errorf("open a session: %w", err)
	}
	return session, func() {
		_ = errors.Join(session.Close(), store.Close()) // nothing was written
		store.HangUp()
	}, nil
}

// List returns the runs that have keys below the setup's key prefix, all in the state Unknown.
func List(ctx context.Context, from Reader, setup driver.Setup) ([]Run, error) {
	keys, err := from.List(ctx, []byte(setup.Root()+"/"))
	if err != nil {
		return nil, fmt.Errorf("list the keys below %s: %w", setup.Root(), err)
	}
	counts := map[string]int{}
	for _, key := range keys {
		if prefix, ok := setup.RunPrefix(key); ok && strings.HasPrefix(key, prefix+"/") {
			counts[prefix]++
		}
	}
	runs := []Run{}
	for prefix, n := range counts {
		runs = append(runs, Run{Prefix: prefix, Keys: n, State: Unknown})
	}
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(a.Prefix, b.Prefix) })
	return runs, nil
}
