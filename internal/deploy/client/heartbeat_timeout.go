package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// LeftoverSilence is how long a heartbeat must stay unchanged before its run counts as dead.
const LeftoverSilence = 15 * time.Second

// LeftoverWatch sets the state of each run that has a heartbeat. It takes [LeftoverSilence] if any run is dead.
// A heartbeat that disappears belongs to a live run, which is removing its keys. A value that
// benchctl did not write can show that a directory is in use, but never that it is dead.
func LeftoverWatch(ctx context.Context, from LeftoverReader, runs []Leftover) error {
	silent := map[*Leftover]string{}
	for i := range runs {
		value, found, err := heartbeat(ctx, from, runs[i])
		if err != nil {
			return err
		}
		if found {
			silent[&runs[i]] = value
		}
	}
	for waited := time.Duration(0); len(silent) > 0 && waited < LeftoverSilence; waited += time.Second {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
		for run, first := range silent {
			value, found, err := heartbeat(ctx, from, *run)
			if err != nil {
				return err
			}
			if !found || value != first {
				run.State = LeftoverLive
				delete(silent, run)
			}
		}
	}
	for run, value := range silent {
		if protocol.IsHeartbeat(run.Prefix, value, time.Now()) {
			run.State = LeftoverDead
		}
	}
	return nil
}

func heartbeat(ctx context.Context, from LeftoverReader, run Leftover) (_ string, found bool, err error) {
	value, err := from.Get(ctx, []byte(run.Prefix+protocol.HeartbeatKey))
	if err != nil && !errors.Is(err, driver.ErrNotFound) {
		return "", false, fmt.Errorf("read the heartbeat of %s: %w", run.Prefix, err)
	}
	return string(value), err == nil, nil
}
