// Package foreign adapts a plugin without an engine to the driver interfaces. Such a
// plugin can be written in any language. It runs in its own process, receives operations
// in frames, and reports when each operation began and how long it took.
// plugins/pymap/frames.md describes the frames.
//
// Serve runs the adapter as an ordinary plugin in a second process. The adapter's methods
// forward each call to the driver's process.
package foreign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// aheadOption sets the maximum number of pipelined operations per batch.
var aheadOption = driver.Option{
	Name: "ahead", Type: driver.Int, Default: "256",
	Help: "maximum number of operations pipelined to the driver process; 1 disables pipelining, so every latency includes the IPC overhead",
}

// maxAhead is the upper limit of aheadOption.
const maxAhead = 256

// foreign is the driver.Driver that forwards calls to another process.
type foreign struct {
	address     string
	description protocol.Description

	mu       sync.Mutex
	question *connection // for requests outside of runs
}

// Connect connects to the process that listens on a Unix socket, fetches its description,
// and returns a driver for it.
func Connect(ctx context.Context, address string) (driver.Driver, error) {
	c, err := dial(ctx, address, nil)
	if err != nil {
		return nil, err
	}
	f := &foreign{address: address, question: c}
	if err := f.ask(ctx, question{Ask: "describe"}, &f.description); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(f.description.Options, func(o driver.Option) bool { return o.Name == aheadOption.Name }) {
		return nil, fmt.Errorf("the option name %s is reserved in plugins that use benchctl-engine: rename the option", aheadOption.Name)
	}
	if f.description.Has(driver.CapabilityProvision) {
		return provisioner{f}, nil
	}
	return f, nil
}

func (f *foreign) ask(ctx context.Context, q question, into any) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.question.ask(ctx, q, into)
}

// Engineless marks the plugin as having no engine of its own.
func (f *foreign) Engineless() {}

func (f *foreign) Info() driver.Info {
	d := f.description
	return driver.Info{
		Name: d.Name, Version: d.Version, StoreVersion: d.StoreVersion, Summary: d.Summary,
		Options: append(slices.Clip(d.Options), aheadOption),
		Session: &session{able: d.Capabilities}, MinWarmUp: d.MinWarmUp, MaxNodes: d.MaxNodes, TypicalWarmUp: d.TypicalWarmUp,
		Requests:    d.Requests,
		Secrets:     d.Secrets,
		WatchEffect: d.WatchEffect,
		SeparateLog: d.SeparateLog,

		CleansWithoutKeys: d.CleansWithoutKeys,
	}
}

// setup returns the setup to send to the process, without aheadOption.
func (f *foreign) setup(of driver.Setup) *driver.Setup {
	options := map[string]string{}
	for name, value := range of.Options {
		if name != aheadOption.Name {
			options[name] = value
		}
	}
	of.Options = options
	return &of
}

// prepared is the process's response to a prepare request.
type prepared struct {
	Guarantees *driver.Guarantees `json:"guarantees"`
	Ports      int                `json:"ports"`
}

func (f *foreign) prepare(ctx context.Context, setup driver.Setup) (p prepared, err error) {
	if n := setup.Int(aheadOption.Name); n < 1 || n > maxAhead {
		return p, fmt.Errorf("%s is %d, want 1 to %d", aheadOption.Name, n, maxAhead)
	}
	err = f.ask(ctx, question{Ask: "prepare", Setup: f.setup(setup)}, &p)
	if err == nil && p.Guarantees == nil {
		err = errors.New("the driver declares no guarantees")
	}
	return p, err
}

func (f *foreign) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	p, err := f.prepare(ctx, setup)
	if err != nil {
		return driver.Guarantees{}, err
	}
	note := "the driver runs in a separate process, which times pipelined operations itself; the latency of other operations includes the IPC overhead"
	if setup.Int(aheadOption.Name) == 1 {
		note = "the driver runs in a separate process, so every latency includes the IPC overhead"
	}
	p.Guarantees.Notes = append(p.Guarantees.Notes, note)
	return *p.Guarantees, nil
}

func (f *foreign) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s := &store{driver: f, setup: f.setup(setup), ahead: setup.Int(aheadOption.Name), within: setup.Timeout + grace}
	var err error
	if s.own, err = dial(ctx, f.address, s); err != nil {
		return nil, err
	}
	var opened struct{ Version string }
	if err = s.own.ask(ctx, question{Ask: "open", Setup: s.setup}, &opened); err == nil {
		s.version = opened.Version
		err = s.measure(ctx)
	}
	if err != nil {
		s.own.close()
		return nil, err
	}
	if f.description.Has(capabilityClean) {
		return cleaner{s}, nil
	}
	return s, nil
}

// provisioner is the driver of a process that knows how to deploy its store.
type provisioner struct{ *foreign }

var (
	_ driver.Initiator      = provisioner{}
	_ driver.NodeController = provisioner{}
	_ driver.Provisioner    = provisioner{}
)

func (p provisioner) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	prepared, err := p.prepare(ctx, setup)
	return prepared.Ports, err
}

func (p provisioner) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	var provisioned struct{ Nodes []driver.Node }
	err := p.ask(ctx, question{Ask: "provision", Setup: p.setup(setup), Places: places}, &provisioned)
	return provisioned.Nodes, err
}

// Initiate forwards the call to the driver's process in every case. A driver whose cluster
// needs no initialization does nothing.
func (p provisioner) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	return p.ask(ctx, question{Ask: "initiate", Setup: p.setup(setup), Places: places}, &struct{}{})
}

func (p provisioner) StartNode(ctx context.Context, node string) error {
	return p.ask(ctx, question{Ask: "start-node", Node: node}, &struct{}{})
}

func (p provisioner) StopNode(ctx context.Context, node string) error {
	return p.ask(ctx, question{Ask: "stop-node", Node: node}, &struct{}{})
}

func (p provisioner) KillNode(ctx context.Context, node string) error {
	return p.ask(ctx, question{Ask: "kill-node", Node: node}, &struct{}{})
}
