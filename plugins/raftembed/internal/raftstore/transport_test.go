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
		time.Sleep(50 * time.Millisecond) // as a slow disk takes
		handled.Store(true)
	})
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() {
		heartbeat := raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{Addr: []byte("leader")}, Term: 1}
		_ = own.AppendEntries("self", own.LocalAddr(), &heartbeat, &raft.AppendEntriesResponse{}) // it gets no answer
	})
	<-arrived
	if err := own.Close(); err != nil || !handled.Load() {
		t.Errorf("closed with %v; the heartbeat was handled by then: %v", err, handled.Load())
	}
}
