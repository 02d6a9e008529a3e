package main

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

// checkReport checks that the report can be written, before the runs start.
func (a *app) checkReport(terms experimentplan.Terms, f *runFlags) error {
	switch k := terms.Kind(); {
	case k.Slides && !k.OnePager:
		return checkReportDirectory(f.report)
	case !k.OnePager && f.report != "":
		return usagef("--report needs a suite, or an experiment file with `scorecard`, `fail_on`, `raise` or `sizing`: otherwise use `benchctl report -o DIR`")
	case f.report != "" && filepath.Clean(f.report) == filepath.Clean(a.archivePath): // the archive may not exist yet
		return usagef("--report %s is the archive: name another file", f.report)
	}
	return checkWritable("--report", f.report)
}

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

// reportDirectory returns the directory for an experiment's HTML report and slides.
func (a *app) reportDirectory(plan *experiment.Plan, f *runFlags) string {
	if k := plan.Kind(); k.OnePager { // --report names that page
		return strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath)) + "-" + format.FileName(k.Listed)
	}
	return cmp.Or(f.report, strings.TrimSuffix(a.reportFile(plan, f), ".md"))
}

// reportFile returns the file for the report of a gate or scorecard.
func (a *app) reportFile(plan *experiment.Plan, f *runFlags) string {
	return cmp.Or(f.report, strings.TrimSuffix(a.archivePath, filepath.Ext(a.archivePath))+"-"+format.FileName(cmp.Or(plan.Name, "capacity"))+".md")
}
