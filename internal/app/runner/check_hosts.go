package runner

import (
	"context"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkHostsFirst checks the hosts before the runs, if only the node hosts can validate some run.
// Otherwise the hosts come last, so that a mistake in the plan costs no login and no pod. The
// servers of the optional stores may be missing.
func (j *Job) checkHostsFirst(ctx context.Context, optional []string) error {
	if j.hosts.checked || !slices.ContainsFunc(j.Runs, hasRemoteNodes) {
		return nil
	}
	needs := j.hostNeeds(ctx)
	if !slices.ContainsFunc(needs, func(n hostNeed) bool { return n.installed }) {
		return nil
	}
	return j.checkAllHosts(ctx, needs, optional)
}

// hostCheck is one check of all hosts.
type hostCheck struct {
	*Job
	report hostcheck.Report
	names  []string
	// members holds the hosts of each name. A host that cannot be reached is nil.
	members map[string][]*hostcheck.Member
	tasks   sync.WaitGroup
}

// checkAllHosts checks the hosts concurrently, and returns all their problems as one error.
func (j *Job) checkAllHosts(ctx context.Context, needs []hostNeed, optional []string) error {
	c := &hostCheck{Job: j, members: map[string][]*hostcheck.Member{}}
	err := c.connect(ctx)
	if err != nil {
		return err
	}
	c.checkPrograms(ctx, needs, optional)
	var warnings []string
	network := ""
	if !j.hosts.checked {
		members := c.assignRoles()
		c.checkDataDirs(ctx, members)
		warnings = c.chooseAddresses(ctx, members)
		network = hostcheck.DescribeNetwork(members)
	}
	c.tasks.Wait()
	j.hosts.checked = true
	if err := ctx.Err(); err != nil {
		return err
	}
	if network != "" && c.report.Err() == nil && j.runner.Note != nil {
		j.runner.Note("network: " + network)
	}
	for _, text := range warnings {
		j.runner.warn(text)
	}
	return c.report.Err()
}

func (c *hostCheck) loadHosts() []string {
	if len(c.Plan.Hosts) == 0 {
		return []string{experiment.Local}
	}
	return c.Plan.Hosts
}

// connect connects to all hosts. It fails only if a name is invalid.
func (c *hostCheck) connect(ctx context.Context) error {
	c.names = slices.Clone(c.loadHosts())
	for _, run := range c.Runs {
		if hasRemoteNodes(run) {
			c.names = append(c.names, run.NodeHosts...)
		}
	}
	slices.Sort(c.names)
	c.names = slices.Compact(c.names)
	parsed := map[string]launcher.HostName{}
	for _, name := range c.names {
		if name == experiment.Local {
			c.members[name] = []*hostcheck.Member{{Host: host.This, Fixed: true}}
			continue
		}
		h, err := launcher.ParseHosts(name)
		if err != nil {
			return err
		}
		parsed[name] = h
		c.members[name] = make([]*hostcheck.Member, max(h.Pods, 1))
	}
	for name, h := range parsed {
		c.tasks.Go(func() {
			reached, err := c.hosts.Hosts(ctx, []string{name})
			c.report.Add(hostcheck.Access, "", err)
			for i, on := range reached {
				c.members[name][i] = &hostcheck.Member{Host: on, Fixed: h.Pods > 0 || h.SSH.Address != ""}
			}
		})
	}
	c.tasks.Wait()
	return nil
}

// allHosts is the limit that selects every host.
const allHosts = -1

// reached takes the first `limit` hosts that the names stand for, and returns the reachable ones among them.
func (c *hostCheck) reached(names []string, limit int) (members []*hostcheck.Member) {
	for _, name := range names {
		members = append(members, c.members[name]...)
	}
	if limit != allHosts {
		members = members[:min(len(members), limit)]
	}
	return slices.DeleteFunc(members, func(m *hostcheck.Member) bool { return m == nil })
}

// assignRoles marks the node hosts and their clients, and returns all members.
func (c *hostCheck) assignRoles() []*hostcheck.Member {
	for _, run := range c.Runs {
		clients := c.reached(slices.Concat(run.NodeHosts, c.loadHosts()), allHosts)
		for _, m := range c.reached(run.NodeHosts, allHosts) {
			m.Node = true
			for _, client := range clients {
				if client != m && !slices.Contains(m.Clients, client) {
					m.Clients = append(m.Clients, client)
				}
			}
		}
	}
	return c.reached(c.names, allHosts)
}

// chooseAddresses checks the network, and remembers the addresses that it has chosen.
func (c *hostCheck) chooseAddresses(ctx context.Context, members []*hostcheck.Member) (warnings []string) {
	warnings = hostcheck.Connect(ctx, members, &c.report)
	for name, named := range c.members {
		if m := named[0]; m != nil && m.Node && !m.Fixed {
			c.hosts.addresses.Store(name, m.Host.About().Address)
		}
	}
	return warnings
}

// warnOfMixedVersions warns before the first run if the hosts of a cluster have different versions.
func (j *Job) warnOfMixedVersions() {
	var lines []string
	for _, d := range j.declared {
		_, warnings := hostcheck.Versions(d.guarantees.Servers)
		lines = append(lines, warning.Lines(warnings)...)
	}
	slices.Sort(lines)
	for _, line := range slices.Compact(lines) {
		j.runner.warn(line)
	}
}

// checkHosts checks the hosts of the runs' load generators and nodes.
func (j *Job) checkHosts(ctx context.Context) error {
	generators := 0
	for _, name := range j.Plan.Hosts {
		h, _ := launcher.ParseHosts(name) // invalid names are rejected below
		generators += max(h.Pods, 1)
	}
	for _, run := range j.Runs {
		if err := run.CheckGenerators(generators); err != nil {
			return usererr.MarkUsage(err)
		}
	}
	if slices.ContainsFunc(j.Runs, experiment.PlannedRun.Networked) {
		if err := j.hosts.reacher.CheckNetwork(ctx); err != nil {
			return err
		}
	}
	return j.checkAllHosts(ctx, j.hostNeeds(ctx), nil)
}
