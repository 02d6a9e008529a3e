// Package foreign is the driver of a plugin without an engine: one in whatever
// language, in a process of its own, that is sent operations in frames and says when it
// began them and how long they took. docs/format/frames.md describes the frames.
//
// Serve makes of it a plugin like any other, in a process beside it: what is said here
// of a driver's methods is what the frames bring about there.
package foreign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
)

// aheadOption says how many operations are sent at once.
var aheadOption = driver.Option{
	Name: "ahead", Type: driver.Int, Default: "256",
	Help: "how many operations are sent to the driver's process ahead of their turn, at most; 1: none is, and the hop to that process is part of each latency",
}

// most is how many operations can be sent at once.
const most = 256

// foreign is the driver.
type foreign struct {
	address     string
	description protocol.Description

	mu       sync.Mutex
	question *connection // for what is asked outside of runs
}

// Connect returns the driver of the process that listens at a socket, once it has said
// what it can do.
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
		return nil, fmt.Errorf("it has an option %s, which is what every plugin without an engine has: name it otherwise", aheadOption.Name)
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

// Engineless says that the plugin executes no loads itself.
func (f *foreign) Engineless() {}

func (f *foreign) Info() driver.Info {
	d := f.description
	return driver.Info{
		Name: d.Name, Version: d.Version, StoreVersion: d.StoreVersion, Summary: d.Summary,
		Options: append(slices.Clip(d.Options), aheadOption),
		Session: &session{able: d.Capabilities}, MinWarmUp: d.MinWarmUp,
	}
}

// setup is what the process is told of a setup.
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

// prepared is what the process says of a setup.
type prepared struct {
	Guarantees *driver.Guarantees `json:"guarantees"`
	Ports      int                `json:"ports"`
}

func (f *foreign) prepare(ctx context.Context, setup driver.Setup) (p prepared, err error) {
	if n := setup.Int(aheadOption.Name); n < 1 || n > most {
		return p, fmt.Errorf("%s is %d, and should be 1 to %d", aheadOption.Name, n, most)
	}
	err = f.ask(ctx, question{Ask: "prepare", Setup: f.setup(setup)}, &p)
	if err == nil && p.Guarantees == nil {
		err = errors.New("its driver declares no guarantees")
	}
	return p, err
}

func (f *foreign) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	p, err := f.prepare(ctx, setup)
	if err != nil {
		return driver.Guarantees{}, err
	}
	note := "its driver is another process, which times what is sent to it ahead of its turn; other operations have the hop to it in their latency"
	if setup.Int(aheadOption.Name) == 1 {
		note = "its driver is another process, and the hop to it is part of every latency"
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

func (p provisioner) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	prepared, err := p.prepare(ctx, setup)
	return prepared.Ports, err
}

func (p provisioner) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	var provisioned struct{ Nodes []driver.Node }
	err := p.ask(ctx, question{Ask: "provision", Setup: p.setup(setup), Places: places}, &provisioned)
	return provisioned.Nodes, err
}

// Initiate is asked of every process: one whose nodes are a store already has nothing to
// do.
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
