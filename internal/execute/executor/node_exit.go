package executor

import (
	"cmp"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func (r *running) nodeEvent(e node.LifecycleEvent) {
	e = r.side.onClock(e)
	r.journal.add(e)
	r.metrics.Load().nodeEvent(e)
	if e.OutOfMemory {
		r.failOnMemoryKill(e)
	}
	if e.Kind == node.Exited && !r.exitExpected(e.Node) {
		if n, counts := r.losses.NoteExit(e); counts {
			r.storeFailures.addCrash(e)
			_ = r.writer.LostNodes(n)
		}
	}
	switch e.Kind {
	case node.Exited:
		r.failOnExit(e)
		r.endWithoutNodes()
	case node.Restarted:
		r.mu.Lock()
		faults := r.faults
		r.mu.Unlock()
		if faults != nil { // otherwise the load has not begun
			faults.warn(warning.NodeRestarted.New(warning.Node(e.Node), warning.Detail(e.Detail)))
		}
	}
}

// exitExpected reports whether a node's exit is expected because of an active fault. Such
// a node is restarted when the fault ends.
func (r *running) exitExpected(name string) bool {
	r.mu.Lock()
	faults := r.faults
	r.mu.Unlock()
	return faults != nil && faults.mayEnd(name)
}

// endWithoutNodes stops the load after the delay lastFailures if no node is left running.
func (r *running) endWithoutNodes() {
	r.mu.Lock()
	stop := r.stop
	r.mu.Unlock()
	if stop != nil && r.noneRuns() {
		time.AfterFunc(lastFailures, func() {
			if r.noneRuns() {
				stop()
			}
		})
	}
}

// noneRuns reports whether all deployed nodes have exited and none will be restarted at
// the end of a fault.
func (r *running) noneRuns() bool {
	r.mu.Lock()
	faults := r.faults
	r.mu.Unlock()
	return r.deployment.cluster != nil && len(r.deployment.cluster.Running()) == 0 && (faults == nil || !faults.holds())
}

// lastFailures is how long a run continues after its last node exits unexpectedly. That is
// enough for in-flight operations to fail and be counted.
const lastFailures = time.Second

// failOnExit stops a run with a bulk fill when a node exits, because the cluster then does not
// hold the data. Only a disk fault explains an exit whose log names a cause.
func (r *running) failOnExit(e node.LifecycleEvent) {
	if r.exitExpected(e.Node) && (e.Cause == "" || r.run.NeedsDisks()) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stop != nil && r.run.Load.Bulk() && r.exited == nil {
		r.exited = fmt.Errorf("%s exited: %s", e.Node, cmp.Or(e.Cause, e.Detail))
		r.stop()
	}
}

// exitFailure returns the error of a run that failOnExit has stopped, and otherwise `err`. A
// violation that was found before the exit remains the run's error.
func (r *running) exitFailure(err error, violations []error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.exited == nil || len(violations) > 0 {
		return err
	}
	return r.exited
}
