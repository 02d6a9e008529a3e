package syncdelay

import (
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/model/hardware"
)

// Delay says how long syncs take. At most one field is set, and the zero value adds no delay.
type Delay struct {
	// Fixed is the minimum duration of every sync.
	Fixed time.Duration
	// Disk is the mean fdatasync time of etcd's usual fio test on the emulated disk. A sync then takes
	// as long as ext4 would need on that disk: one device write for the data, and a journal commit if
	// metadata must become durable too.
	Disk time.Duration
}

// work is what a sync has to write.
type work struct{ data, metadata bool }

// batches schedules an operation that runs one at a time, and serves all requests that arrived
// before its start. Times are on the monotonic clock.
type batches struct {
	mu         sync.Mutex
	start, end time.Duration // of the last batch
}

// join returns when a request that arrives at a time is complete.
func (b *batches) join(at, duration time.Duration) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	if at > b.start {
		b.start = max(at, b.end)
		b.end = b.start + duration
	}
	return b.end
}

// schedule is the state of one file on the emulated disk.
type schedule struct {
	writeback batches
	durable   time.Duration // when its latest sync ends
}

// add returns when a sync ends. Writes to different files overlap, but they share the journal.
func (s *schedule) add(began time.Duration, w work, write time.Duration, journal *batches) time.Duration {
	end := began
	if w.data {
		end = s.writeback.join(end, write)
	}
	if w.metadata {
		end = journal.join(end, hardware.WritesPerCommit*write)
	}
	s.durable = max(s.durable, end)
	return s.durable
}
