package clitest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// This file models replicated stores in virtual time. The plugin protocol and the load generator are real.

// StoreModel is a queue in front of some workers.
type StoreModel struct {
	Workers int
	Read    time.Duration
	Write   map[int]time.Duration // by the number of nodes
	// WriteCPU and ReadCPU are the CPU times of the leader for each operation, by the number of nodes. A
	// follower uses half as much. Without them, node-cpu is unknown.
	WriteCPU, ReadCPU map[int]time.Duration
	// Crash and silence are the outages after each failure of the leader.
	Crash, Silence time.Duration
	// Shared multiplies the service time of requests on shared connections. It is 0 if the driver has none.
	Shared float64
}

// ModelledMachine is an idle machine that runs modelled stores.
type ModelledMachine struct {
	T      *testing.T
	Stores map[string]StoreModel

	mu       sync.Mutex
	Clusters map[string]*ModelledCluster // by endpoint
}

// Launch serves the plugin of a modelled store in this process.
func (m *ModelledMachine) Launch(store string) executor.Plugin {
	var d driver.Driver = modelledDriver{m, store}
	if m.Stores[store].Shared > 0 {
		d = sharingDriver{modelledDriver{m, store}}
	}
	c := drivertest.Serve(m.T, d)
	return executor.Plugin{
		Identity: executor.Identity{Path: store, SHA256: fmt.Sprintf("%064x", store)},
		Setups:   c,
		Nodes:    c,
		Loads:    c,
		Close:    func() error { return nil },
	}
}

// Install makes an executor use the model instead of the real machine.
func (m *ModelledMachine) Install(e *executor.Executor) {
	e.Deploy = m.Deploy
	e.Machine = func(context.Context, string) (record.Environment, error) {
		return record.Environment{CPU: "Model", Cores: 64, MemoryBytes: 64 << 30, Filesystem: "ext4"}, nil
	}
	e.Fsync = func(string) (time.Duration, error) { return time.Millisecond, nil }
	e.CountsWrites = func(string) bool { return true }
	e.Watch = func(...string) func() *record.Surroundings {
		return func() *record.Surroundings { return &record.Surroundings{} }
	}
	e.Sample = func(context.Context, time.Time, executor.Cluster, host.Host, []int, func(record.NodeSecond)) {}
}

// Deploy returns a new modelled cluster. It starts no process.
func (m *ModelledMachine) Deploy(ctx context.Context, d node.Deployment) (executor.Cluster, error) {
	nodes, err := d.Provision(ctx, d.Setup, make([]driver.Place, d.Setup.Nodes))
	if err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	model := m.Stores[nodes[0].Command[1]]
	c := &ModelledCluster{
		model:  model,
		data:   memory.Driver(),
		busy:   make(chan struct{}, model.Workers),
		random: rand.New(rand.NewPCG(1, uint64(len(m.Clusters)))),
	}
	for _, n := range nodes {
		endpoint := fmt.Sprint("model-", len(m.Clusters)) // has no port, so that nothing can dial it
		m.Clusters[endpoint] = c
		c.names = append(c.names, n.Name)
		c.endpoints = append(c.endpoints, endpoint)
	}
	c.used = make([]time.Duration, len(nodes))
	return c, nil
}

// ModelledCluster is a deployment of a [StoreModel]. It implements [executor.Cluster].
type ModelledCluster struct {
	executor.Sufferer // nil: only the faults below are modelled

	model            StoreModel
	names, endpoints []string
	data             driver.Driver
	busy             chan struct{} // has an element for each busy worker

	mu      sync.Mutex
	random  *rand.Rand
	leader  int
	killed  string
	resumes time.Time       // the end of the last outage
	used    []time.Duration // the CPU time of each node
	kills   int
}

// Endpoints returns the endpoint of each node.
func (c *ModelledCluster) Endpoints() []string { return slices.Clone(c.endpoints) }

// Names returns the name of each node.
func (c *ModelledCluster) Names() []string { return slices.Clone(c.names) }

// Secret returns no secret.
func (*ModelledCluster) Secret() string { return "" }

// Cgroups returns no cgroups.
func (*ModelledCluster) Cgroups() []string { return nil }

// Lost returns no nodes, because none exits unexpectedly.
func (*ModelledCluster) Lost(context.Context) []string { return nil }

// Close does nothing.
func (*ModelledCluster) Close(bool) error { return nil }

// Logs returns no logs.
func (*ModelledCluster) Logs() map[string]string { return nil }

// AwaitNode returns immediately.
func (*ModelledCluster) AwaitNode(context.Context, string) error { return nil }

// Running returns the names of all nodes except a killed one.
func (c *ModelledCluster) Running() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(c.Names(), func(name string) bool { return name == c.killed })
}

// Leader returns the name of the leader.
func (c *ModelledCluster) Leader(context.Context) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.names[c.leader], nil
}

// KillNode marks a node as killed. If it leads, the outage after a crash begins.
func (c *ModelledCluster) KillNode(_ context.Context, name string) error {
	c.setKilled(name)
	c.failOver(name, c.model.Crash)
	return nil
}

// PauseNode begins the outage after a silent failure, if the node leads.
func (c *ModelledCluster) PauseNode(name string) error {
	c.failOver(name, c.model.Silence)
	return nil
}

// StartNode restarts the killed node.
func (c *ModelledCluster) StartNode(context.Context, string) error {
	c.setKilled("")
	return nil
}

func (c *ModelledCluster) setKilled(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.killed = name
	c.kills++
}

// failOver starts an outage if the failed node is the leader.
func (c *ModelledCluster) failOver(failed string, outage time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if failed == c.names[c.leader] {
		c.leader = (c.leader + 1) % len(c.names)
		c.resumes = time.Now().Add(outage)
	}
}

// CPUTimes reports new process IDs after each kill.
func (c *ModelledCluster) CPUTimes(context.Context) (times []node.CPUTime, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, name := range c.names {
		times = append(times, node.CPUTime{Node: name, PID: c.kills, Used: c.used[i]})
	}
	return times, nil
}

// charge adds the CPU time of an operation to the nodes.
func (c *ModelledCluster) charge(byNodes map[int]time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	cost := byNodes[len(c.names)]
	for i := range c.used {
		if i == c.leader {
			c.used[i] += cost
		} else {
			c.used[i] += cost / 2
		}
	}
}

// serve waits for a worker, and occupies it for about the given time. It refuses requests during an outage.
func (c *ModelledCluster) serve(ctx context.Context, mean time.Duration) error {
	c.mu.Lock()
	down := time.Now().Before(c.resumes)
	takes := time.Duration(float64(mean) * (0.95 + 0.1*c.random.Float64()))
	c.mu.Unlock()
	select {
	case c.busy <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	time.Sleep(takes)
	<-c.busy
	if down {
		return driver.ErrUnavailable
	}
	return nil
}

type modelledDriver struct {
	machine *ModelledMachine
	name    string
}

func (d modelledDriver) Info() driver.Info {
	return driver.Info{Name: d.name, Version: "1", Summary: "a model", Session: (*modelledSession)(nil)}
}

func (modelledDriver) Guarantees(context.Context, driver.Setup) (driver.Guarantees, error) {
	return driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: driver.Linearizable, Connections: 1}, nil
}

func (modelledDriver) Ports(context.Context, driver.Setup) (int, error) { return 0, nil }

// Provision describes nodes that are never started. Their command tells the machine which store they run.
func (d modelledDriver) Provision(_ context.Context, _ driver.Setup, places []driver.Place) (nodes []driver.Node, _ error) {
	probe := driver.Probe{Address: "model"}
	for i := range places {
		nodes = append(nodes, driver.Node{Name: driver.NodeName(i), Endpoint: "model", Command: []string{"true", d.name}, Ready: probe, Leads: probe})
	}
	return nodes, nil
}

func (d modelledDriver) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	d.machine.mu.Lock()
	defer d.machine.mu.Unlock()
	cluster := d.machine.Clusters[setup.Endpoints[0]]
	data, err := cluster.data.Open(ctx, driver.Setup{Options: map[string]string{"delay": "0s"}})
	if setup.Int(driver.OptionConnections) > 0 {
		return modelledStore{data, cluster, cluster.model.Shared}, err
	}
	return modelledStore{data, cluster, 1}, err
}

type sharingDriver struct{ modelledDriver }

func (sharingDriver) SharesConnections() {}

func (d sharingDriver) Info() driver.Info {
	info := d.modelledDriver.Info()
	info.Options = []driver.Option{{Name: driver.OptionConnections, Type: driver.Int, Default: "0", Help: "shared connections"}}
	return info
}

func (d sharingDriver) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := d.modelledDriver.Guarantees(ctx, setup)
	g.ClientLibrary = "go-" + d.name + " 1.0"
	g.SharedConnections = setup.Int(driver.OptionConnections)
	if g.SharedConnections > 0 {
		g.Connections = 0
	}
	return g, err
}

type modelledStore struct {
	driver.Store
	cluster  *ModelledCluster
	slowdown float64
}

func (s modelledStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	return &modelledSession{session, s.cluster, s.slowdown}, err
}

type modelledSession struct {
	driver.Session
	cluster  *ModelledCluster
	slowdown float64
}

func (s *modelledSession) serve(ctx context.Context, mean time.Duration) error {
	return s.cluster.serve(ctx, time.Duration(float64(mean)*s.slowdown))
}

func (s *modelledSession) write(ctx context.Context, apply func() error) error {
	err := s.serve(ctx, s.cluster.model.Write[len(s.cluster.names)])
	if err != nil {
		return err
	}
	s.cluster.charge(s.cluster.model.WriteCPU)
	return apply()
}

func (s *modelledSession) Create(ctx context.Context, key, value []byte) error {
	return s.write(ctx, func() error { return s.Session.Create(ctx, key, value) })
}

func (s *modelledSession) Set(ctx context.Context, key, value []byte) error {
	return s.write(ctx, func() error { return s.Session.Set(ctx, key, value) })
}

func (s *modelledSession) Delete(ctx context.Context, key []byte) error {
	return s.write(ctx, func() error { return s.Session.Delete(ctx, key) })
}

func (s *modelledSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	err := s.serve(ctx, s.cluster.model.Read)
	if err != nil {
		return nil, err
	}
	s.cluster.charge(s.cluster.model.ReadCPU)
	return s.Session.Get(ctx, key)
}
