package nats

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// messageOverhead is the space that a message needs besides its key and value: 34 bytes of
// framing, the prefix of its subject, and its headers, which are longest in a batch.
const messageOverhead = 224

// WriteCost returns the space that a write needs on one server.
func (s *store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 1, Overhead: messageOverhead, History: s.layout.bucket.MaxMsgsPerSubject != 1, Tombstones: true}
}

// Space returns the usage per replica of the bucket or of the account, whichever is closer to
// its limit. If neither has a limit, the server's applies. That limit is unknown, because only
// the system account can see it.
func (s *store) Space(ctx context.Context) (space driver.Space, err error) {
	err = s.ask(ctx, func(ctx context.Context, js jetstream.JetStream) error {
		bucket, err := s.bucketInfo(ctx, js)
		if err != nil {
			return err
		}
		account, err := js.AccountInfo(ctx)
		if err == nil {
			space, err = s.usage.space(bucket, account)
		}
		return err
	})
	return space, err
}

// usageMeter derives the usage of a bucket and its account from successive readings.
type usageMeter struct {
	started bool
	// The bytes of other streams at the first reading, in the bucket's tier and in the account.
	inTier, inAccount int64
}

//nolint:gosec // sizes in bytes fit an int64
func (m *usageMeter) space(bucket *jetstream.StreamInfo, account *jetstream.AccountInfo) (driver.Space, error) {
	own, replicas := int64(bucket.State.Bytes), int64(max(bucket.Config.Replicas, 1))
	tier, scale := tierOf(account, int(replicas))
	inTier := int64(tier.Store)
	inAccount := int64(account.Store)
	limit := tier.Limits.MaxStore
	setting, serverSetting := "max_storage", "max_file_store"
	if bucket.Config.Storage == jetstream.MemoryStorage {
		inTier = int64(tier.Memory)
		inAccount = int64(account.Memory)
		limit = tier.Limits.MaxMemory
		setting, serverSetting = "max_memory", "max_memory_store"
	}
	if limit == 0 { // no limit is -1
		return driver.Space{}, fmt.Errorf("the account reports no %s for streams with %d replicas", setting, replicas)
	}
	// The account's usage lags by seconds in a cluster, and the bucket's does not. The other
	// streams therefore never count as smaller than at first.
	inTier, inAccount = max(inTier-own*replicas, m.inTier), max(inAccount-own*replicas, m.inAccount)
	if !m.started {
		*m = usageMeter{started: true, inTier: inTier, inAccount: inAccount}
	}
	space := driver.Space{
		Used: own + inAccount, Setting: serverSetting,
		Unknown: "neither the bucket nor the account has a limit, and only the system account can see the server's " + serverSetting,
	}
	if limit > 0 {
		space = driver.Space{Used: own + inTier/replicas, Limit: max(limit*scale/replicas, 1), Setting: setting}
		if scale != replicas {
			space.Setting += fmt.Sprintf(" divided by %d replicas", replicas)
		}
	}
	bucketSpace := driver.Space{Used: own, Limit: bucket.Config.MaxBytes, Setting: "max_bytes"}
	if bucketSpace.Limit > 0 && (space.Limit == 0 || headroom(bucketSpace) < headroom(space)) {
		return bucketSpace, nil
	}
	return space, nil
}

// headroom returns the bytes that are free below 90% of a limit, where runs are stopped.
func headroom(space driver.Space) int64 { return space.Limit/10*9 - space.Used }

// tierOf returns the account's limits for streams with the given number of replicas. The
// reported usage counts every replica, but a tier's limits count only one replica. The
// caller must therefore multiply the limits by the result `scale`.
func tierOf(account *jetstream.AccountInfo, replicas int) (tier jetstream.Tier, scale int64) {
	if tier, ok := account.Tiers["R"+strconv.Itoa(replicas)]; ok {
		return tier, int64(replicas)
	}
	return account.Tier, 1
}

// The JetStream error codes that mean that a limit was reached.
const (
	accountFull  jetstream.ErrorCode = 10002
	serverFull   jetstream.ErrorCode = 10023
	memoryFull   jetstream.ErrorCode = 10028
	storageFull  jetstream.ErrorCode = 10047
	cannotAppend jetstream.ErrorCode = 10077 // only its description gives the cause
)

// outOfSpace reports whether a request failed at a limit of the stream, the account, the
// server or its disk.
func outOfSpace(err error) bool {
	rejected, ok := errors.AsType[*jetstream.APIError](err)
	if !ok {
		return false
	}
	switch text := rejected.Description; rejected.ErrorCode {
	case accountFull, serverFull, memoryFull, storageFull:
		return true
	case cannotAppend:
		return text == "maximum bytes exceeded" || text == "maximum messages exceeded" || strings.Contains(text, "no space left")
	default:
		return false
	}
}
