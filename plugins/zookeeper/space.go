package zookeeper

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// znodeOverhead is an estimate of the heap that a znode takes beyond its path and data.
	znodeOverhead = 400
	// heapPerByte is the most heap that a byte of data can take. G1, the JVM's default
	// collector, gives an array of half a region or more ("humongous") whole regions. Servers
	// report only the total size of their data, so all of it has to be counted at this rate.
	heapPerByte = 2

	// committedLogLength is the number of transactions that a server keeps in memory for
	// followers that lag: one more than the default of commitLogCount. For each transaction it
	// holds the request as received, the decoded transaction and the encoded proposal.
	committedLogLength = 501
	committedLogCopies = 3
	// responseCacheLength is the number of znodes whose last getData response a server keeps
	// (maxResponseCacheSize), which is one more copy of their values.
	responseCacheLength = 400
)

// WriteCost returns the heap that a write takes. A request that is still queued has no more
// copies than one in the committed log.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{
		Copies: heapPerByte, Overhead: znodeOverhead,
		Recent: committedLogLength, RecentCopies: (committedLogCopies + 1) * heapPerByte,
	}
}

// Space estimates the heap usage of the data tree, and compares it with the smallest heap
// among the endpoints. ZooKeeper keeps all data in memory, so a server crashes when its heap
// is full. ClickHouse Keeper has no heap, so only its machine limits it.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	used, err := s.treeSize(ctx)
	if err != nil && !s.sizeKnown.Load() && s.isKeeper(ctx) {
		return driver.Space{Unlimited: true}, nil
	}
	if err != nil {
		return driver.Space{}, err
	}
	s.sizeKnown.Store(true)
	heap, err := s.smallestHeap(ctx)
	if err != nil && s.isKeeper(ctx) {
		return driver.Space{Used: used, Unlimited: true, Estimated: true}, nil
	}
	space := driver.Space{Used: used, Recover: "raise the quota of the key prefix (listquota, setquota)"}
	if err != nil {
		space.Unknown = err.Error()
	} else {
		space.Limit = heap / 4 * 3
		space.Setting = "three quarters of the JVM heap, -Xmx"
		space.Estimated = true
	}
	return space, nil
}

// treeSize estimates the heap usage of the data tree. All servers hold the same tree, so it
// keeps asking one endpoint until that endpoint fails.
func (s *store) treeSize(ctx context.Context) (int64, error) {
	var first error
	for range s.setup.Endpoints {
		endpoint := s.setup.Endpoints[int(s.sizeSource.Load())%len(s.setup.Endpoints)]
		metrics, err := s.metrics(ctx, endpoint)
		if err == nil {
			var size int64
			if size, err = parseTreeSize(metrics); err == nil {
				return size, nil
			}
		}
		first = cmp.Or(first, fmt.Errorf("read the data size of %s: %w", endpoint, err))
		s.sizeSource.Add(1)
		if ctx.Err() != nil {
			break
		}
	}
	return 0, first
}

func parseTreeSize(metrics map[string]string) (int64, error) {
	data, err := positiveMetric(metrics, "approximate_data_size")
	if err != nil {
		return 0, err
	}
	znodes, err := positiveMetric(metrics, "znode_count")
	if err != nil {
		return 0, err
	}
	return data*heapPerByte + znodes*znodeOverhead, nil
}

// largestSize bounds the sizes that are plausible, and keeps their products from overflowing.
const largestSize = 1 << 50

// positiveMetric parses a metric that is above zero even on an empty server. With the
// Prometheus metrics provider, servers print integers as Java doubles, such as 1.25E7.
func positiveMetric(metrics map[string]string, name string) (int64, error) {
	text, ok := metrics[name]
	if !ok {
		return 0, fmt.Errorf("the server does not report %s", name)
	}
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(value) || value < 1 || value > largestSize {
		return 0, fmt.Errorf("invalid %s %.40q", name, text)
	}
	return int64(value), nil
}

// serverHeap caches the result of [store.smallestHeap].
type serverHeap struct {
	mu    sync.Mutex
	bytes int64
	err   error
}

// smallestHeap returns the smallest heap size, or an error unless every endpoint reports its
// own. It asks the servers again only if they ran out of time.
func (s *store) smallestHeap(ctx context.Context) (int64, error) {
	s.heap.mu.Lock()
	defer s.heap.mu.Unlock()
	if s.heap.bytes > 0 || s.heap.err != nil {
		return s.heap.bytes, s.heap.err
	}
	sizes, errs := make([]int64, len(s.setup.Endpoints)), make([]error, len(s.setup.Endpoints))
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin/2)
	defer cancel()
	var asking sync.WaitGroup
	for i, endpoint := range s.setup.Endpoints {
		asking.Go(func() {
			environment, err := s.query(ctx, endpoint, "envi", "environment")
			if err == nil {
				sizes[i], err = parseHeap(environment)
			}
			if err != nil {
				errs[i] = fmt.Errorf("read the heap size of %s: %w", endpoint, err)
			}
		})
	}
	asking.Wait()
	if err := cmp.Or(errs...); err != nil {
		if ctx.Err() == nil {
			s.heap.err = err
		}
		return 0, err
	}
	s.heap.bytes = slices.Min(sizes)
	return s.heap.bytes, nil
}

// parseHeap returns the maximum heap size in a server's environment. A JVM that has no maximum
// reports the largest long, which says nothing about the memory of its machine.
func parseHeap(environment map[string]string) (int64, error) {
	const name = "os.memory.max"
	text, ok := environment[name]
	if !ok {
		return 0, fmt.Errorf("the server does not report %s", name)
	}
	number, ok := strings.CutSuffix(text, "MB")
	megabytes, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
	if !ok || err != nil || megabytes <= 0 || megabytes > largestSize>>20 {
		return 0, fmt.Errorf("invalid %s %.40q", name, text)
	}
	return megabytes << 20, nil
}
