package protocol

import (
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// Turn lets the load generator of a paired run take its next step. The steps are: open the
// store; for each stage, execute it and then verify it; close the store. A measured phase
// is divided into time slices, and each slice takes one turn. The fields of Turn apply
// only to turns that execute a slice.
type Turn struct {
	Slice time.Duration // how long threads keep starting operations
	Last  bool          // the phase ends after this slice, which may be empty
}

// Message encodes the request.
func (t Turn) Message() *driverpb.TurnRequest {
	return &driverpb.TurnRequest{SliceNs: int64(t.Slice), Last: t.Last}
}

// ReadTurn decodes a Turn.
func ReadTurn(m *driverpb.TurnRequest) Turn { return Turn{time.Duration(m.SliceNs), m.Last} }

// TurnResult is the state of a load generator after a turn.
type TurnResult struct {
	At       time.Duration // the run's clock, which is stopped until the next turn
	Ops      int64         // operations executed in the turn
	More     bool          // the next turn is another slice of the same phase
	Finished bool          // the run is over; the other fields are zero
}

// Message encodes the reply.
func (r TurnResult) Message() *driverpb.TurnReply {
	return &driverpb.TurnReply{AtNs: int64(r.At), Ops: r.Ops, More: r.More, Finished: r.Finished}
}

// ReadTurnResult decodes a TurnResult.
func ReadTurnResult(m *driverpb.TurnReply) TurnResult {
	return TurnResult{time.Duration(m.AtNs), m.Ops, m.More, m.Finished}
}

// Stopwatch is the clock of a paired run, which advances only during the run's own turns.
// The zero value is stopped at 0. It is safe for concurrent use.
type Stopwatch struct {
	mu      sync.Mutex
	at      time.Duration
	started time.Time // zero while it is stopped
}

// Start lets a stopped clock advance.
func (s *Stopwatch) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.started.IsZero() {
		s.started = time.Now()
	}
}

// StopAt stops the clock and sets it.
func (s *Stopwatch) StopAt(at time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.at, s.started = at, time.Time{}
}

// Elapsed reads the clock.
func (s *Stopwatch) Elapsed() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.started.IsZero() {
		return s.at
	}
	return s.at + time.Since(s.started)
}
