package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

// This file presents an experiment that repeats until its headline is decided.

// checkReportDirectory checks that the directory in --report exists, or can be created.
func checkReportDirectory(dir string) error {
	if dir == "" {
		return nil
	}
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return checkWritable("--report", strings.TrimRight(dir, "/"))
	case !info.IsDir():
		return usagef("--report %s is a file, but the HTML report of this experiment needs a directory", dir)
	}
	return checkWritable("--report", dir+"/index.html")
}

// concludeHeadline prints the result and, once the experiment has finished, writes its HTML report.
func (a *app) concludeHeadline(ctx context.Context, from *archive.Archive, r *results.Result, finished bool, f *runFlags) error {
	if err := a.printExperiment(ctx, from, r, f.asJSON); err != nil || !finished || len(r.Workloads) == 0 {
		return err
	}
	expression, err := selection.Parse(fmt.Sprintf("experiment:%d", r.Experiment))
	if err != nil {
		return err
	}
	q := results.Query{Selection: expression, Contrast: true, Needs: kinds.NeedsOf(kinds.All...)}
	compared, err := results.Of(ctx, from, q)
	if err != nil {
		return err
	}
	dir := f.report
	if dir == "" {
		dir = strings.TrimSuffix(a.reportFile(r.Plan, f), ".md")
	}
	err = a.keepEarlierReport(ctx, from, dir, r.Experiment)
	if err != nil {
		return err
	}
	return a.writeReport(ctx, from, dir, "", "", q, compared)
}
