package comparison

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/warning"
)

// NotTakenOverWithin returns for how long the waiters waited, if the store left every lock of the row with
// its dead holder. That is the row's result, although its operations count as failed. Otherwise it returns 0.
func (r *Row) NotTakenOverWithin() (limit time.Duration) {
	if r.Ops > 0 || r.ComparedRun == nil {
		return 0
	}
	waiters := int64(0)
	for _, w := range r.WarningDetails {
		if w.Code == warning.NotTakenOver.Code && w.Phase == r.Phase && slices.Contains(w.Ops, r.Op) {
			waiters += int64(w.Numbers["waiters"])
			limit = time.Duration(w.Numbers["limit_ns"])
		}
	}
	if waiters < r.Errors {
		return 0
	}
	return limit
}

// NotTakenOverWithin returns the shortest [Row.NotTakenOverWithin] of the runs. o may be nil.
func (o *Operation) NotTakenOverWithin() time.Duration {
	if o == nil || len(o.Rows) == 0 {
		return 0
	}
	shortest := o.Rows[0].NotTakenOverWithin()
	for _, r := range o.Rows[1:] {
		shortest = min(shortest, r.NotTakenOverWithin())
	}
	return shortest
}
