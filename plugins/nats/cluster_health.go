package nats

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// silentAfter is how long a replica may miss its leader's heartbeats, of which there is one in a second.
const silentAfter = 5 * time.Second

// LostMembers returns the servers whose replicas of the account's streams are down. Only the system
// account can see the servers themselves.
func (s *store) LostMembers(ctx context.Context) (lost []string, err error) {
	err = s.ask(ctx, func(ctx context.Context, js jetstream.JetStream) error {
		if js.Conn().ConnectedClusterName() == "" {
			return nil
		}
		streams, err := s.visibleStreams(ctx, js)
		if err != nil {
			return err
		}
		lost, err = lostReplicas(streams)
		return err
	})
	return lost, err
}

// visibleStreams returns the account's streams, or only the bucket if the user may not list them.
func (s *store) visibleStreams(ctx context.Context, js jetstream.JetStream) (streams []*jetstream.StreamInfo, err error) {
	if s.gauge.mayPublish(bodiless("STREAM.LIST")) != nil {
		bucket, err := s.bucketInfo(ctx, js)
		return []*jetstream.StreamInfo{bucket}, err
	}
	list := js.ListStreams(ctx)
	for info := range list.Info() {
		streams = append(streams, info)
	}
	return streams, list.Err()
}

func lostReplicas(streams []*jetstream.StreamInfo) (lost []string, err error) {
	err = errors.New("the user sees no replicated stream")
	for _, info := range streams {
		if info.Cluster == nil {
			continue
		}
		for _, replica := range info.Cluster.Replicas {
			err = nil
			// Active is 0 if a replica, such as the lost leader, has never answered the current leader. The stream's age then applies.
			silent := cmp.Or(replica.Active, time.Since(info.Created))
			if replica.Offline || silent > silentAfter {
				lost = append(lost, replica.Name)
			}
		}
	}
	slices.Sort(lost)
	return slices.Compact(lost), err
}
