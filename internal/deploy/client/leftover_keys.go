package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// This file finds the keys that runs have left on an existing cluster, and tells dead runs
// from live ones by their heartbeat. It needs no archive and no synchronized clocks.

// LeftoverState says whether a run is still in progress.
type LeftoverState string

// The states.
const (
	LeftoverLive    LeftoverState = "live"
	LeftoverDead    LeftoverState = "dead"
	LeftoverUnknown LeftoverState = "unknown" // there is no valid heartbeat, so the keys may not even be benchctl's
)

// Leftover is the directory of one run.
type Leftover struct {
	Prefix string        `json:"prefix"` // without a trailing slash
	Keys   int           `json:"keys"`
	State  LeftoverState `json:"state"`
}

// LeftoverReader is a session that can read keys.
type LeftoverReader interface {
	Get(ctx context.Context, key []byte) ([]byte, error)
	List(ctx context.Context, prefix []byte) ([]string, error)
}

// ConnectLeftoverReader opens a session that changes nothing on the cluster. Call `hangUp` to close it.
func ConnectLeftoverReader(ctx context.Context, plugin *Client, setup driver.Setup) (_ LeftoverReader, hangUp func(), _ error) {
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

// ListLeftovers returns the runs that have keys below the setup's key prefix, all in the state [LeftoverUnknown].
func ListLeftovers(ctx context.Context, from LeftoverReader, setup driver.Setup) ([]Leftover, error) {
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
	runs := []Leftover{}
	for prefix, n := range counts {
		runs = append(runs, Leftover{Prefix: prefix, Keys: n, State: LeftoverUnknown})
	}
	slices.SortFunc(runs, func(a, b Leftover) int { return cmp.Compare(a.Prefix, b.Prefix) })
	return runs, nil
}
