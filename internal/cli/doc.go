// Package cli is benchctl's command line. It has the root command, the help, shell completion, and the
// errors and suggestions for a wrong command line. Start at [Main], and at [NewRoot], which lists the commands.
//
// The commands are in runcmd, reportcmd and archivecmd. All of them build on cmdenv, and the first two
// show their results through present.
//
// The end-to-end tests are in internal/e2e, in the packages answers, archives, clusters, runs, usage and
// benchmarks. Their harness is internal/testing/clitest, and testdata here has only the fixtures that several
// packages share. Programs need only [Main]: the other names are exported for those tests.
package cli
