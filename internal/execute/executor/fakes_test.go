package executor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// world fakes all of an executor's dependencies: plugins, clusters, the archive and the
// machine. It records every call, and a test can hook or fail any call.
type world struct {
	Executor
	t *testing.T

	mu       sync.Mutex
	calls    []string
	on       map[string]func() error // hooks, by call
	clusters []*fakeCluster
	runs     []*fakeRun
	open     map[string]bool // plugins and clusters that have not been closed

	// Plugin behaviour, which a test may change before executing a plan.
	description protocol.Description
	sha256      string
	load        func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error
	machine     record.Environment
	// These fields set the interference in every phase, and whether written bytes are
	// counted inaccurately.
	interference *record.Surroundings
	foldsWrites  bool
	external     bool        // the cluster is external
	node         driver.Node // description of every node
}

func newWorld(t *testing.T) *world {
	w := &world{
		t: t, on: map[string]func() error{}, open: map[string]bool{}, sha256: "0123456789abcdef", load: steady,
		node:    driver.Node{Command: []string{"a"}, Leads: driver.Probe{Address: "a:1"}},
		machine: record.Environment{CPU: "Able", Cores: 2, MemoryBytes: 4 << 30, Filesystem: "ext4"},
		description: protocol.Description{
			Ops:          []sample.Op{sample.OpCreate, sample.OpSet, sample.OpDelete},
			Capabilities: []driver.Capability{driver.CapabilityProvision},
			LoadFeatures: load.Features,
		},
	}
	w.Executor = Executor{
		Launcher: w, Archive: fakeArchive{w}, Observer: fakeObserver{w}, Command: "benchctl run",
		Machine: func(ctx context.Context, _ string) (record.Environment, error) {
			return w.machine, w.call(ctx, "machine")
		},
		Fsync:  func(string) (time.Duration, error) { return time.Millisecond, nil },
		Deploy: w.deploy,
		Watch: func(...string) func() *record.Surroundings {
			return func() *record.Surroundings { return w.interference }
		},
		Network: w.makeNetwork,
		NetworkCost: func(ctx context.Context) (network.Cost, error) {
			return network.Cost{
				Link: network.Passage{RoundTrip: 27 * time.Microsecond}, Shaped: network.Passage{RoundTrip: 560 * time.Microsecond}, Delay: 200 * time.Microsecond,
			}, w.call(ctx, "measure a network")
		},
		CountsWrites: func(string) bool { return !w.foldsWrites },
		Sample: func(ctx context.Context, _ time.Time, _ Cluster, _ host.Host, _ []int, _ func(record.NodeSecond)) {
			<-ctx.Done()
		},
	}
	t.Cleanup(func() {
		if len(w.open) > 0 {
			t.Errorf("left open: %v", slices.Collect(maps.Keys(w.open)))
		}
	})
	return w
}

// call records a call and runs its hook.
func (w *world) call(ctx context.Context, format string, args ...any) error {
	name := fmt.Sprintf(format, args...)
	w.mu.Lock()
	w.calls = append(w.calls, name)
	happens := w.on[name]
	w.mu.Unlock()
	if happens != nil {
		if err := happens(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// fails makes a call fail and returns the error.
func (w *world) fails(call string) error {
	err := errors.New("no " + call)
	w.on[call] = func() error { return err }
	return err
}

// asked returns the recorded calls that start with one of the words, in order.
func (w *world) asked(words ...string) string {
	var calls []string
	for _, call := range w.calls {
		if len(words) == 0 || slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(call, word) }) {
			calls = append(calls, call)
		}
	}
	return strings.Join(calls, ", ")
}

// ended returns the final states of the runs, in order.
func (w *world) ended() string {
	var states []string
	for _, r := range w.runs {
		states = append(states, string(r.state))
	}
	return strings.Join(states, ", ")
}

func (w *world) opened(name string) func() error {
	w.open[name] = true
	return func() error {
		w.mu.Lock()
		delete(w.open, name)
		w.mu.Unlock()
		return w.call(context.Background(), "close %s", name)
	}
}

// Launch launches a fake plugin.
func (w *world) Launch(ctx context.Context, store string, _ map[string]string) (Plugin, error) {
	if err := w.call(ctx, "launch %s", store); err != nil {
		return Plugin{}, err
	}
	p := fakePlugin{w, store}
	return Plugin{Identity: Identity{SHA256: w.sha256}, Setups: p, Nodes: p, Loads: p, Close: w.opened("plugin " + store)}, nil
}

// LaunchOn records the host and calls Launch.
func (w *world) LaunchOn(ctx context.Context, on host.Host, store string, env map[string]string) (Plugin, error) {
	if err := w.call(ctx, "on %s", on.About().Name); err != nil {
		return Plugin{}, err
	}
	return w.Launch(ctx, store, env)
}

type fakePlugin struct {
	*world
	store string
}

func (p fakePlugin) Describe(ctx context.Context) (protocol.Description, error) {
	description := p.description
	description.Name = p.store
	return description, p.call(ctx, "describe %s", p.store)
}

func (p fakePlugin) Prepare(ctx context.Context, _ driver.Setup) (driver.Guarantees, int, error) {
	return driver.Guarantees{}, 2, p.call(ctx, "prepare %s", p.store)
}

func (p fakePlugin) Provision(_ context.Context, _ driver.Setup, places []driver.Place) ([]driver.Node, error) {
	nodes := make([]driver.Node, len(places))
	for i := range nodes {
		nodes[i] = p.node
		nodes[i].Name = driver.NodeName(i)
	}
	return nodes, nil
}
func (p fakePlugin) Initiate(context.Context, driver.Setup, []driver.Place) error { return nil }
func (p fakePlugin) StartNode(context.Context, string) error                      { return nil }
func (p fakePlugin) StopNode(context.Context, string) error                       { return nil }
func (p fakePlugin) KillNode(context.Context, string) error                       { return nil }

func (p fakePlugin) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	if err := p.call(ctx, "load %s", p.store); err != nil {
		return err
	}
	return p.load(ctx, r, sink)
}

func (p fakePlugin) Clock(context.Context) (protocol.ClockProbe, error) {
	return protocol.ClockProbe{}, nil
}
func (p fakePlugin) Ready(context.Context, protocol.Readiness) ([]byte, error) {
	return nil, nil
}
func (p fakePlugin) Begin(context.Context, protocol.Beginning) (protocol.Over, error) {
	return protocol.Over{}, nil
}
func (p fakePlugin) End(context.Context, int) error { return nil }
func (p fakePlugin) Acknowledged(context.Context, protocol.Acknowledgements) ([]byte, error) {
	return nil, nil
}

func (p fakePlugin) Clean(ctx context.Context, _ driver.Setup, prefix string) error {
	before, _, _ := strings.Cut(prefix, "-") // strip the timestamp
	return p.call(ctx, "clean %s", before)
}

func (p fakePlugin) Operate(ctx context.Context, _ driver.Setup, what driver.Capability, endpoint string) error {
	return p.call(ctx, "%s %s", what, endpoint)
}

// steady is a load that returns immediately, with one chunk of ten samples per phase.
func steady(_ context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	if err := sink.Started(time.Now(), "1.2"); err != nil {
		return err
	}
	for phase := range r.Load.Stages() {
		at := time.Duration(phase) * time.Second
		err := errors.Join(
			sink.PhaseStarted(phase, at),
			sink.Chunk(sample.Header{Phase: phase, Count: 10}, nil),
			sink.PhaseEnded(phase, at+time.Second, 10, 0),
		)
		if err != nil {
			return err
		}
	}
	return sink.Finished(protocol.Finished{Client: record.Client{CPUSeconds: 1}})
}

// fakeCluster is a cluster whose nodes can be lost.
type fakeCluster struct {
	*world
	name    string
	nodes   []string
	report  func(node.LifecycleEvent)
	closing func() error

	mu      sync.Mutex
	running []string
	leader  string        // empty if there is no leader
	takes   time.Duration // time for a node to become ready again
}

func (w *world) deploy(ctx context.Context, d node.Deployment) (Cluster, error) {
	c := &fakeCluster{world: w, name: fmt.Sprintf("cluster %d", len(w.clusters)+1), report: d.Report, closing: func() error { return nil }}
	for i := range d.Setup.Nodes {
		c.nodes = append(c.nodes, fmt.Sprintf("node-%d", i+1))
		c.report(node.LifecycleEvent{At: time.Now(), Kind: node.Serving, Node: c.nodes[i]})
	}
	c.running, c.leader, c.takes = slices.Clone(c.nodes), c.nodes[0], 100*time.Millisecond
	w.clusters = append(w.clusters, c)
	if err := w.call(ctx, "deploy %s", c.name); err != nil {
		return c, err // already closed, as with node.Deploy
	}
	c.closing = w.opened(c.name)
	return c, nil
}

// lose makes nodes exit unexpectedly.
func (c *fakeCluster) lose(nodes ...string) {
	for _, name := range nodes {
		c.mu.Lock()
		c.running = slices.DeleteFunc(c.running, func(n string) bool { return n == name })
		c.mu.Unlock()
		c.report(node.LifecycleEvent{At: time.Now(), Kind: node.Exited, Node: name, Detail: "signal: killed"})
	}
}

// hang makes a node unresponsive without an event.
func (c *fakeCluster) hang(node string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running = slices.DeleteFunc(c.running, func(n string) bool { return n == node })
}

func (c *fakeCluster) Endpoints() []string { return []string{"127.0.0.1:1"} }
func (c *fakeCluster) Secret() string      { return "the secret" }
func (c *fakeCluster) Cgroups() []string   { return nil }

func (c *fakeCluster) Names() []string { return c.nodes }

func (c *fakeCluster) Leader(ctx context.Context) (string, error) {
	for ctx.Err() == nil {
		c.mu.Lock()
		leader := c.leader
		c.mu.Unlock()
		if leader != "" && slices.Contains(c.Running(), leader) {
			return leader, nil
		}
		time.Sleep(10 * time.Millisecond)
	}
	return "", ctx.Err()
}

func (c *fakeCluster) KillNode(ctx context.Context, name string) error {
	return c.down(ctx, "kill", node.Killed, name)
}

func (c *fakeCluster) StopNode(ctx context.Context, name string) error {
	return c.down(ctx, "stop", node.Stopped, name)
}

func (c *fakeCluster) LoseNode(ctx context.Context, name string) error {
	return c.down(ctx, "lose", node.Killed, name)
}

func (c *fakeCluster) down(ctx context.Context, verb string, kind node.EventKind, name string) error {
	if !slices.Contains(c.Running(), name) {
		return fmt.Errorf("node %s does not run", name)
	}
	if err := c.call(ctx, "%s %s", verb, name); err != nil {
		return err
	}
	c.hang(name)
	c.report(node.LifecycleEvent{At: time.Now(), Kind: kind, Node: name})
	return nil
}

// StartNode marks a node as running immediately, and returns once it is ready.
func (c *fakeCluster) StartNode(ctx context.Context, name string) error {
	if err := c.call(ctx, "start %s", name); err != nil {
		return err
	}
	c.mu.Lock()
	c.running = append(c.running, name)
	c.mu.Unlock()
	select {
	case <-time.After(c.takes):
		return nil
	case <-ctx.Done():
		return fmt.Errorf("node %s did not serve in time: %w", name, context.Cause(ctx))
	}
}

func (c *fakeCluster) PauseNode(name string) error {
	return c.call(context.Background(), "pause %s", name)
}

func (c *fakeCluster) ResumeNode(ctx context.Context, name string) error {
	return c.call(ctx, "resume %s", name)
}

func (c *fakeCluster) AwaitNode(ctx context.Context, name string) error {
	return c.call(ctx, "await %s", name)
}

func (c *fakeCluster) SyncDisks() error {
	return c.call(context.Background(), "sync disks of %s", c.name)
}

func (c *fakeCluster) DiskCost() (disk.Cost, error) {
	return disk.Cost{Disk: 2 * time.Millisecond, Folder: time.Millisecond}, c.call(context.Background(), "measure disks of %s", c.name)
}

func (c *fakeCluster) LosePower(ctx context.Context, name string) error {
	return c.down(ctx, "lose power of", node.Killed, name)
}

func (c *fakeCluster) HarmDisk(name string, f disk.Fault) error {
	return c.call(context.Background(), "harm disk of %s by %v", name, f.Delay)
}

func (c *fakeCluster) FillDisk(ctx context.Context, name string) error {
	return c.call(ctx, "fill disk of %s", name)
}

func (c *fakeCluster) HealDisk(ctx context.Context, name string) error {
	if err := c.call(ctx, "heal disk of %s", name); err != nil || slices.Contains(c.Running(), name) {
		return err
	}
	return c.StartNode(ctx, name)
}

func (c *fakeCluster) Running() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.running)
}

func (c *fakeCluster) Lost(ctx context.Context) []string {
	_ = c.call(ctx, "ask %s", c.name)
	var lost []string
	for _, name := range c.nodes {
		if !slices.Contains(c.Running(), name) {
			lost = append(lost, name)
		}
	}
	return lost
}

func (c *fakeCluster) Close(bool) error { return c.closing() }

func (c *fakeCluster) Logs() map[string]string {
	return map[string]string{"node-1": "log of node-1 in " + c.name, "node-3": "log of node-3 in " + c.name}
}

// fakeArchive keeps runs in memory.
type fakeArchive struct{ *world }

func (a fakeArchive) Environment(ctx context.Context, _ record.Environment) (int64, error) {
	return 7, a.call(ctx, "archive environment")
}

func (a fakeArchive) Workload(ctx context.Context, w record.Workload) error {
	return a.call(ctx, "archive workload %s", w.Name)
}

func (a fakeArchive) BeginExperiment(ctx context.Context, e record.Experiment) (int64, error) {
	return 5, a.call(ctx, "begin experiment of %s", e.Command)
}

func (a fakeArchive) BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (RunWriter, error) {
	if err := a.call(ctx, "begin run"); err != nil {
		return nil, err
	}
	r.ID = int64(len(a.runs) + 1)
	run := &fakeRun{world: a.world, Run: r, warnings: r.Warnings, phases: phases, state: record.Running}
	a.runs = append(a.runs, run)
	return run, nil
}

// fakeRun stores the archived data of one run. Like the real archive, it accepts nothing
// more after a call has failed.
type fakeRun struct {
	RunWriter // nil: the fakes have no server metrics or profiles, and their guarantees never change
	*world
	record.Run
	phases []record.Phase

	mu       sync.Mutex
	full     error
	chunks   int
	events   []record.Event
	faults   []record.Fault
	seconds  []record.NodeSecond
	verdicts []record.Verdict
	failures []record.Failure
	client   record.Client
	offered  record.Offered // the latest
	warnings []string
	added    []record.Warning // after the run began
	state    record.State
	failure  string
}

func (r *fakeRun) put(call string, change func()) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.full == nil {
		r.full = r.call(context.Background(), "archive %s", call)
	}
	if r.full == nil {
		change()
	}
	return r.full
}

func (r *fakeRun) ID() int64 { return r.Run.ID }

func (r *fakeRun) Started(zero time.Time, version string) error {
	return r.put("start", func() { r.Zero, r.StoreVersion = zero, version })
}

func (r *fakeRun) PhaseStarted(phase int, _ time.Duration) error {
	return r.put("phase", func() { r.phases[phase].Begun = true })
}

func (r *fakeRun) Chunk(sample.Header, []byte) error { return r.put("chunk", func() { r.chunks++ }) }

func (r *fakeRun) Offered(_ int, o record.Offered) error {
	r.offered = o
	return nil
}

func (r *fakeRun) PhaseEnded(phase int, at time.Duration, _, _ int64) error {
	return r.put("phase's end", func() { r.phases[phase].Ended = at })
}

func (r *fakeRun) Surroundings(phase int, s record.Surroundings) error {
	return r.put("surroundings", func() { r.phases[phase].Surroundings = &s })
}

func (r *fakeRun) OtherHosts(phase int, did map[string]record.Surroundings) error {
	return r.put("surroundings", func() { r.phases[phase].Hosts = did })
}

func (r *fakeRun) Event(e record.Event) error {
	return r.put("event", func() { r.events = append(r.events, e) })
}

func (r *fakeRun) Fault(f record.Fault) error {
	return r.put("fault", func() {
		if f.Number == len(r.faults) {
			r.faults = append(r.faults, f)
		}
		r.faults[f.Number] = f
	})
}

func (r *fakeRun) Verdict(v record.Verdict) error {
	return r.put("verdict", func() { r.verdicts = append(r.verdicts, v) })
}

func (r *fakeRun) Failure(phase int, f record.Failure) error {
	f.Phase = r.phases[phase].Name
	return r.put("failure", func() { r.failures = append(r.failures, f) })
}

func (r *fakeRun) Host(record.Host) error   { return nil }
func (r *fakeRun) Clock(record.Clock) error { return nil }
func (r *fakeRun) LostNodes(n int) error    { return r.put("lost", func() { r.Run.LostNodes = n }) }

func (r *fakeRun) NodeSecond(s record.NodeSecond) error {
	return r.put("second", func() { r.seconds = append(r.seconds, s) })
}

func (r *fakeRun) Client(c record.Client) error { return r.put("client", func() { r.client = c }) }

func (*fakeRun) PhaseValue(record.PhaseValue) error { return nil }

func (r *fakeRun) AddWarnings(warnings ...record.Warning) error {
	return r.put("warning", func() {
		r.warnings = append(r.warnings, warning.Texts(warnings)...)
		r.added = append(r.added, warnings...)
	})
}

func (r *fakeRun) Finish(ctx context.Context, state record.State, failure string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := r.put("end", func() { r.state, r.failure = state, failure }); err != nil {
		r.state, r.failure = record.Failed, err.Error()
		return err
	}
	return nil
}

// history returns the run's archived events, except those of the given kinds.
func (r *fakeRun) history(but ...node.EventKind) string {
	var events []string
	for _, e := range r.events {
		if !slices.Contains(but, node.EventKind(e.Kind)) {
			events = append(events, strings.TrimSpace(fmt.Sprintf("%v %s %s %s", e.At, e.Kind, e.Node, e.Detail)))
		}
	}
	slices.Sort(events)
	return strings.Join(events, "; ")
}

// fakeObserver records the progress output.
type fakeObserver struct{ *world }

func (o fakeObserver) show(format string, args ...any) {
	_ = o.call(context.Background(), "show "+format, args...)
}

func (o fakeObserver) ExperimentStarted(id int64, runs []experiment.PlannedRun) {
	o.show("experiment %d, %s", id, format.Count(len(runs), "run"))
}
func (o fakeObserver) RunStarted(run experiment.PlannedRun) { o.show("run %d", run.Position) }
func (o fakeObserver) Doing(what string)                    { o.show("%s", what) }
func (o fakeObserver) Left(string)                          { o.show("what is left") }
func (o fakeObserver) PhaseStarted(phase load.Phase)        { o.show("%s", phase.Name) }
func (o fakeObserver) Progress(phase load.Phase, _ time.Duration, ops, failures int64) {
	o.show("%s %d %d", phase.Name, ops, failures)
}

func (o fakeObserver) Looked(runs []experiment.PlannedRun) {
	o.show("%s left", format.Count(len(runs), "run"))
}

func (o fakeObserver) RunEnded(run experiment.PlannedRun, id int64, state record.State, _ time.Duration, failure error) {
	o.show("run %d, archived as %d: %s (%v)", run.Position, id, state, failure)
}
