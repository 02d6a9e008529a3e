package executor

import (
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
)

// journal archives the node events of a run, with times relative to the run start. Events
// that occur before the start are buffered until the start time is known, and get negative
// times.
type journal struct {
	mu    sync.Mutex
	into  NoteWriter
	zero  time.Time // run start; set by begin
	early []node.LifecycleEvent
}

func (j *journal) add(e node.LifecycleEvent) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.into == nil {
		j.early = append(j.early, e)
		return
	}
	j.archive(e)
}

// begin archives the buffered events and stops buffering. Further calls do nothing.
func (j *journal) begin(zero time.Time, into NoteWriter) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.into != nil {
		return
	}
	j.zero, j.into = zero, into
	for _, e := range j.early {
		j.archive(e)
	}
	j.early = nil
}

// begun reports whether begin was called.
func (j *journal) begun() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.into != nil
}

func (j *journal) archive(e node.LifecycleEvent) {
	// Finish reports any error: see RunWriter.
	_ = j.into.Event(record.Event{At: e.At.Sub(j.zero), Kind: string(e.Kind), Node: e.Node, Detail: e.Detail})
}

// LogKept is the kind of event whose detail is the tail of a node's log.
const LogKept node.EventKind = "node-log"

func logKept(name, log string) node.LifecycleEvent {
	return node.LifecycleEvent{At: time.Now(), Kind: LogKept, Node: name, Detail: log}
}

// keepLogs archives the tail of each node's log for a failed run.
func (r *running) keepLogs() {
	if r.deployment.cluster == nil {
		return
	}
	for name, log := range r.deployment.cluster.Logs() {
		r.journal.add(r.side.onClock(logKept(name, log)))
	}
}
