// Package runcmd has the commands that measure, and those that prepare for it or clean up after it: run, suite,
// bisect, workload, plugin, hosts and clean.
//
// Start at [Run]. Its flags are defined in flags.go and applied to an experiment in flags_apply.go, and
// execution.go executes the plan. `suite run` and `bisect` share the flags and much of the code of `run`.
package runcmd
