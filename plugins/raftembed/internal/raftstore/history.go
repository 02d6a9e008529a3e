package raftstore

import (
	"context"
	"strings"
)

// A node keeps its latest changes for watches that resume after a lost connection. These
// constants limit the number of changes and the total bytes of their keys and values.
const (
	historyLength = 1 << 14
	historyBytes  = 32 << 20
)

// ChangeKind is the type of a change to a key.
type ChangeKind string

// The kinds of change. The values are part of the protocol.
const (
	Created ChangeKind = "created"
	Changed ChangeKind = "changed"
	Deleted ChangeKind = "deleted"
)

// change is one entry of the history.
type change struct {
	revision int64
	kind     ChangeKind
	key      string
	value    []byte // shared with the entry
}

func (c *change) size() int { return len(c.key) + len(c.value) }

// record assigns the next revision to a change and adds the change to the history,
// evicting older changes if necessary. It also completes the waits that the change
// satisfies.
func (m *machine) record(c change) {
	m.revision++
	c.revision = m.revision
	m.held += c.size()
	// Evict while there are too many changes or too many bytes, but always keep the new change.
	for m.floor < m.revision-historyLength || (m.held > historyBytes && m.floor < m.revision-1) {
		m.floor++
		oldest := &m.history[m.floor%historyLength]
		m.held -= oldest.size()
		*oldest = change{}
	}
	m.history[m.revision%historyLength] = c
	switch c.kind {
	case Created:
		m.seen(c.key, true)
	case Deleted:
		m.seen(c.key, false)
	}
}

// changesAfter waits for changes below prefix that are newer than a revision. It also
// returns the last revision examined, and an upper bound on the number of changes that
// were missed because the history no longer has them. It returns early if the function
// `stopped` returns true. Code that makes `stopped` return true must then call
// [machine.wake].
func (m *machine) changesAfter(revision int64, prefix string, stopped func() bool) (found []change, upTo int64, missed int) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for {
		if revision < m.floor {
			missed += int(m.floor - revision)
			revision = m.floor
		}
		for revision < m.revision {
			revision++
			if c := m.history[revision%historyLength]; c.kind != "" && strings.HasPrefix(c.key, prefix) {
				found = append(found, c)
			}
		}
		if len(found) > 0 || missed > 0 || stopped() {
			return found, revision, missed
		}
		m.changed.Wait()
	}
}

// wake makes every blocked watch check whether it has been stopped.
func (m *machine) wake() {
	m.mu.Lock() // prevents a lost wakeup between a watch's check and its Wait
	defer m.mu.Unlock()
	m.changed.Broadcast()
}

// watch passes changes to the function `take` until ctx is cancelled, the node stops, or
// `take` returns false. It returns the last revision delivered.
func (n *node) watch(ctx context.Context, prefix string, after int64, take func([]change, int) bool) int64 {
	defer context.AfterFunc(ctx, n.machine.wake)()
	over := func() bool { return ctx.Err() != nil || n.stopped.Load() }
	for {
		changes, upTo, missed := n.machine.changesAfter(after, prefix, over)
		if over() || !take(changes, missed) {
			return after
		}
		after = upTo
	}
}
