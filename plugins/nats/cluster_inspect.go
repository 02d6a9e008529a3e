package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// ask sends requests about the cluster's state over a connection of their own.
func (s *store) ask(ctx context.Context, requests func(context.Context, jetstream.JetStream) error) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gauge == nil {
		if s.gauge, err = s.control(); err != nil {
			return err
		}
	}
	return s.gauge.do(ctx, func(ctx context.Context) error { return requests(ctx, s.gauge.js) })
}

// planned reports whether a stream does not exist yet because the store is only inspected.
func (s *store) planned(name string) bool {
	return s.setup.Inspecting && slices.ContainsFunc(s.layout.missing, func(c jetstream.StreamConfig) bool { return c.Name == name })
}

// bucketInfo returns the state of the bucket. A planned bucket is empty.
func (s *store) bucketInfo(ctx context.Context, js jetstream.JetStream) (*jetstream.StreamInfo, error) {
	if s.planned(stream) {
		return &jetstream.StreamInfo{Config: s.layout.bucket}, nil
	}
	found, err := js.Stream(ctx, stream)
	if err != nil {
		return nil, err
	}
	return found.CachedInfo(), nil
}

// Members returns the servers that hold the bucket. Other servers only forward requests.
func (s *store) Members(ctx context.Context) (members []driver.Member, err error) {
	if s.planned(stream) { // the servers decide where a new stream goes
		for i := range s.layout.bucket.Replicas {
			members = append(members, driver.Member{Name: fmt.Sprintf("replica %d of a new bucket", i+1)})
		}
		return members, nil
	}
	err = s.ask(ctx, func(ctx context.Context, js jetstream.JetStream) error {
		bucket, err := s.bucketInfo(ctx, js)
		if err == nil {
			members, err = holders(bucket, js.Conn().ConnectedServerName())
		}
		return err
	})
	return members, err
}

// ClusterIDs returns the ID of a standalone server, or the name of a cluster. Clusters often have the
// same name, so the members' addresses are added if the server advertises them.
func (s *store) ClusterIDs(context.Context) (ids []string, err error) {
	// The driver's other connections ignore the advertised addresses. This one never dials them.
	conn, err := nats.Options{
		Servers:   s.setup.Endpoints[:1],
		User:      s.user,
		Password:  s.password,
		TLSConfig: s.tls,
		Secure:    s.tls != nil,
		Timeout:   controlTimeout,
	}.Connect()
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	cluster := conn.ConnectedClusterName()
	if cluster == "" {
		return []string{"nats/server/" + conn.ConnectedServerId()}, nil
	}
	if len(conn.DiscoveredServers()) == 0 {
		return []string{"nats/cluster/" + cluster}, nil
	}
	for _, url := range conn.Servers() {
		_, address, _ := strings.Cut(url, "://")
		ids = append(ids, "nats/cluster/"+cluster+"/"+address)
	}
	return ids, nil
}

// holders returns the servers that hold a stream. A standalone server may not name itself.
func holders(info *jetstream.StreamInfo, connected string) (members []driver.Member, err error) {
	cluster := info.Cluster
	if cluster == nil {
		cluster = &jetstream.ClusterInfo{Leader: connected}
	}
	if cluster.Leader != "" {
		members = append(members, driver.Member{Name: cluster.Leader})
	}
	for _, replica := range cluster.Replicas {
		members = append(members, driver.Member{Name: replica.Name})
	}
	if want := max(info.Config.Replicas, 1); len(members) != want {
		return nil, fmt.Errorf("the bucket has %d replicas, but names %d servers", want, len(members))
	}
	return members, nil
}

// HoldsOtherData looks for other streams in the account, and for other clients' keys in the
// driver's streams. Other accounts do not count: they cannot use the bucket, and the only
// maintenance operation moves the bucket's own leader.
func (s *store) HoldsOtherData(ctx context.Context) (other bool, err error) {
	err = s.ask(ctx, func(ctx context.Context, js jetstream.JetStream) error {
		account, err := js.AccountInfo(ctx)
		if err != nil {
			return err
		}
		streams := 0
		for _, tier := range account.Tiers {
			streams += tier.Streams
		}
		streams = max(streams, account.Streams)
		for _, own := range []struct{ name, subjects string }{{stream, subjects}, {counters, counterSubjects}} {
			if streams == 0 || other {
				return nil
			}
			found, err := js.Stream(ctx, own.name)
			if errors.Is(err, jetstream.ErrStreamNotFound) {
				continue
			} else if err != nil {
				return err
			}
			streams--
			if other, err = s.holdsOtherKeys(ctx, found, own.subjects); err != nil {
				return err
			}
		}
		other = other || streams > 0
		return nil
	})
	return other, err
}

// holdsOtherKeys examines a stream whose subjects begin with `base`. It lists only the subjects
// below the root.
func (s *store) holdsOtherKeys(ctx context.Context, found jetstream.Stream, base string) (bool, error) {
	root := strings.TrimPrefix(subject([]byte(s.setup.Root()+"/")), subjects)
	info, err := found.Info(ctx, jetstream.WithSubjectFilter(base+root+">"))
	if err != nil {
		return false, err
	}
	for at := range info.State.Subjects {
		if _, ours := s.setup.RunPrefix(keyOf(subjects + strings.TrimPrefix(at, base))); !ours {
			return true, nil
		}
	}
	return info.State.NumSubjects > uint64(len(info.State.Subjects)), nil
}
