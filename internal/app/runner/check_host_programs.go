package runner

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// hostNeed describes the programs that a setup needs on its node hosts.
type hostNeed struct {
	store     string
	setup     driver.Setup
	installed bool     // the plugin searches each host for its servers
	bundled   bool     // the nodes run the plugin's binary
	programs  []string // the other programs of a plugin that does not search
}

// hostNeeds asks the local plugins about each setup with remote hosts. It ignores their errors,
// which the check of the runs reports.
func (j *Job) hostNeeds(ctx context.Context) (needs []hostNeed) {
	remoteLoad := slices.ContainsFunc(j.Plan.Hosts, func(name string) bool { return name != experiment.Local })
	var runs []experiment.PlannedRun
	seen := map[string]bool{}
	for _, run := range j.Runs {
		if (remoteLoad || hasRemoteNodes(run)) && !seen[run.Deployment()] {
			seen[run.Deployment()] = true
			runs = append(runs, run)
		}
	}
	for _, runs := range byPluginProcess(runs) {
		plugin, err := j.plugins.Launch(ctx, runs[0].Store, runs[0].Env)
		if err != nil {
			continue
		}
		for _, run := range runs {
			if need, err := j.hostNeed(ctx, plugin, run); err == nil {
				needs = append(needs, need)
			}
		}
		_ = plugin.Close() // no run used the plugin, so the error does not matter
	}
	return needs
}

func (j *Job) hostNeed(ctx context.Context, plugin executor.Plugin, run experiment.PlannedRun) (hostNeed, error) {
	description, err := plugin.Setups.Describe(ctx)
	if err != nil {
		return hostNeed{}, err
	}
	setup, err := j.Plan.SetupOf(description, run)
	need := hostNeed{store: run.Store, setup: setup, installed: launcher.AsksNodeHosts(description, setup)}
	if err != nil || need.installed || !setup.RemoteNodes() || !description.Has(driver.CapabilityProvision) {
		return need, err
	}
	_, ports, err := plugin.Setups.Prepare(ctx, setup)
	if err != nil {
		return need, err
	}
	nodes, err := executor.DescribeNodes(ctx, plugin.Nodes, setup, ports, false)
	for _, n := range nodes {
		for _, process := range append(slices.Clip(n.Helpers), driver.Process{Command: n.Command}) {
			if len(process.Command) == 0 {
				continue
			}
			switch program := process.Command[0]; {
			case plugin.Own != nil && program == plugin.Own.Name:
				need.bundled = true
			case filepath.IsAbs(program) && !strings.Contains(program, "benchctl-described"), filepath.Base(program) == program:
				need.programs = append(need.programs, program) // any other path is in the node's own directory
			}
		}
	}
	return need, err
}

// checkPrograms starts the checks of the plugins and the servers.
func (c *hostCheck) checkPrograms(ctx context.Context, needs []hostNeed, optional []string) {
	for _, need := range needs {
		required := !slices.Contains(optional, need.store)
		for _, m := range c.reached(c.Plan.Hosts, allHosts) {
			c.checkPlatform(ctx, m.Host, need)
		}
		for _, m := range c.reached(need.setup.NodeHosts, need.setup.Nodes) {
			if need.bundled || need.installed {
				c.checkPlatform(ctx, m.Host, need)
			}
			if need.installed && required {
				c.once(m.Host, fmt.Sprint("servers ", need.store, need.setup.Options, need.setup.Env), func() { c.checkServers(ctx, m.Host, need) })
			}
			for _, program := range need.programs {
				c.once(m.Host, "program "+program, func() {
					c.report.Add(hostcheck.Servers, m.Host.About().Name, findProgram(ctx, m.Host, need, program))
				})
			}
		}
	}
}

// hostTask identifies one check of one host.
type hostTask struct {
	on   host.Host
	name string
}

// once starts a check of a remote host, unless an earlier setup or job has started it.
func (c *hostCheck) once(on host.Host, name string, check func()) {
	task := hostTask{on, name}
	if on != host.This && !c.hosts.started[task] {
		c.hosts.started[task] = true
		c.tasks.Go(check)
	}
}

func (c *hostCheck) checkPlatform(ctx context.Context, on host.Host, need hostNeed) {
	c.once(on, "plugin "+need.store, func() {
		c.report.Add(hostcheck.Platform, on.About().Name, c.plugins.CheckOn(ctx, on, need.store, need.setup.Env))
	})
}

func (c *hostCheck) checkServers(ctx context.Context, on host.Host, need hostNeed) {
	// checkPlatform reports a plugin that does not start, and the check of the runs any other error.
	servers, _ := c.plugins.FindServers(ctx, on, need.store, need.setup)
	for _, server := range servers {
		if server.Missing != "" {
			c.report.Add(hostcheck.Servers, server.Host, usererr.Usagef("%s", server.Missing))
		}
	}
}

// findProgram returns an error unless a host can execute a path or a name on its PATH.
func findProgram(ctx context.Context, on host.Host, need hostNeed, program string) error {
	command := host.Command{Args: []string{"/bin/sh", "-c", `test -x "$(command -v "$1")"`, "sh", program}}
	search, err := on.Start(ctx, command)
	if err != nil {
		return err
	}
	select {
	case <-search.Ended():
	case <-ctx.Done():
		return ctx.Err()
	}
	if search.How() == "exit status 0" {
		return nil
	}
	if filepath.IsAbs(program) {
		return usererr.Usagef("%s not found: install it under that path, because this %s plugin does not search the hosts", program, need.store)
	}
	return usererr.Usagef("%s not found on PATH: install it for %s", program, need.store)
}
