package hardware

import "math"

const (
	// From this utilization on, the queue of a thread has no useful bound.
	threadsOverloaded = 0.8
	// A rate search stops short of overload, because queueing breaks its latency target first.
	threadsBusy = 0.5
	// Concurrent writes that share a sync take up to twice as long as a single write. A service time
	// that grows by more than this factor shows a queue inside the store.
	maxServiceGrowth = 3
)

// OpenLoop describes threads that execute operations at a fixed rate. A thread executes one
// operation at a time, so further arrivals queue in the load generator, however idle the store is.
type OpenLoop struct {
	Threads int
	Rate    float64 // arrivals per second, of all threads together
	Service float64 // the typical service time, in nanoseconds
	Pooled  bool    // any idle thread takes the next arrival
}

// Concurrency returns the mean number of operations in flight that the rate needs, by Little's law.
func (o OpenLoop) Concurrency() float64 { return o.Rate * o.Service / 1e9 }

func (o OpenLoop) utilization() float64 { return o.Concurrency() / float64(o.Threads) }

// Overloaded reports whether the threads are too few to sustain the rate.
func (o OpenLoop) Overloaded() bool { return o.utilization() >= threadsOverloaded }

// Busy reports whether the threads may have ended a rate search at this rate.
func (o OpenLoop) Busy() bool { return o.utilization() >= threadsBusy }

// SlowedSince reports whether the store has become much slower than under a lighter load.
func (o OpenLoop) SlowedSince(light OpenLoop) bool {
	return o.Service > maxServiceGrowth*light.Service
}

// queue returns the probability that an arrival waits, and the mean wait of those that do. A pool is
// one M/M/c queue (Erlang's C formula). Otherwise each thread is an M/M/1 queue.
func (o OpenLoop) queue() (probability, wait float64) {
	servers := 1.0
	if o.Pooled {
		servers = float64(o.Threads)
	}
	busy := servers * o.utilization()
	blocked := 1.0
	for n := 1.0; n <= servers; n++ {
		blocked = busy * blocked / (n + busy*blocked)
	}
	return blocked / (1 - o.utilization()*(1-blocked)), o.Service / (servers - busy)
}

// MeanWait estimates how many nanoseconds an arrival waits for a thread.
func (o OpenLoop) MeanWait() float64 {
	if o.Overloaded() {
		return math.Inf(1)
	}
	probability, wait := o.queue()
	return probability * wait
}

// TailWait is like [OpenLoop.MeanWait], for the wait that a fraction of the arrivals exceeds.
func (o OpenLoop) TailWait(fraction float64) float64 {
	if o.Overloaded() {
		return math.Inf(1)
	}
	probability, wait := o.queue()
	return wait * max(0, math.Log(probability/fraction))
}
