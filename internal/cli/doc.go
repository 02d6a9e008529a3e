// Package cli is benchctl's command line. It has the root command, the help, shell completion, and the
// errors and suggestions for a wrong command line. Start at [Main], and at NewRoot, which lists the commands.
//
// The commands are in runcmd, reportcmd and archivecmd, which do not import each other. All of them build on
// cmdenv, and the first two show their results through present.
//
// The end-to-end tests of all commands are here, and the testscript tests are in testdata. The name of a
// test file begins with its command, or with a topic such as:
//
//   - bench: benchmarks of benchctl itself
//   - cluster: existing clusters, with --endpoints and the safety review
//   - compat: the files, flags and jobs of earlier releases
//   - docs: the manual's commands, excerpts and images
//   - fault: fault injection, failover and recovery
//   - gate: thresholds and targets
//   - harness: the helpers, drivers and servers that tests share
//   - hint: the remedies and commands that messages suggest
package cli
