package experiment

import (
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// lookWithin is the timeout for reading a remote machine's activity counters.
const lookWithin = 2 * time.Second

// remoteUsage measures interference during a phase on the remote machines that run load
// generators or nodes.
type remoteUsage struct {
	machines []*otherMachine
	cgroups  func() []string // returns the nodes' cgroups
	groups   []string        // the nodes' cgroups at the start of the phase
	external bool            // see around.external
	began    time.Duration
}

type otherMachine struct {
	place
	on     host.Host
	before chan machine.Activity // counters at the start of the phase; closed without a value on failure
}

// remoteUsage returns a monitor for the run's distinct remote machines. Hosts that share
// this machine's CPUs are not remote.
func (r *running) remoteUsage(ctx context.Context, p prepared) (*remoteUsage, error) {
	e := &remoteUsage{external: p.setup.External, cgroups: r.cgroups}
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

// start reads the machines' counters in the background, so as not to delay the phase.
func (e *remoteUsage) start(at time.Duration) {
	groups := e.cgroups()
	e.began, e.groups = at, groups
	for _, m := range e.machines {
		before := make(chan machine.Activity, 1)
		m.before = before
		go func() {
			defer close(before)
			if a, err := m.readActivity(groups); err == nil {
				before <- a
			}
		}()
	}
}

func (m *otherMachine) readActivity(groups []string) (machine.Activity, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lookWithin)
	defer cancel()
	return m.on.Activity(ctx, groups)
}

// hostActivity is the activity of a remote host during a phase.
type hostActivity struct {
	answered     bool
	interference *record.Surroundings // nil if the host's kernel does not provide it
	own          float64              // the CPU seconds of the processes that benchctl started there
}

func (m *otherMachine) activityIn(phase time.Duration, groups []string) hostActivity {
	before, known := <-m.before
	if !known {
		return hostActivity{}
	}
	after, err := m.readActivity(groups)
	if err != nil {
		return hostActivity{}
	}
	window := after.At - before.At
	a := hostActivity{answered: true, interference: before.Until(after), own: max(after.Own-before.Own, 0)}
	prorate(a.interference, phase, window)
	if window > phase {
		a.own *= phase.Seconds() / window.Seconds()
	}
	return a
}

// end returns the interference on each machine during the phase, by name, and any warnings
// about it. Machines without measurements are omitted.
func (e *remoteUsage) end(at time.Duration) (did map[string]record.Surroundings, warnings []record.Warning) {
	took := at - e.began
	found := make([]hostActivity, len(e.machines))
	var asking sync.WaitGroup
	for i, m := range e.machines {
		asking.Go(func() { found[i] = m.activityIn(took, e.groups) })
	}
	asking.Wait()
	did = map[string]record.Surroundings{}
	for i, m := range e.machines {
		if !found[i].answered && took >= disturbedLeast {
			warnings = append(warnings, warning.HostUnobserved.New(warning.String("host", m.name)))
		}
		s := found[i].interference
		if s == nil {
			continue
		}
		// The run's other pods on the same machine are no background load.
		for j, other := range e.machines {
			if j != i && hostID(other.on.About()) == hostID(m.on.About()) {
				s.ForeignCPUSeconds = max(s.ForeignCPUSeconds-found[j].own, 0)
			}
		}
		did[m.name] = *s
		warnings = append(warnings, m.interferenceWarnings(*s, took, e.external)...)
	}
	return did, warnings
}
