package monitor

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// lookWithin is the timeout for reading a remote machine's activity counters.
const lookWithin = 2 * time.Second

// RemoteInterference measures interference during a phase on the remote machines that run load
// generators or nodes.
type RemoteInterference struct {
	machines []*otherMachine
	cgroups  func() []string
	groups   []string // the nodes' cgroups at the start of the phase
	external bool
	began    time.Duration
}

// NewRemoteInterference returns a meter without machines. `cgroups` returns the nodes' cgroups, and
// `external` means an existing cluster, which may run on one of the machines.
func NewRemoteInterference(cgroups func() []string, external bool) *RemoteInterference {
	return &RemoteInterference{cgroups: cgroups, external: external}
}

// AddMachine adds a machine to those that are measured.
func (interference *RemoteInterference) AddMachine(name string, environment record.Environment, on host.Host) {
	interference.machines = append(interference.machines, &otherMachine{name: name, environment: environment, on: on})
}

type otherMachine struct {
	place
	on     host.Host
	before chan machine.Activity // counters at the start of the phase; closed without a value on failure
}

// Start reads the machines' counters in the background, so as not to delay the phase.
func (interference *RemoteInterference) Start(at time.Duration) {
	groups := interference.cgroups()
	interference.began, interference.groups = at, groups
	for _, m := range interference.machines {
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

// End returns the interference on each machine during the phase, by name, and any warnings
// about it. Machines without measurements are omitted.
func (interference *RemoteInterference) End(at time.Duration) (byMachine map[string]record.Surroundings, warnings []record.Warning) {
	took := at - interference.began
	found := make([]hostActivity, len(interference.machines))
	var asking sync.WaitGroup
	for i, m := range interference.machines {
		asking.Go(func() { found[i] = m.activityIn(took, interference.groups) })
	}
	asking.Wait()
	byMachine = map[string]record.Surroundings{}
	for i, m := range interference.machines {
		if !found[i].answered && took >= ShortestPeriod {
			warnings = append(warnings, warning.HostUnobserved.New(warning.String("host", m.name)))
		}
		s := found[i].interference
		if s == nil {
			continue
		}
		// The run's other pods on the same machine are no background load.
		for j, other := range interference.machines {
			if j != i && HostID(other.on.About()) == HostID(m.on.About()) {
				s.ForeignCPUSeconds = max(s.ForeignCPUSeconds-found[j].own, 0)
			}
		}
		byMachine[m.name] = *s
		warnings = append(warnings, m.interferenceWarnings(*s, took, interference.external)...)
	}
	return byMachine, warnings
}

// HostID returns the value of [record.Environment.HostID].
func HostID(about host.About) string {
	if about.Here {
		return ""
	}
	return cmp.Or(about.Node, about.Address)
}
