// Package archive stores runs and all of their samples in one SQLite file. It is the only
// package that uses SQL.
//
// It guarantees that an accepted chunk or event reaches the file within CommitInterval and
// then survives a killed process, that a finished run is synced to disk, that summaries
// are derived only from the stored samples, and that several processes can use one archive
// concurrently. docs/reference/archive.md describes the file.
//
// Setups, guarantees and plans are opaque JSON documents here. Other packages select and
// compare runs.
//
// # Map of the files
//
// The file and its rows:
//   - archive.go, open*.go and errors.go: opening the file, checking its log, and the errors.
//   - schema*.go and upgrade*.go: schema versions, reading an older one, and migrating it.
//   - table*.go: the mapping between columns and the fields of records.
//   - write*.go: transactions, and recording, resuming and finishing experiments and runs.
//   - workload_identity.go: storing workloads, and rejecting a changed one under the same version.
//   - summarize*.go: computing summaries from samples.
//   - read*.go: reading runs and results for other packages.
//   - select*.go: the values that selections match.
//   - checksum.go and corruption*.go: run checksums, and detecting corruption during reads.
//   - secrets.go: masking passwords and other secrets.
//
// The commands:
//   - sql*.go and results_view*.go: users' queries, and the view `results`.
//   - backup*.go, import*.go, info.go, merge*.go, notes.go, prune.go, remove*.go and verify*.go: the
//     command of that name. Several of them share copy_run.go and experiment_rows.go.
//
// Each other file both writes and reads the data that it is named for, such as server_metrics.go.
package archive
