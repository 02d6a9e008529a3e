package consul

import (
	"context"
	"sync/atomic"
)

// route chooses the endpoint for all connections of a session. Only a timeout reveals a frozen agent, so the
// first connection that fails moves all of them to the next endpoint, and the others need not time out too.
type route struct {
	endpoints []string
	current   atomic.Pointer[visit]
}

// visit is the time that a session spends with one endpoint.
type visit struct {
	index int             // of the endpoint
	ctx   context.Context // ends when the session leaves the endpoint
	end   context.CancelFunc
}

func newRoute(endpoints []string, first int) *route {
	r := &route{endpoints: endpoints}
	r.current.Store(r.newVisit(first))
	return r
}

func (r *route) newVisit(number int) *visit {
	ctx, cancel := context.WithCancel(context.Background())
	return &visit{index: number % max(1, len(r.endpoints)), ctx: ctx, end: cancel}
}

// leave moves the session to the next endpoint, unless another connection has already ended the visit.
func (r *route) leave(v *visit) {
	if len(r.endpoints) > 1 && r.current.CompareAndSwap(v, r.newVisit(v.index+1)) {
		v.end()
	}
}
