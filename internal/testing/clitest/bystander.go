package clitest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
)

// Bystander is another client of a cluster, which shares no code with benchctl's driver. It
// holds keys with history, a lease and a watch, as far as the store has them.
type Bystander struct {
	// state returns all that the client can see: every key of the cluster, its own old
	// revisions, all leases, the members and the leader.
	state func() map[string]string
	// Write changes the watched key.
	Write func(value string)
	// Next waits for the next event of the watch, and returns the key's value.
	Next func() string

	before map[string]string
}

// ExpectUndisturbed fails the test if anything has changed or was left behind.
func (b *Bystander) ExpectUndisturbed(t *testing.T) {
	t.Helper()
	if diff := cmp.Diff(b.before, b.state()); diff != "" {
		t.Errorf("the cluster has changed (-before +after):\n%.4000s", diff)
	}
	value := "written at " + time.Now().String()
	b.Write(value)
	if got := b.Next(); got != value {
		t.Errorf("the watch delivered %q, want %q", got, value)
	}
	b.before = b.state()
}

// SharedStore describes how to start a cluster that benchctl shares with a bystander.
type SharedStore struct {
	driver.Driver
	Setup   driver.Setup // of the deployment
	Session string       // the session timeout of benchctl's clients, if the store has one
	Join    func(t *testing.T, endpoints []string) *Bystander
	AtLeast int // the number of workloads that must run
}

// Enter connects the bystander.
func (s SharedStore) Enter(t *testing.T, endpoints []string) *Bystander {
	t.Helper()
	b := s.Join(t, endpoints)
	b.before = b.state()
	b.ExpectUndisturbed(t) // proves that the checks work before benchctl runs
	return b
}

// receive waits for the next event of a watch.
func receive[Event any](t *testing.T, events <-chan Event) (event Event) {
	t.Helper()
	select {
	case event, open := <-events:
		if !open {
			t.Fatal("the watch has ended")
		}
		return event
	case <-time.After(2 * time.Minute):
		t.Fatal("the watch delivers nothing")
		return event
	}
}
