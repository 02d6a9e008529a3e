package nats

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// stepDown is the subject that makes the bucket's leader step down.
const stepDown = "$JS.API.STREAM.LEADER.STEPDOWN." + stream

// MoveLeader makes the bucket's leader step down, and returns once another server is the
// leader.
func (natsDriver) MoveLeader(ctx context.Context, setup driver.Setup) error {
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	opened, err := s.control()
	if err != nil {
		return s.diagnose(err)
	}
	defer opened.Close()
	before := ""
	for {
		bucket, err := opened.js.Stream(ctx, stream)
		switch {
		case ctx.Err() != nil:
			return errors.Join(ctx.Err(), err)
		case err != nil || bucket.CachedInfo().Cluster == nil || bucket.CachedInfo().Cluster.Leader == "": // no leader yet
		case before == "":
			before = bucket.CachedInfo().Cluster.Leader
			if err := opened.stepDown(ctx); err != nil {
				return err
			}
		case bucket.CachedInfo().Cluster.Leader != before:
			return nil
		}
		contexts.Sleep(ctx, driver.ReconnectPause)
	}
}

func (s *session) stepDown(ctx context.Context) error {
	msg, err := s.conn.RequestWithContext(ctx, stepDown, nil)
	if err != nil {
		return err
	}
	var resp struct {
		Error *jetstream.APIError `json:"error"`
	}
	if err := json.Unmarshal(msg.Data, &resp); err != nil {
		return err
	}
	if resp.Error != nil {
		return resp.Error
	}
	return nil
}
