package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// deployment is a launched plugin and, if the plugin provisions its store, the cluster. It
// is used by one run at a time.
type deployment struct {
	plugin Plugin
	// generators lists the load generators, if the plan names hosts for them.
	generators []loadGenerator
	cluster    Cluster       // nil: nothing is deployed
	links      *links        // the emulated network, or nil
	disk       *emulatedDisk // nil unless syncs are delayed
	warmUps    []string      // see firstWarmUp
	// history is set if the store is JIT-compiled.
	history experiment.ColdStartHistory
	// grown is set if the next step of a capacity search may add its keys to the cluster.
	grown grown
	// borrowed means that the cluster belongs to another deployment, which closes it.
	borrowed bool

	mu      sync.Mutex
	report  func(node.LifecycleEvent) // event handler of the current run; nil between runs
	unheard []node.LifecycleEvent     // events buffered between runs
	guests  []*deployment             // receive the events too
}

// invite prepares another deployment to use this one's cluster, before that is started.
func (d *deployment) invite(guest *deployment) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.guests, guest.borrowed = append(d.guests, guest), true
}

// attach sends node events to report, starting with any buffered events.
func (d *deployment) attach(report func(node.LifecycleEvent)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.report = report
	for _, e := range d.unheard {
		report(e)
	}
	d.unheard = nil
}

// detach detaches the current run. Later events are buffered for the next run.
func (d *deployment) detach() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.report = nil
}

func (d *deployment) event(e node.LifecycleEvent) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, guest := range d.guests {
		guest.event(e)
	}
	if d.report == nil {
		d.unheard = append(d.unheard, e)
		return
	}
	d.report(e)
}

// lost returns the nodes of a reused deployment that are down or unresponsive.
func (d *deployment) lost(ctx context.Context) []string {
	if d.cluster == nil {
		return nil
	}
	return d.cluster.Lost(ctx)
}

// close shuts down the cluster and the plugin.
func (d *deployment) close(keepData bool) error {
	var err error
	if d.cluster != nil && !d.borrowed {
		err = d.cluster.Close(keepData)
	}
	if d.disk != nil && !d.borrowed {
		err = errors.Join(err, d.disk.release())
	}
	err = errors.Join(err, d.closeGenerators(), d.plugin.Close())
	if d.links != nil {
		err = errors.Join(err, d.links.leave())
	}
	return err
}

// deployments manages an experiment's deployments. Each run gets a fresh deployment. If
// clusters are reused, compatible runs share a deployment instead.
type deployments struct {
	launcher Launcher
	hosts    func(ctx context.Context, names []string) ([]host.Host, error)
	deploy   func(context.Context, node.Deployment) (Cluster, error)
	network  func(ctx context.Context, names []string) (Network, error)
	terms    design.Terms
	kept     map[string]*deployment // for later runs, by experiment.PlannedRun.Deployment
	// networks has a key for each experiment.PlannedRun.Cluster that runs of the current round share. The value is nil
	// until an emulated network has been created for it.
	networks map[string]*links
	// maxNodes is the size of the plan's largest cluster with pinned cores.
	maxNodes int
}

// take returns the deployment for a run. Its nodes may not have been started yet. A reused
// cluster that has lost a node is closed and replaced, with a warning.
func (ds *deployments) take(ctx context.Context, r experiment.PlannedRun) (_ *deployment, _ []record.Warning, err error) {
	at := r.Deployment()
	d := ds.kept[at]
	if d == nil {
		d, err = ds.launch(ctx, r)
		return d, nil, err
	}
	lost := d.lost(ctx)
	if err := ctx.Err(); err != nil {
		return nil, nil, err
	}
	if len(lost) == 0 {
		return d, nil, nil
	}
	delete(ds.kept, at)
	if err := d.close(ds.terms.KeepData); err != nil {
		return nil, nil, err
	}
	fresh, err := ds.launch(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	d.attach(fresh.event)
	for name, log := range d.cluster.Logs() {
		if slices.Contains(lost, name) {
			fresh.event(logKept(name, log))
		}
	}
	return fresh, []record.Warning{warning.ClusterReplaced.New(warning.Detail(strings.Join(lost, ", ")))}, nil
}

func (ds *deployments) launch(ctx context.Context, r experiment.PlannedRun) (*deployment, error) {
	if r.Networked() {
		return ds.launchOnNetwork(ctx, r)
	}
	plugin, err := ds.launcher.Launch(ctx, r.Store, r.Env)
	if err != nil {
		return nil, &runFault{err}
	}
	d := &deployment{plugin: plugin}
	if err := ds.launchGenerators(ctx, d, r); err != nil {
		return nil, errors.Join(&runFault{err}, d.close(false))
	}
	return d, nil
}

// Start starts a deployment's cluster unless it is already running.
func (ds *deployments) Start(ctx context.Context, d *deployment, name string, p prepared) error {
	if d.cluster != nil {
		return nil
	}
	wrap, err := ds.prepareHardware(ctx, d, p)
	if err != nil {
		return err
	}
	var findLeader func(context.Context, driver.Setup) (int, error)
	if finder, ok := d.generator().Loads.(driver.LeaderFinder); ok && p.description.FindsLeader {
		findLeader = finder.Leader
	}
	d.cluster, err = ds.deploy(ctx, node.Deployment{
		Hosts:      d.hosts(p.site),
		Dir:        p.site.dir,
		LogDir:     p.run.LogDir,
		Name:       name,
		Setup:      p.setup,
		Ports:      p.ports,
		Provision:  d.plugin.Nodes.Provision,
		Own:        d.plugin.Own,
		Initiate:   d.generator().Nodes.Initiate,
		Inside:     d.plugin.Nodes,
		Report:     d.event,
		Within:     ds.terms.ReadyTimeout,
		Keep:       ds.terms.KeepData,
		Disks:      p.run.NeedsDisks(),
		Wrap:       wrap,
		FindLeader: findLeader,
	})
	return p.blameSettings(err)
}

// release closes a deployment after a run, or keeps it for reuse. A deployment is never
// reused after a failed run.
func (ds *deployments) release(d *deployment, r experiment.PlannedRun, failed bool) error {
	if (ds.terms.ReuseClusters || d.grown.keys > 0) && !failed {
		ds.kept[r.Deployment()] = d
		return nil
	}
	delete(ds.kept, r.Deployment())
	return d.close(ds.terms.KeepData)
}

// keepFor closes each deployment that was kept for reuse, unless one of the given runs
// will use it.
func (ds *deployments) keepFor(runs []experiment.PlannedRun) error {
	used := map[string]bool{}
	for _, run := range runs {
		used[run.Deployment()] = true
	}
	var errs []error
	for at, d := range ds.kept {
		if !used[at] {
			errs = append(errs, d.close(ds.terms.KeepData))
			delete(ds.kept, at)
		}
	}
	return errors.Join(errs...)
}

// close closes all kept deployments.
func (ds *deployments) close() error { return ds.keepFor(nil) }

// noteServers records the versions of the servers on remote node hosts.
func (p *prepared) noteServers() {
	notes, warnings := hostcheck.Versions(p.guarantees.Servers)
	p.guarantees.Notes = append(p.guarantees.Notes, notes...)
	p.warn(warnings...)
}
