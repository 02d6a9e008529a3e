package executor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// site describes the machines that a run's nodes are deployed on.
type site struct {
	hosts          []host.Host        // empty means this machine
	names          []string           // names of the hosts
	dir            string             // data directory
	environment    record.Environment // the local machine, but with the data directory's filesystem
	fsync          time.Duration      // fsync latency of the logs' disk, on the slowest host
	writesAccurate bool               // bytes written to dir are counted accurately
	dataMounts     []string           // of each host
	logMounts      []string           // empty without a log directory
	notes          []string
	warnings       []record.Warning
}

// site inspects the machines that a run's nodes will be deployed on.
func (e *execution) site(ctx context.Context, run experiment.PlannedRun) (s site, err error) {
	s = site{dir: e.dataDir, environment: e.environment, writesAccurate: true}
	if run.Here() {
		data := host.Machine{Environment: e.environment, CountsWrites: e.writesAccurate, Mount: e.mountHere(e.dataDir)}
		data.Fsync, err = e.executor.Fsync(e.dataDir)
		if err != nil {
			return s, err
		}
		err = e.addDisks(ctx, &s, run, nil, "", data)
		switch {
		case !EmulatesDisksInMemory(e.plan):
		case machine.KeptInMemory(e.environment.Filesystem):
			s.notes = append(s.notes, "the emulated disks kept their data in memory, so that no real disk delayed them")
		default:
			s.notes = append(s.notes, "the emulated disks kept their data on a real disk, which may have delayed them, "+
				"because /dev/shm was unusable or too small")
		}
		return s, err
	}
	for _, name := range run.NodeHosts[:min(len(run.NodeHosts), run.Nodes)] {
		hosts, err := e.executor.Hosts(ctx, []string{name})
		if err != nil {
			return s, &runFault{err}
		}
		s.hosts, s.names = append(s.hosts, hosts...), append(s.names, uniqueHostNames(name, hosts)...)
	}
	s.hosts = s.hosts[:min(len(s.hosts), run.Nodes)] // one name may expand to several hosts
	s.dir = e.plan.DataDir                           // if empty, each host uses its own default
	var filesystems []string
	machines := machineNotes{}
	for i, on := range s.hosts {
		m, err := on.Machine(ctx, s.dir)
		if err != nil {
			return s, &runFault{err}
		}
		e.machines[s.names[i]] = m.Environment
		if !slices.Contains(filesystems, m.Filesystem) {
			filesystems = append(filesystems, m.Filesystem)
		}
		about := on.About()
		machines.add(about, m.Environment)
		if err := e.addDisks(ctx, &s, run, on, cmp.Or(about.Made, about.Name), m); err != nil {
			return s, &runFault{err}
		}
	}
	s.notes = machines.of("nodes on")
	s.environment.Filesystem = strings.Join(filesystems, ", ")
	s.environment.ID, err = e.executor.Archive.Environment(ctx, s.environment)
	return s, err
}

// machineNotes maps each hardware description to the names and addresses of the hosts that
// have that hardware.
type machineNotes map[string][]string

func (m machineNotes) add(about host.About, e record.Environment) {
	what, where := format.Machine(e.CPU, e.Cores, e.MemoryBytes), cmp.Or(about.Made, about.Name+" at "+about.Address)
	if about.Name == "" {
		where = "this machine"
	}
	if !slices.Contains(m[what], where) {
		m[what] = append(m[what], where)
	}
}

// of returns one note for each kind of machine. Each note starts with the
// given prefix.
func (m machineNotes) of(prefix string) (notes []string) {
	for _, what := range slices.Sorted(maps.Keys(m)) {
		notes = append(notes, fmt.Sprintf("%s %s: %s", prefix, strings.Join(m[what], ", "), what))
	}
	return notes
}

// known wraps the callback `report` so that written bytes are omitted unless the system
// counts them accurately.
func (s *site) known(report func(record.NodeSecond)) func(record.NodeSecond) {
	return func(second record.NodeSecond) {
		if !s.writesAccurate {
			second.WrittenBytes = nil
		}
		report(second)
	}
}
