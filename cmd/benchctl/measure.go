package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/experiment"
)

// A specSource returns the experiment that a command's arguments and flags describe, followed by
// the earlier versions that it may fall back to.
type specSource func(args []string) ([]experiment.Spec, error)

// measureWith gives a command the flags and the action of `run`. Such commands differ only in where
// their experiment comes from.
func (a *app) measureWith(cmd *cobra.Command, f *runFlags, source specSource) {
	f.register(cmd)
	a.registerKube(cmd.Flags())
	a.notesFlag(cmd)
	a.specSources[cmd] = func(args []string) ([]experiment.Spec, error) {
		if err := checkWorkloadFlag(cmd, args); err != nil {
			return nil, err
		}
		f.archived = a.archivedWorkloads(cmd.Context())
		return source(args)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		given := cmd.Flags().Changed
		if f.preset != "" && f.plot == "" {
			return usagef("--preset needs --plot FILE")
		}
		if err := f.checkPlot(); err != nil {
			return err
		}
		if given("resume") {
			if err := checkResumeFlags(cmd.Flags(), args); err != nil {
				return err
			}
			return a.resume(cmd.Context(), f, given("repeat"))
		}
		for _, name := range []string{"trust-plan", "allow-changed-plugin"} {
			if given(name) {
				return usagef("--%s needs --resume EXPERIMENT", name)
			}
		}
		f.kept = a.readKeptVersions(cmd.Context())
		specs, err := a.specSources[cmd](args)
		if err != nil {
			return fmt.Errorf("%w%s", err, a.storeMeant(cmd, args))
		}
		if note := f.kept.describe(specs[0], args); note != "" {
			fmt.Fprintln(a.stderr, note)
		}
		a.noteOrigins(f.archived, specs[0].Workloads)
		return a.run(cmd.Context(), f, specs[0], specs[1:]...)
	}
}

// checkPlot checks --preset and --plot before the runs start.
func (f *runFlags) checkPlot() error {
	if _, err := withPreset(chart.Slide, f.preset); err != nil || f.plot == "" {
		return err
	}
	if err := checkOutput("--plot", f.plot); err != nil {
		return err
	}
	if _, err := chart.ParseFormat(f.plot); err != nil {
		return &usageError{err}
	}
	return checkWritable("--plot", f.plot)
}
