package nats

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// stepDown asks the leader of the bucket to hand over.
const stepDown = "$JS.API.STREAM.LEADER.STEPDOWN." + stream

// MoveLeader returns when another server leads the bucket.
func (natsDriver) MoveLeader(ctx context.Context, setup driver.Setup) error {
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	opened, err := s.control()
	if err != nil {
		return s.refusal(err)
	}
	defer opened.Close()
	before := ""
	for {
		bucket, err := opened.js.Stream(ctx, stream)
		switch {
		case ctx.Err() != nil:
			return errors.Join(ctx.Err(), err)
		case err != nil || bucket.CachedInfo().Cluster == nil || bucket.CachedInfo().Cluster.Leader == "": // nobody leads
		case before == "":
			before = bucket.CachedInfo().Cluster.Leader
			if err := opened.stepDown(ctx); err != nil {
				return err
			}
		case bucket.CachedInfo().Cluster.Leader != before:
			return nil
		}
		select {
		case <-ctx.Done():
		case <-time.After(driver.ReconnectPause):
		}
	}
}

func (s *session) stepDown(ctx context.Context) error {
	said, err := s.conn.RequestWithContext(ctx, stepDown, nil)
	if err != nil {
		return err
	}
	var answer struct {
		Error *jetstream.APIError `json:"error"`
	}
	if err := json.Unmarshal(said.Data, &answer); err != nil {
		return err
	}
	if answer.Error != nil {
		return answer.Error
	}
	return nil
}
