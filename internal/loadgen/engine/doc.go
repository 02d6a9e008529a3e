// Package engine executes a run inside a plugin's process. It opens the store and the
// sessions, runs the threads phase by phase, encodes their samples, and verifies
// afterwards that the store holds the writes that it acknowledged.
//
// Between two operations a thread allocates nothing, takes no lock, makes no system call
// and sends on no channel. No sample is ever dropped: a thread whose buffer is full waits,
// and the run reports for how long.
//
// # Map of the files
//
// A run begins in engine.go. stage.go goes through its phases, phase.go runs one of them, and
// thread.go is the closed loop of one thread. Most other files are named for a field of a workload,
// or begin with one of these topics:
//
//   - alarm: the timers on which threads sleep
//   - live_clients: live clients, lost leases and the load generator's limits
//   - op: the requests of each operation, and their failures
//   - sample: the buffers between the threads and benchctl
//   - session: opening sessions, and their lost connections and expiries
//   - storage: the storage guard on an existing cluster
//   - verify: one file or more for each verified property
//   - warmup: the automatic warm-up and its test for steady state
//   - watch: watchers and the delay of their events
package engine
