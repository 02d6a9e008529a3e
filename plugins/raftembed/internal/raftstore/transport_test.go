package raftstore

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

func TestCloseWaitsForAHeartbeat(t *testing.T) {
	layer, err := listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	own := &transport{NetworkTransport: newTransport(layer, hclog.NewNullLogger())}
	arrived := make(chan struct{})
	var handled atomic.Bool
	own.SetHeartbeatHandler(func(raft.RPC) {
		close(arrived)
		time.Sleep(50 * time.Millisecond) // simulates a slow disk
		handled.Store(true)
	})
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() {
		heartbeat := raft.AppendEntriesRequest{Addr: []byte("leader"), Term: 1}
		_ = own.AppendEntries("self", own.LocalAddr(), &heartbeat, &raft.AppendEntriesResponse{}) // the handler never responds
	})
	<-arrived
	if err := own.Close(); err != nil || !handled.Load() {
		t.Errorf("Close returned %v with heartbeat handled = %v; want nil and true", err, handled.Load())
	}
}
