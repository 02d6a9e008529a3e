package experiment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// site is where the nodes of a run live.
type site struct {
	hosts       []host.Host        // none: this machine
	names       []string           // of these
	dir         string             // in which they keep their data
	environment record.Environment // of the load, with the filesystem of that folder
	fsync       time.Duration      // takes that long there; of several hosts the longest
	truly       bool               // what they write to storage is counted
	notes       []string
	warnings    []record.Warning
}

// site looks at the machines that the nodes of a run are to live on.
func (e *execution) site(ctx context.Context, run Run) (s site, err error) {
	s = site{dir: e.dataDir, environment: e.environment, truly: e.truly}
	if run.Here() {
		s.fsync, err = e.executor.Fsync(e.dataDir)
		s.warnOfMemory("", e.environment.Filesystem)
		return s, err
	}
	for _, name := range run.NodeHosts[:min(len(run.NodeHosts), run.Nodes)] {
		hosts, err := e.executor.Hosts(ctx, []string{name})
		if err != nil {
			return s, &runFault{err}
		}
		s.hosts, s.names = append(s.hosts, hosts...), append(s.names, eachOf(name, hosts)...)
	}
	s.hosts = s.hosts[:min(len(s.hosts), run.Nodes)] // a name may stand for several
	s.truly = true
	s.dir = e.plan.DataDir // if it is not said, each host knows its own
	var filesystems []string
	machines := machineNotes{}
	for i, on := range s.hosts {
		m, err := on.Machine(ctx, s.dir)
		if err != nil {
			return s, &runFault{err}
		}
		e.machines[s.names[i]] = m.Environment
		s.fsync, s.truly = max(s.fsync, m.Fsync), s.truly && m.CountsWrites
		if !slices.Contains(filesystems, m.Filesystem) {
			filesystems = append(filesystems, m.Filesystem)
		}
		about := on.About()
		machines.add(about, m.Environment)
		s.warnOfMemory(cmp.Or(about.Made, about.Name), m.Filesystem)
	}
	s.notes = machines.of("nodes on")
	s.environment.Filesystem = strings.Join(filesystems, ", ")
	s.environment.ID, err = e.executor.Archive.Environment(ctx, s.environment)
	return s, err
}

// machineNotes has where hosts are, by what they are.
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

// of returns a note for each kind of machine, which begins with what is there.
func (m machineNotes) of(there string) (notes []string) {
	for _, what := range slices.Sorted(maps.Keys(m)) {
		notes = append(notes, fmt.Sprintf("%s %s: %s", there, strings.Join(m[what], ", "), what))
	}
	return notes
}

// DataHere is the folder of this machine in which nodes keep their data; where all have
// others, that of temporary files.
func (p *Plan) DataHere() string {
	here := slices.ContainsFunc(p.Runs, Run.Here)
	if !here || p.DataDir == "" {
		return os.TempDir()
	}
	return p.DataDir
}

// warnOfMemory warns of a folder whose files are in memory.
func (s *site) warnOfMemory(on, filesystem string) {
	if !machine.KeptInMemory(filesystem) {
		return
	}
	w := warning.DataInMemory.New(warning.String("filesystem", filesystem), warning.String("directory", cmp.Or(s.dir, "the temporary directory")), warning.String("host", on))
	if !slices.Contains(warning.Texts(s.warnings), w.Text) {
		s.warnings = append(s.warnings, w)
	}
}

// known lets pass of what was sampled what is known: written bytes only where the
// system counts them truly.
func (s *site) known(report func(record.NodeSecond)) func(record.NodeSecond) {
	return func(second record.NodeSecond) {
		if !s.truly {
			second.WrittenBytes = nil
		}
		report(second)
	}
}
