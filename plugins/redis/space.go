package redis

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// keyOverhead is a generous estimate of the memory that a key needs besides its value:
	// its name, an owner key, and their hash table entries.
	keyOverhead = 1 << 10
	// ceilingPercent is the percentage of maxmemory above which the driver stops sending
	// values.
	ceilingPercent = 95
)

// Space returns the primary's memory usage and maxmemory; replicas ignore that limit by
// default. The limit is unknown to a user who may not call INFO.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	fields, err := info(ctx, s.shared, "memory")
	if err != nil && errorCode(err) == "" {
		return driver.Space{}, classify(err)
	}
	return (&node{info: fields}).space(), nil
}

// space returns the usage that Redis itself compares with maxmemory.
func (n *node) space() driver.Space {
	bytes := func(field string) int64 {
		number, _ := strconv.ParseInt(n.info[field], 10, 64) // 0 if it is missing
		return number
	}
	return driver.Space{Used: bytes("used_memory") - bytes("mem_not_counted_for_evict"), Limit: bytes("maxmemory"), Setting: "maxmemory"}
}

// headroom returns the bytes that are free below the ceiling.
func headroom(space driver.Space) int64 { return space.Limit/100*ceilingPercent - space.Used }

// memoryBudget keeps the server's memory usage below maxmemory between two calls of Space.
// Redis can accept hundreds of megabytes in that time, and at the limit it silently evicts
// other clients' keys or rejects their writes.
type memoryBudget struct {
	left atomic.Int64 // bytes that may be written before the server is asked again
}

// reserve takes bytes from the budget. When the budget is spent, it is renewed with half
// of the server's free memory. The other half covers writes in flight and the allocator's
// rounding. A nil budget has no limit.
func (b *memoryBudget) reserve(client rueidis.Client, bytes int64) error {
	if b == nil || bytes == 0 || b.left.Add(-bytes) >= 0 {
		return nil
	}
	fields, err := info(background, client, "memory")
	if err != nil {
		return err
	}
	space := (&node{info: fields}).space()
	left := headroom(space)/2 - bytes
	if space.Limit > 0 && left < 0 {
		return driver.Classed(driver.Other, fmt.Errorf("write not sent: it could take the server above %d%% of its maxmemory of %d bytes", ceilingPercent, space.Limit))
	}
	b.left.Store(left)
	return nil
}
