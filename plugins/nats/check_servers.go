package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// batchAPILevel is the first JetStream API level with atomic batches, introduced in
// nats-server 2.12.
const batchAPILevel = 2

// reachEach connects to every endpoint, and checks that they are distinct JetStream
// servers of one cluster. It omits the servers of an external cluster that are down, unless all are.
func (s *store) reachEach() (servers []*session, endpoints []string, err error) {
	all := s.setup.Endpoints
	reached, errs := make([]*session, len(all)), make([]error, len(all))
	var reaching sync.WaitGroup
	for i, endpoint := range all {
		reaching.Go(func() {
			var err error
			if reached[i], err = s.session([]string{endpoint}, controlTimeout); err != nil {
				errs[i] = fmt.Errorf("%s: %w", endpoint, s.diagnose(err))
			}
		})
	}
	reaching.Wait()
	for i, server := range reached {
		if errs[i] == nil {
			servers = append(servers, server)
			endpoints = append(endpoints, all[i])
		}
	}
	if !s.setup.External || len(servers) == 0 {
		err = cmp.Or(errs...)
	}
	if i := slices.IndexFunc(errs, driver.IsRefused); i >= 0 {
		err = errs[i]
	}
	if err == nil {
		if err = checkMembers(endpoints, servers); err == nil {
			return servers, endpoints, nil
		}
		err = driver.Refused(err)
	}
	closeAll(servers)
	return nil, nil, err
}

func closeAll(servers []*session) {
	for _, server := range servers {
		_ = server.Close() // Close cannot fail
	}
}

func checkMembers(endpoints []string, servers []*session) error {
	seen := map[string]string{} // endpoints by server ID
	cluster := servers[0].conn.ConnectedClusterName()
	for i, server := range servers {
		id := server.conn.ConnectedServerId()
		switch enabled, level := server.conn.ConnectedServerJetStream(); {
		case !enabled:
			return fmt.Errorf("%s: JetStream is disabled: enable it on the servers", endpoints[i])
		case level < batchAPILevel:
			return fmt.Errorf("%s: nats-server 2.12 or later is required for atomic writes of several keys", endpoints[i])
		case seen[id] != "":
			return fmt.Errorf("%s and %s are the same server: name each server once", seen[id], endpoints[i])
		case i > 0 && (cluster == "" || cluster != server.conn.ConnectedClusterName()):
			return fmt.Errorf("%s and %s are not in the same cluster", endpoints[0], endpoints[i])
		}
		seen[id] = endpoints[i]
	}
	return nil
}

// inspect returns the layout that a run would use on an external cluster. It does not
// modify the cluster.
func inspect(ctx context.Context, setup driver.Setup) (layout, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	s, err := newStore(setup)
	if err != nil {
		return layout{}, err
	}
	servers, _, err := s.reachEach()
	if err != nil {
		return layout{}, err
	}
	defer closeAll(servers)
	return servers[0].inspect(ctx)
}

func (s *session) inspect(ctx context.Context) (layout, error) {
	if err := s.mayAsk(); err != nil {
		return layout{}, err
	}
	account, err := s.js.AccountInfo(ctx)
	if errors.Is(err, jetstream.ErrJetStreamNotEnabled) || errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount) {
		return layout{}, driver.Refused(errors.New("JetStream is disabled for the user's account"))
	}
	if err != nil {
		return layout{}, err
	}
	l := newLayout(s.store.setup)
	l.maxPayload = int(s.conn.MaxPayload())
	if err := s.locate(ctx, &l, &l.bucket, account); err != nil {
		return l, err
	}
	l.counters.Replicas, l.counters.Storage = l.bucket.Replicas, l.bucket.Storage
	switch err := s.locate(ctx, &l, l.counters, account); {
	case driver.IsRefused(err): // only sequential keys need the counters stream
		l.counters, l.noCounters = nil, err
	case err != nil:
		return l, err
	}
	return l, s.mayPublish(s.store.bucketProbes(&l)...)
}

// locate replaces config with the existing stream's configuration. If the stream does not
// exist but can be created, locate adds it to l.missing.
func (s *session) locate(ctx context.Context, l *layout, config *jetstream.StreamConfig, account *jetstream.AccountInfo) error {
	probes := []*nats.Msg{bodiless("STREAM.INFO." + config.Name), s.store.impossiblePurge(config.Name)}
	if config.Name == counters {
		probes = append(probes, s.store.impossibleCount())
	}
	if err := s.mayPublish(probes...); err != nil {
		return err
	}
	existing, err := s.js.Stream(ctx, config.Name)
	if err == nil {
		want := *config
		*config = existing.CachedInfo().Config
		return checkExisting(*config, want)
	}
	if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}
	switch tier, _ := tierOf(account, config.Replicas); {
	case tier.Limits.MaxBytesRequired:
		err = driver.Refused(errors.New("the account requires max_bytes: create the stream with a limit of your choice"))
	case tier.Limits.MaxStreams > 0 && tier.Streams+len(l.missing) >= tier.Limits.MaxStreams:
		err = driver.Refused(fmt.Errorf("the account has reached its limit of %d streams", tier.Limits.MaxStreams))
	default:
		err = s.mayPublish(bodiless("STREAM.CREATE."+config.Name), impossibleDelete(config.Name))
	}
	if err != nil {
		return fmt.Errorf("the stream %s does not exist and cannot be created: %w", config.Name, err)
	}
	l.missing = append(l.missing, *config)
	return nil
}
