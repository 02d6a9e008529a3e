package engine

import (
	"sync"
	"time"
)

// opener opens sessions at the pace of the server's answers. It starts with one at a time, allows
// one more after each quick answer, and one fewer after each slow one. A server that spends CPU
// time on every login therefore never has a queue that outlasts the timeout.
type opener struct {
	max   int
	quick time.Duration // an answer within this time, or within twice the fastest, is quick

	mu       sync.Mutex
	changed  sync.Cond
	window   int
	inFlight int
	fastest  time.Duration
}

func newOpener(maxWindow int, timeout time.Duration) *opener {
	o := &opener{max: maxWindow, quick: min(timeout/10, 500*time.Millisecond), window: 1}
	o.changed.L = &o.mu
	return o
}

// enter waits until another session may be opened. Call the result when the server has answered.
func (o *opener) enter() (leave func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.inFlight >= o.window {
		o.changed.Wait()
	}
	o.inFlight++
	began := time.Now()
	return func() { o.answered(time.Since(began)) }
}

func (o *opener) answered(took time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.fastest == 0 || took < o.fastest {
		o.fastest = took
	}
	if took <= max(o.quick, 2*o.fastest) {
		o.window = min(o.window+1, o.max)
	} else {
		o.window = max(o.window-1, 1)
	}
	o.inFlight--
	o.changed.Broadcast()
}
