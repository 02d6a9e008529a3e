package protocol

import (
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// This file divides a run among several load generators, and holds the messages with which benchctl coordinates them.
// Each type has a Message method that encodes it and a Read function that decodes it.

// Reading holds the times, on a plugin's monotonic clock, at which it received and
// answered a Clock call.
type Reading struct{ Asked, Answered time.Duration }

// Message encodes the reading.
func (r Reading) Message() *driverpb.ClockReply {
	return &driverpb.ClockReply{AskedNs: int64(r.Asked), AnsweredNs: int64(r.Answered)}
}

// ReadReading decodes a Reading.
func ReadReading(m *driverpb.ClockReply) Reading {
	return Reading{time.Duration(m.AskedNs), time.Duration(m.AnsweredNs)}
}

// Memory is a load generator's verification state, in an encoding that is private to the
// engine.
type Memory struct {
	Data   []byte
	Unsure time.Duration // uncertainty of the times in Data, due to clock offset
}

// Readiness asks a load generator to reply when it is ready to begin a phase. The index
// after the last phase stands for the end of the run.
type Readiness struct {
	Phase    int
	Memories []Memory // the other load generators' state; sent only to the one that runs thread 0
}

// Message encodes the request.
func (r Readiness) Message() *driverpb.ReadyRequest {
	return &driverpb.ReadyRequest{Phase: int32(r.Phase), Memories: memoryMessages(r.Memories)}
}

// ReadReadiness decodes a Readiness.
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

// Beginning sets the start time of a phase.
type Beginning struct {
	Phase int
	Zero  time.Duration // the run start, on the plugin's monotonic clock
	At    time.Duration // offset from Zero
}

// Message encodes the request.
func (b Beginning) Message() *driverpb.BeginRequest {
	return &driverpb.BeginRequest{Phase: int32(b.Phase), ZeroNs: int64(b.Zero), AtNs: int64(b.At)}
}

// ReadBeginning decodes a Beginning.
func ReadBeginning(m *driverpb.BeginRequest) Beginning {
	return Beginning{int(m.Phase), time.Duration(m.ZeroNs), time.Duration(m.AtNs)}
}

// Over is a load generator's report of a finished phase. Times are relative to the run
// start.
type Over struct {
	Began, Ended time.Duration
	Exhausted    bool // a thread ran out of keys, which ends the phase for all threads
}

// Message encodes the reply.
func (o Over) Message() *driverpb.BeginReply {
	return &driverpb.BeginReply{BeganNs: int64(o.Began), EndedNs: int64(o.Ended), Exhausted: o.Exhausted}
}

// ReadOver decodes an Over.
func ReadOver(m *driverpb.BeginReply) Over {
	return Over{time.Duration(m.BeganNs), time.Duration(m.EndedNs), m.Exhausted}
}

// Acknowledgements forwards the acknowledgement times of other load generators' writes,
// during a phase with watchers.
type Acknowledgements struct {
	Phase    int
	Memories []Memory // the other load generators' replies since the last call
	Over     bool     // the phase is over for all threads
}

// Message encodes the request.
func (a Acknowledgements) Message() *driverpb.AcknowledgedRequest {
	return &driverpb.AcknowledgedRequest{Phase: int32(a.Phase), Memories: memoryMessages(a.Memories), Over: a.Over}
}

// ReadAcknowledgements decodes an Acknowledgements.
func ReadAcknowledgements(m *driverpb.AcknowledgedRequest) Acknowledgements {
	return Acknowledgements{int(m.Phase), readMemories(m.Memories), m.Over}
}

// Part is the range of a run's threads that one load generator executes. A thread's number
// and operations do not depend on how the threads are divided.
type Part struct {
	First   int // number of the first thread
	Threads int
}

// Divide divides threads among load generators as evenly as possible.
func Divide(threads, generators int) []Part {
	parts := make([]Part, generators)
	for i := range parts {
		first := i * threads / generators
		parts[i] = Part{first, (i+1)*threads/generators - first}
	}
	return parts
}

// Own returns the threads that the load generator runs. That is all of them if the run has
// only one load generator.
func (r RunRequest) Own() Part {
	if r.Alone() {
		return Part{0, r.Threads}
	}
	return r.Part
}

// Watchers returns the index of the load generator's first watcher, and how many watchers
// the generator runs. Watchers are distributed in proportion to threads.
func (r RunRequest) Watchers() (first, n int) {
	all, threads := r.Load.Watchers(), max(r.Threads, 1)
	before := func(thread int) int { return (thread*all + threads - 1) / threads }
	own := r.Own()
	first = before(own.First)
	return first, before(own.First+own.Threads) - first
}

// Alone reports whether the load generator is the only one of its run.
func (r RunRequest) Alone() bool { return r.Part == Part{} }
