package protocol

import (
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// What benchctl and a load generator say to each other that is one of several. The two
// functions that stand together are the two directions of one message.

// Reading is what a plugin's monotonic clock showed when it was asked for it.
type Reading struct{ Asked, Answered time.Duration }

// Message returns the reading as it is sent.
func (r Reading) Message() *driverpb.ClockReply {
	return &driverpb.ClockReply{AskedNs: int64(r.Asked), AnsweredNs: int64(r.Answered)}
}

// ReadReading reads a reading that was sent.
func ReadReading(m *driverpb.ClockReply) Reading {
	return Reading{time.Duration(m.AskedNs), time.Duration(m.AnsweredNs)}
}

// Memory is what the threads of a load generator remember of their operations, in a form
// of the engine's own.
type Memory struct {
	Data   []byte
	Unsure time.Duration // its times may be off by so much
}

// Readiness asks for a load generator that could begin a phase. The position after the
// last phase is the run's end.
type Readiness struct {
	Phase    int
	Memories []Memory // of the others, to the load generator of thread 0
}

// Message returns the request as it is sent.
func (r Readiness) Message() *driverpb.ReadyRequest {
	return &driverpb.ReadyRequest{Phase: int32(r.Phase), Memories: memoryMessages(r.Memories)}
}

// ReadReadiness reads a request that was sent.
func ReadReadiness(m *driverpb.ReadyRequest) Readiness {
	return Readiness{Phase: int(m.Phase), Memories: readMemories(m.Memories)}
}

func memoryMessages(memories []Memory) (messages []*driverpb.Memory) {
	for _, m := range memories {
		messages = append(messages, &driverpb.Memory{Memory: m.Data, UnsureNs: int64(m.Unsure)})
	}
	return messages
}

func readMemories(messages []*driverpb.Memory) (memories []Memory) {
	for _, m := range messages {
		memories = append(memories, Memory{m.GetMemory(), time.Duration(m.GetUnsureNs())})
	}
	return memories
}

// Beginning names the moment at which a phase begins.
type Beginning struct {
	Phase int
	Zero  time.Duration // of the run, on the plugin's monotonic clock
	At    time.Duration // from the zero
}

// Message returns the request as it is sent.
func (b Beginning) Message() *driverpb.BeginRequest {
	return &driverpb.BeginRequest{Phase: int32(b.Phase), ZeroNs: int64(b.Zero), AtNs: int64(b.At)}
}

// ReadBeginning reads a request that was sent.
func ReadBeginning(m *driverpb.BeginRequest) Beginning {
	return Beginning{int(m.Phase), time.Duration(m.ZeroNs), time.Duration(m.AtNs)}
}

// Over is how a phase went at one load generator. Times count from the run's zero.
type Over struct {
	Began, Ended time.Duration
	Exhausted    bool // a thread had no key left, which ends the phase for all
}

// Message returns the reply as it is sent.
func (o Over) Message() *driverpb.BeginReply {
	return &driverpb.BeginReply{BeganNs: int64(o.Began), EndedNs: int64(o.Ended), Exhausted: o.Exhausted}
}

// ReadOver reads a reply that was sent.
func ReadOver(m *driverpb.BeginReply) Over {
	return Over{time.Duration(m.BeganNs), time.Duration(m.EndedNs), m.Exhausted}
}

// Acknowledgements pass on, while a phase with watchers is on, when other load generators'
// writes were acknowledged.
type Acknowledgements struct {
	Phase    int
	Memories []Memory // what the others have replied since the last call
	Over     bool     // the phase is over for all threads
}

// Message returns the request as it is sent.
func (a Acknowledgements) Message() *driverpb.AcknowledgedRequest {
	return &driverpb.AcknowledgedRequest{Phase: int32(a.Phase), Memories: memoryMessages(a.Memories), Over: a.Over}
}

// ReadAcknowledgements reads a request that was sent.
func ReadAcknowledgements(m *driverpb.AcknowledgedRequest) Acknowledgements {
	return Acknowledgements{int(m.Phase), readMemories(m.Memories), m.Over}
}
