package foreign

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

// slack is the tolerance for timestamps from the driver's process, because its clock may
// drift from ours.
const slack = time.Millisecond

// batch is a group of pipelined operations that are sent in one frame.
type batch struct {
	frame []byte
	count int
	dues  []int64 // intended start times, on the driver's clock
	done  []engine.Executed
}

// Ahead returns the maximum batch size. 1 means no pipelining.
func (s *session) Ahead() int { return s.store.ahead }

// batchBytes is the size at which a batch takes no further operations.
const batchBytes = 1 << 20

// Add adds an operation to the batch that Execute sends next.
func (s *session) Add(op sample.Op, due time.Time, key, value []byte) (room bool) {
	if s.count == 0 {
		s.frame = append(s.own.begin(), make([]byte, 8)...)
		s.dues = s.dues[:0]
	}
	shown := int64(0)
	if !due.IsZero() {
		shown = s.store.clock.shows(due)
	}
	s.count++
	s.dues = append(s.dues, shown)
	s.frame = appendOperation(s.frame, op, shown, key, value)
	return s.count < s.store.ahead && len(s.frame) < batchBytes
}

// Execute sends the batch and returns its results.
func (s *session) Execute(ctx context.Context, until time.Time) ([]engine.Executed, error) {
	sent := s.store.clock.shows(time.Now())
	order.PutUint64(s.frame[frameHead:], uint64(s.store.clock.shows(until)))
	count := s.count
	s.count = 0
	body, err := s.own.exchange(ctx, operations, s.frame, time.Until(until)+s.store.within)
	if err != nil {
		return nil, err
	}
	s.done = s.done[:0]
	last := sent - int64(slack)
	for len(body) > 0 {
		var r result
		if r, body, err = cutResult(body); err != nil {
			return nil, s.own.malformed(err)
		}
		if len(s.done) == count {
			return nil, s.own.malformed(fmt.Errorf("more results than the %d operations sent", count))
		}
		if due := s.dues[len(s.done)]; r.start < max(last, due) {
			return nil, s.own.malformed(fmt.Errorf("an operation began %v too early", time.Duration(max(last, due)-r.start)))
		}
		last = r.start + int64(r.latency)
		s.done = append(s.done, engine.Executed{Start: s.store.clock.time(r.start), Latency: r.latency, Data: r.data, Err: r.err()})
	}
	if len(s.done) == 0 {
		return nil, s.own.malformed(errors.New("no result for any operation of the batch"))
	}
	if late := last - s.store.clock.shows(time.Now()); late > int64(slack) {
		return nil, s.own.malformed(fmt.Errorf("an operation ended %v after its result was received", time.Duration(late)))
	}
	return s.done, nil
}
