package zookeeper

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

// znodeOverhead is an estimate of the heap that a znode takes beyond its path and data.
const znodeOverhead = 300

// Space estimates the heap usage of the data, and compares it with the smallest heap among
// the servers. ZooKeeper keeps all data in memory and has no quota, so a server crashes
// when its heap is full. The limit is unknown if the servers do not publish their heap and
// data size.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	heap, endpoint := s.smallestHeap(ctx)
	if heap == 0 {
		return driver.Space{}, nil
	}
	metrics, err := s.metrics(ctx, endpoint)
	if err != nil {
		return driver.Space{}, fmt.Errorf("read the data size of %s: %w", endpoint, err)
	}
	data, _ := strconv.ParseInt(metrics["approximate_data_size"], 10, 64)
	znodes, _ := strconv.ParseInt(metrics["znode_count"], 10, 64)
	return driver.Space{Used: data + znodes*znodeOverhead, Limit: heap / 4 * 3, Setting: "three quarters of the JVM heap, -Xmx"}, nil
}

// serverHeap caches the heap size of one server.
type serverHeap struct {
	once     sync.Once
	bytes    int64
	endpoint string
}

// smallestHeap returns the smallest heap size and its endpoint, querying the servers only
// on the first call. It returns 0 if no server publishes its heap size and metrics.
func (s *store) smallestHeap(ctx context.Context) (bytes int64, endpoint string) {
	s.heap.once.Do(func() {
		ctx, cancel := context.WithTimeout(ctx, driver.AskWithin/10)
		defer cancel()
		var mu sync.Mutex
		var asking sync.WaitGroup
		for _, endpoint := range s.setup.Endpoints {
			asking.Go(func() {
				environment, _ := s.query(ctx, endpoint, "envi", "environment")
				megabytes, _ := strconv.ParseInt(strings.TrimSuffix(environment["os.memory.max"], "MB"), 10, 64)
				if megabytes <= 0 {
					return
				}
				if _, err := s.metrics(ctx, endpoint); err != nil {
					return
				}
				mu.Lock()
				defer mu.Unlock()
				if s.heap.bytes == 0 || megabytes<<20 < s.heap.bytes {
					s.heap.bytes, s.heap.endpoint = megabytes<<20, endpoint
				}
			})
		}
		asking.Wait()
	})
	return s.heap.bytes, s.heap.endpoint
}
