// Package raftstore is a replicated key-value store on hashicorp/raft. It stands for a
// typical Go service that embeds Raft. Its nodes run in the caller's process (Nodes) or
// each in a separate process (Serve). A Client opens sessions with either kind.
//
// An acknowledged write is in the log of a majority, fsynced if Config.Sync is set, and
// applied by the leader. Reads are linearizable. With Client.Local they are served by the
// session's own node instead, and are monotonic but may be stale. The state machine
// derives key existence, versions, sequence numbers and session expiry from the log alone,
// without a clock or randomness. Watches and waits survive the loss of a node.
//
// An operation whose response is lost is not retried: it fails, and may or may not have
// taken effect. Membership is fixed at the first start. There is no authentication and no
// TLS. The package does not depend on benchctl; plugins/raftembed wraps it in a driver.
//
// The package has its own log store, because raft-boltdb 2.3.1 fsyncs twice per append, and
// raft-wal 0.4.0 could not restart after a kill during truncation.
//
// plugins/raftembed/protocol.md describes the wire protocol and the log entries, and
// plugins/raftembed/log.md describes the log files.
package raftstore
