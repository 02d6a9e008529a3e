// Package raftembedtest plants a bug in the raftembed nodes that tests deploy. No released
// binary links it.
package raftembedtest

import "github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"

// AnswerWhenDeposed makes the nodes of this process serve reads without confirming their
// leadership with a majority, so that a deposed leader returns stale data.
func AnswerWhenDeposed() { raftstore.AnswerWhenDeposed() }
