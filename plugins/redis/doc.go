// Package redis is the driver for Redis and Valkey, as one server or as a primary with
// replicas.
//
// Deployed servers differ from the defaults for these reasons:
//   - Without appendonly, writes would stay in memory until a snapshot.
//   - Snapshots are off, because they would fork the server in only some runs.
//   - The default of repl-diskless-sync-delay delays the first replica by 5 s.
//   - Protected mode is off, because remote hosts connect without a password.
//
// Writes wait for replicas with WAIT, because WAITAOF makes every write very slow in Valkey
// 8.0.1. List scans the whole server, because a sorted index of the keys would double the
// writes of each create and delete.
package redis
