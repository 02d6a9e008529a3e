package runcmd

import (
	"errors"
	"fmt"
	"os"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// resolveSuite returns the version that a suite's name means: the one that the command last ran if this
// release has it, or else the newest. It returns any other argument unchanged.
func resolveSuite(a *cmdenv.App, ref string, f *runFlags) string {
	suite, err := suites.Find(ref)
	if err != nil || ref != suite.Name {
		return ref
	}
	kept, err := suites.Find(f.kept.suite)
	if err == nil {
		suite = kept
	} else if design.SuiteSuccessor(f.kept.suite) != "" {
		note := fmt.Sprintf("%s, %s, has been removed, so the name means %s; check the earlier series with `benchctl history`",
			f.kept.suite, f.kept.reason(), suite.Ref())
		tables.WriteNotes(a.Stderr, "!", []string{note})
	}
	return runnableSuite(a, suite, f.nodeHosts()).Ref()
}

// runnableSuite returns an earlier version if a suite needs disk faults that are unavailable, because
// a gate cannot skip a workload.
func runnableSuite(a *cmdenv.App, suite suites.Suite, nodeHosts []string) suites.Suite {
	if suite.WithoutDiskFaults == 0 {
		return suite
	}
	err := checkDiskFaults(nodeHosts)
	if err == nil {
		return suite
	}
	older := suites.Suite{Name: suite.Name, Version: suite.WithoutDiskFaults}
	tables.WriteNotes(a.Stderr, "!", []string{fmt.Sprintf("running %s, because %s needs disk faults: %v", older.Ref(), suite.Ref(), err)})
	return older
}

// checkDiskFaults returns why disk faults cannot be injected into nodes on the given hosts.
func checkDiskFaults(nodeHosts []string) error {
	if !(experiment.PlannedRun{NodeHosts: nodeHosts}).Here() {
		return errors.New("the nodes are on other hosts")
	}
	dir, err := os.MkdirTemp("", "benchctl-disk-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	server, err := disk.Start("", disk.Options{Folder: dir})
	if err != nil {
		return err
	}
	return server.Close()
}
