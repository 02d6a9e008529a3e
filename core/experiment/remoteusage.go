package experiment

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/core/record"
)

// lookWithin bounds how long another machine may take to say what it has done.
const lookWithin = 2 * time.Second

// elsewhere looks at the other machines of a run while a phase is on: those that load
// generators and nodes are on.
type elsewhere struct {
	machines []*otherMachine
	cgroups  func() []string // that nodes work in
	groups   []string        // the same, when the phase began
	paired   bool
	wall     time.Time // when the phase began
	external bool      // as in around
	began    time.Duration
}

type otherMachine struct {
	place
	on     host.Host
	before chan machine.Activity // has what it had done when the phase began, if it has said so
}

// elsewhere returns the other machines of the run, each once. A host that has this machine's
// processors is none.
func (r *running) elsewhere(ctx context.Context, p prepared) (*elsewhere, error) {
	e := &elsewhere{external: p.setup.External, cgroups: r.cgroups, paired: r.side != nil}
	known := map[host.Host]bool{}
	add := func(name string, on host.Host) error {
		if on.About().Here || known[on] {
			return nil
		}
		known[on] = true
		environment, err := r.execution.environmentOf(ctx, name, on)
		e.machines = append(e.machines, &otherMachine{place: place{name, environment}, on: on})
		return err
	}
	for _, g := range r.deployment.generators {
		if err := add(g.host, g.on); err != nil {
			return e, err
		}
	}
	for i, on := range p.site.hosts {
		if err := add(p.site.names[i], on); err != nil {
			return e, err
		}
	}
	return e, nil
}

// start looks at the machines when a phase begins, which does not wait for them.
func (e *elsewhere) start(at time.Duration) {
	groups := e.cgroups()
	e.began, e.wall, e.groups = at, time.Now(), groups
	for _, m := range e.machines {
		before := make(chan machine.Activity, 1)
		m.before = before
		go func() {
			defer close(before)
			if a, err := m.look(groups); err == nil {
				before <- a
			}
		}()
	}
}

func (m *otherMachine) look(groups []string) (machine.Activity, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lookWithin)
	defer cancel()
	return m.on.Activity(ctx, groups)
}

// end returns what each machine did in the phase, by its name, and what of it weakens the
// figures. Of one that does not answer nothing is known.
func (e *elsewhere) end(at time.Duration) (did map[string]record.Surroundings, warnings []record.Warning) {
	found := make([]*record.Surroundings, len(e.machines))
	var asking errgroup.Group
	for i, m := range e.machines {
		asking.Go(func() error {
			before, known := <-m.before
			if !known {
				return nil
			}
			if after, err := m.look(e.groups); err == nil {
				found[i] = before.Until(after)
			}
			return nil
		})
	}
	_ = asking.Wait() // none fails
	for i, m := range e.machines {
		if found[i] == nil {
			continue
		}
		if e.paired {
			prorate(found[i], at-e.began, e.wall)
		}
		if did == nil {
			did = map[string]record.Surroundings{}
		}
		did[m.name] = *found[i]
		warnings = append(warnings, m.disturbed(*found[i], at-e.began, e.external)...)
	}
	return did, warnings
}
