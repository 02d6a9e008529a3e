package raftstore

import "github.com/hashicorp/raft"

// deposedAnswers enables a deliberate bug; see AnswerWhenDeposed.
var deposedAnswers bool

// AnswerWhenDeposed plants a stale-read bug in the nodes of this process, for tests that
// must detect it. A leader serves reads without confirming its leadership, and keeps doing
// so after it is deposed, until it learns of the next leader. Call it before starting any
// node.
func AnswerWhenDeposed() { deposedAnswers = true }

// skipsReadIndex reports whether the bug is enabled and the node believes that it is the
// leader.
func (n *node) skipsReadIndex() bool {
	if !deposedAnswers {
		return false
	}
	if n.raft.State() == raft.Leader {
		n.led.Store(true)
		return true
	}
	_, known := n.leader()
	return !known && n.led.Load()
}
