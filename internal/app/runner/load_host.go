package runner

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// This file examines existing clusters from the host of the first load generator. From this
// machine, their endpoints may be unreachable, or lead to other servers.

// loadHostName returns the host of the first load generator, or "" if that is this machine.
func (j *Job) loadHostName() string {
	if len(j.Plan.Hosts) == 0 || j.Plan.Hosts[0] == experiment.Local {
		return ""
	}
	return j.Plan.Hosts[0]
}

// loadHost connects to the host of the first load generator. It returns nil for this machine.
func (j *Job) loadHost(ctx context.Context) (host.Host, error) {
	name := j.loadHostName()
	if name == "" {
		return nil, nil
	}
	reached, err := j.hosts.Hosts(ctx, []string{name})
	if err != nil {
		return nil, err
	}
	return reached[0], nil
}

// startOnLoadHost starts a run's plugin on the host of the first load generator.
func (j *Job) startOnLoadHost(ctx context.Context, run experiment.PlannedRun) (*launch.Plugin, error) {
	on, err := j.loadHost(ctx)
	if err != nil {
		return nil, err
	}
	return j.plugins.Start(ctx, on, run.Store, run.Env)
}

// checkResumedPlugin compares the binary that will generate a store's load with that of the
// completed runs. On a host of another platform, that binary is not the local one.
func (j *Job) checkResumedPlugin(ctx context.Context, store string, local executor.Identity) (warning string, err error) {
	if len(j.Earlier.Complete) == 0 || j.loadHostName() == "" {
		return j.Earlier.CheckPlugin(store, local.SHA256)
	}
	on, err := j.loadHost(ctx)
	if err != nil {
		return "", err
	}
	path, err := j.plugins.FindOn(on, store)
	if err != nil {
		return "", err
	}
	sum, err := launch.Sum(path)
	if err != nil {
		return "", err
	}
	return j.Earlier.CheckPlugin(store, sum)
}

// launch launches the plugin that checks a run, and other runs with the same store and environment.
func (j *Job) launch(ctx context.Context, run experiment.PlannedRun) (executor.Plugin, error) {
	plugin, err := j.plugins.Launch(ctx, run.Store, run.Env)
	if err != nil || j.loadHostName() == "" {
		return plugin, err
	}
	p := &remotePreparer{Preparer: plugin.Setups, job: j, run: run}
	closeLocal := plugin.Close
	plugin.Setups = p
	plugin.Close = func() error { return errors.Join(p.close(), closeLocal()) }
	return plugin, nil
}

// remotePreparer passes the questions about existing clusters to a second plugin process on the load
// generator's host, which it starts on first use.
type remotePreparer struct {
	executor.Preparer
	job    *Job
	run    experiment.PlannedRun
	remote *launch.Plugin
}

var (
	_ executor.Inspector = (*remotePreparer)(nil)
	_ metricsProvider    = (*remotePreparer)(nil)
)

func (p *remotePreparer) start(ctx context.Context) (err error) {
	if p.remote == nil {
		p.remote, err = p.job.startOnLoadHost(ctx, p.run)
	}
	return err
}

func (p *remotePreparer) close() error {
	if p.remote == nil {
		return nil
	}
	return p.remote.Close()
}

func (p *remotePreparer) Prepare(ctx context.Context, setup driver.Setup) (driver.Guarantees, int, error) {
	if !setup.External {
		return p.Preparer.Prepare(ctx, setup)
	}
	err := p.start(ctx)
	if err != nil {
		return driver.Guarantees{}, 0, err
	}
	guarantees, ports, err := p.remote.Prepare(ctx, setup)
	return guarantees, ports, p.explain(err)
}

func (p *remotePreparer) Inspect(ctx context.Context, setup driver.Setup, otherData bool) (protocol.Inspection, error) {
	err := p.start(ctx)
	if err != nil {
		return protocol.Inspection{}, err
	}
	found, err := p.remote.Inspect(ctx, setup, otherData)
	return found, p.explain(err)
}

func (p *remotePreparer) ServerMetrics(ctx context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error) {
	if local, provides := p.Preparer.(metricsProvider); provides && !setup.External {
		return local.ServerMetrics(ctx, setup, places)
	}
	err := p.start(ctx)
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	return p.remote.ServerMetrics(ctx, setup, places)
}

// explain names the host in an error, which may be about a file or an address there.
func (p *remotePreparer) explain(err error) error {
	if err == nil {
		return nil
	}
	where := "on " + p.job.loadHostName()
	variable := driver.CredentialsVariable(storename.Driver(p.run.Store))
	if os.Getenv(variable) != "" {
		where += ", to which $" + variable + " is not sent"
	}
	return fmt.Errorf("%s: %w", where, err)
}
