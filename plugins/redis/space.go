package redis

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// keyOverhead is a generous estimate of the memory that a key needs besides its value:
	// its name, an owner key, and their hash table entries.
	keyOverhead = 512
	// valueCopies covers the allocator, which rounds a size up by as much as a quarter, and
	// the buffers of connections and replicas.
	valueCopies = 1.5
	// ceilingPercent is the percentage of maxmemory above which the driver stops sending
	// values.
	ceilingPercent = 95
)

// WriteCost returns the memory that a write needs. Old values are freed immediately.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: valueCopies, Overhead: keyOverhead}
}

// Space returns the primary's memory usage, and the lowest maxmemory of the endpoints.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	return s.spaceOf(ctx, s.shared)
}

func (s *store) spaceOf(ctx context.Context, primary rueidis.Client) (driver.Space, error) {
	fields, err := info(ctx, primary, "memory")
	if err != nil {
		return driver.Space{}, classify(fmt.Errorf("INFO memory: %w", err))
	}
	return (&node{info: fields}).space(s.replicaLimit)
}

// number returns a field of INFO that holds a size or a count.
func (n *node) number(field string) (int64, error) {
	text, ok := n.info[field]
	if !ok {
		return 0, fmt.Errorf("INFO has no field %s", field)
	}
	number, err := strconv.ParseInt(text, 10, 64)
	if err != nil || number < 0 {
		return 0, fmt.Errorf("INFO has the invalid %s %.40q", field, text)
	}
	return number, nil
}

// space returns the usage that Redis itself compares with maxmemory.
func (n *node) space(replica memoryLimit) (driver.Space, error) {
	used, err := n.number("used_memory")
	if err != nil {
		return driver.Space{}, err
	}
	if buffers, err := n.number("mem_not_counted_for_evict"); err == nil && buffers < used { // otherwise usage errs on the high side
		used -= buffers
	}
	space := driver.Space{
		Used:    used,
		Setting: "maxmemory",
		Recover: "if Redis still rejects writes, raise maxmemory, but only as far as its container or machine has memory to spare",
	}
	if n.evicts() {
		space.Recover = "check evicted_keys in INFO stats, because Redis may have evicted the keys of other clients"
	}
	space.Limit, err = n.number("maxmemory")
	switch {
	case err != nil:
		space.Unknown = err.Error()
	case replica.bytes > 0 && (space.Limit == 0 || replica.bytes < space.Limit):
		space.Limit, space.Setting = replica.bytes, "maxmemory of the replica "+replica.endpoint
	default:
		space.Unlimited = space.Limit == 0
	}
	return space, nil
}

// evicts reports whether a server may delete keys when it reaches maxmemory.
func (n *node) evicts() bool { return n.info["maxmemory_policy"] != "noeviction" }

// memoryLimit is the maxmemory of one server. The zero value is no limit.
type memoryLimit struct {
	bytes    int64
	endpoint string
}

// lowestLimit returns the lowest maxmemory of some replicas, and how many of them report the
// setting. A replica holds the same data as its primary. It enforces its limit if
// replica-ignore-maxmemory is off, and as soon as it is promoted.
func lowestLimit(replicas []*node) (lowest memoryLimit, known int64) {
	for _, n := range replicas {
		bytes, err := n.number("maxmemory")
		if err != nil {
			continue
		}
		known++
		if bytes > 0 && (lowest.bytes == 0 || bytes < lowest.bytes) {
			lowest = memoryLimit{bytes, n.endpoint}
		}
	}
	return lowest, known
}

// checkMemory rejects a full server, where even a probe could evict a key. It adds notes to g if the
// primary may evict keys, or if the limit of a replica is unknown.
func checkMemory(primary *node, replicas []*node, g *driver.Guarantees) error {
	lowest, known := lowestLimit(replicas)
	space, err := primary.space(lowest)
	if err != nil {
		return nil //nolint:nilerr // Space reports the error, and the storage guard then keeps to a small budget
	}
	if space.Limit > 0 && headroom(space) <= 0 {
		return driver.Refused(fmt.Errorf("the primary uses %d bytes, more than %d%% of %d (%s): free memory or raise the limit",
			space.Used, ceilingPercent, space.Limit, space.Setting))
	}
	if !space.Unlimited && primary.evicts() {
		policy := cmp.Or(primary.info["maxmemory_policy"], "not known")
		g.Notes = append(g.Notes, "at maxmemory the server may evict the keys of any client (maxmemory-policy "+policy+")")
	}
	if online := primary.replicas(); known < online {
		g.Notes = append(g.Notes, fmt.Sprintf("the maxmemory of %d of %d replicas is not known, and is assumed to be no lower than the primary's",
			online-known, online))
	}
	return nil
}

// headroom returns the bytes that are free below the ceiling.
func headroom(space driver.Space) int64 { return space.Limit/100*ceilingPercent - space.Used }

// memoryBudget keeps the server's memory usage below maxmemory between two calls of Space,
// also if other clients write. Redis can accept hundreds of megabytes in that time, and at the
// limit it silently evicts other clients' keys or rejects their writes.
type memoryBudget struct {
	store *store
	left  atomic.Int64 // bytes that may be written before the server is asked again
}

// reserve takes bytes from the budget. When the budget is spent, it is renewed with half
// of the server's free memory. The other half covers writes in flight and the allocator's
// rounding. A nil budget has no limit.
func (b *memoryBudget) reserve(client rueidis.Client, bytes int64) error {
	if b == nil || bytes == 0 || b.left.Add(-bytes) >= 0 {
		return nil
	}
	space, err := b.store.spaceOf(background, client)
	left := headroom(space)/2 - bytes
	switch {
	case err != nil:
		return err
	case space.Unknown != "":
		return driver.Classed(driver.Other, fmt.Errorf("write not sent: %s", space.Unknown))
	case space.Unlimited: // the limit was removed during the run
		left = 64 << 20
	case left < 0:
		return noSpace(fmt.Errorf("write not sent: it could take the server above %d%% of %d bytes (%s)", ceilingPercent, space.Limit, space.Setting))
	}
	b.left.Store(left)
	return nil
}

func noSpace(err error) error {
	return driver.Classed(driver.Other, fmt.Errorf("%w: %w", driver.ErrNoSpace, err))
}

// outOfSpace reports whether an error reply means that the server's memory or disk is full.
func outOfSpace(reply string) bool {
	return strings.HasPrefix(reply, "OOM ") || strings.Contains(reply, "OOM command not allowed") || strings.Contains(reply, "No space left on device")
}
