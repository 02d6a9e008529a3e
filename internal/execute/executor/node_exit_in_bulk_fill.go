package executor

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/internal/deploy/node"
)

// failOnExit stops a run with a bulk fill when a node exits, because the cluster then does not
// hold the data. Only a disk fault explains an exit whose log names a cause.
func (r *running) failOnExit(e node.Event) {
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
