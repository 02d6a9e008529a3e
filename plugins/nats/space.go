package nats

import (
	"context"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// Space returns the bucket's usage or the account's, whichever is closer to its limit. The
// server's own limit, max_file_store, is visible only to the system account.
func (s *store) Space(ctx context.Context) (space driver.Space, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gauge == nil {
		if s.gauge, err = s.control(); err != nil {
			return space, err
		}
	}
	err = s.gauge.do(ctx, func(ctx context.Context) error {
		bucket, err := s.gauge.js.Stream(ctx, stream)
		if err != nil {
			return err
		}
		account, err := s.gauge.js.AccountInfo(ctx)
		if err == nil {
			space = tightest(bucket.CachedInfo(), account)
		}
		return err
	})
	return space, err
}

//nolint:gosec // sizes in bytes fit an int64
func tightest(bucket *jetstream.StreamInfo, account *jetstream.AccountInfo) driver.Space {
	own := driver.Space{Used: int64(bucket.State.Bytes), Limit: max(bucket.Config.MaxBytes, 0), Setting: "max_bytes"}
	tier, scale := tierOf(account, bucket.Config.Replicas)
	shared := driver.Space{Used: int64(tier.Store), Limit: tier.Limits.MaxStore * scale, Setting: "max_storage"}
	if bucket.Config.Storage == jetstream.MemoryStorage {
		shared = driver.Space{Used: int64(tier.Memory), Limit: tier.Limits.MaxMemory * scale, Setting: "max_memory"}
	}
	if shared.Limit > 0 && (own.Limit == 0 || float64(shared.Used)/float64(shared.Limit) > float64(own.Used)/float64(own.Limit)) {
		return shared
	}
	return own
}

// tierOf returns the account's limits for streams with the given number of replicas. The
// reported usage counts every replica, but a tier's limits count only one replica. The
// caller must therefore multiply the limits by the result `scale`.
func tierOf(account *jetstream.AccountInfo, replicas int) (tier jetstream.Tier, scale int64) {
	if tier, ok := account.Tiers["R"+strconv.Itoa(replicas)]; ok {
		return tier, int64(replicas)
	}
	return account.Tier, 1
}
