// Benchctl benchmarks coordination stores. It runs versioned workloads against real
// clusters, records every operation in one archive and charts the results.
//
// # Map of the files
//
// The name of a file begins with its command, as in archivecmd/merge.go for `archive merge`, or with one
// of these topics:
//
//   - cluster: existing clusters, with --endpoints and the safety review
//   - flags: flags that several commands share
//   - gate: the flags and notes of thresholds and targets
//   - hint: the remedies and commands that messages suggest
//   - main: the process, the root command and the exit codes
//   - output: terminals, escaping and written files
//   - select: SELECT arguments and their shorthand
//   - usage: errors and suggestions for a wrong command line
//
// These topics have only tests:
//
//   - bench: benchmarks of benchctl itself
//   - compat: the files, flags and jobs of earlier releases
//   - docs: the manual's commands, excerpts and images
//   - fault: fault injection, failover and recovery
//   - harness: the helpers, drivers and servers that tests share
//
// `suite run` and `bisect` share the flags and much of the code of `run`. The testscript tests are in testdata.
package cli
