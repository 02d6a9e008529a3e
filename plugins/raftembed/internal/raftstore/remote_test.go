package raftstore

import (
	"context"
	"testing"
	"time"
)

// lateContext is past its deadline, but its timer has not fired yet.
type lateContext struct {
	context.Context
	deadline time.Time
}

func (c lateContext) Deadline() (time.Time, bool) { return c.deadline, true }

func TestSessionLeavesANodeWhoseDialTimedOut(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	now := time.Now()
	r := &remote{endpoints: []string{"127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"}}
	err := r.connect(lateContext{ctx, now.Add(-time.Second)}, now)
	if err == nil || r.index != 1 {
		t.Errorf("the next node is %d, want 1; error %v", r.index, err)
	}
}
