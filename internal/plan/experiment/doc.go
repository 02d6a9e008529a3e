// Package experiment plans and executes runs. It parses experiment files, expands their
// lists into combinations, and orders the runs so that performance drift favours no store.
// For each run it deploys the store, executes the load and archives the results. It also
// resumes interrupted experiments. It uses plugins and the archive only through the
// interfaces in plugin.go and archive.go.
//
// # Map of the files
//
// A file's name begins with its topic:
//
//   - experimentfile*, exclude.go: parsing an experiment file into a [Spec], and excluding runs
//   - plan*: expanding a spec into a [Plan], its estimated duration and its archived form
//   - suite*: adapting a suite's defaults, and the runs around its main setup
//   - check*: rejecting a plan before it runs
//   - existing*: the guards of existing clusters
//   - secrets_masking.go: masking secrets in the archive, and restoring them
//   - execute*, resume.go, extend.go: the [executor.Executor], and continuing an archived experiment
//   - scheduler*: choosing the next round, also with a budget or until decided
//   - capacity*, sizing*: the steps of a search
//   - paired*: rounds whose sides take turns
//   - run*, warmup*, monitor/throughput_rising.go: executing one run, its warnings and its warm-up
//   - deployment*, datadir*, node*: clusters, their data directories, and their nodes' events
//   - hardware*, network.go: emulated disks, cores and networks
//   - hosts*: remote hosts, several load generators, and what happens if a host stalls or is lost
//   - fault*, failover*: injecting faults, and timing the recovery
//   - measure*: resource usage, CPU saturation, background load, server metrics and profiles
//   - guarantees*, leases*, executor/stale_reads.go: checking the store's guarantees
//   - archive*, plugin.go: the interfaces to the archive and to plugins
package experiment
