package runcmd

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// checkReportDirectory checks that the directory in --report exists, or can be created.
func checkReportDirectory(dir string) error {
	if dir == "" {
		return nil
	}
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return cmdenv.CheckWritable("--report", strings.TrimRight(dir, "/"))
	case !info.IsDir():
		return cmdenv.Usagef("--report %s is a file, but the HTML report of this experiment needs a directory", dir)
	}
	return cmdenv.CheckWritable("--report", dir+"/index.html")
}

// writesSlides reports whether an experiment ends with an HTML report and slides. Its name gives the
// directory, so an experiment of flags alone has them only with --report.
func writesSlides(terms design.Terms, f *runFlags) bool {
	return terms.Kind().Slides && (terms.Name != "" || f.report != "")
}

// checkReport checks that the report can be written, before the runs start.
func checkReport(a *cmdenv.App, terms design.Terms, f *runFlags) error {
	switch k := terms.Kind(); {
	case k.Slides && !k.OnePager:
		return checkReportDirectory(f.report)
	case !k.OnePager && f.report != "":
		return cmdenv.Usagef("--report needs a suite, a comparison without --repeat, or an experiment file with `scorecard`, `fail_on`, `raise` or `sizing`: " +
			"otherwise use `benchctl report -o DIR`")
	case f.report != "" && filepath.Clean(f.report) == filepath.Clean(a.ArchivePath): // the archive may not exist yet
		return cmdenv.Usagef("--report %s is the archive: name another file", f.report)
	}
	return cmdenv.CheckWritable("--report", f.report)
}

// reportDirectory returns the directory for an experiment's HTML report and slides.
func reportDirectory(a *cmdenv.App, plan *experiment.Plan, f *runFlags) string {
	if k := plan.Kind(); k.OnePager { // --report names that page
		return archiveStem(a) + "-" + format.FileName(k.Listed)
	}
	return cmp.Or(f.report, strings.TrimSuffix(reportFile(a, plan, f), ".md"))
}

// reportFile returns the file for the report of a gate or scorecard.
func reportFile(a *cmdenv.App, plan *experiment.Plan, f *runFlags) string {
	if f.report != "" {
		return f.report
	}
	name := cmp.Or(plan.Name, "capacity")
	return archiveStem(a) + "-" + format.FileName(name) + ".md"
}

// archiveStem returns the archive's path without its extension. Default output files begin with it.
func archiveStem(a *cmdenv.App) string {
	return strings.TrimSuffix(a.ArchivePath, filepath.Ext(a.ArchivePath))
}
