package executor

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// A generous model of a node's files, which keep every write.
const (
	nodeBaseBytes    = 256 << 20 // preallocated logs
	writeCopies      = 4         // the log, the database and snapshots
	writeHeaderBytes = 256
)

// EmulatesDisksInMemory reports whether the nodes' data is meant to be in memory, if it fits. That is
// so in a sizing with emulated disks, whose verdict a stall of the real disk would otherwise decide.
func EmulatesDisksInMemory(p *experiment.Plan) bool { return memoryDataBytes(p) > 0 }

// memoryDataDir returns the directory in memory that holds the nodes' data, or "".
func memoryDataDir(p *experiment.Plan) string {
	need := memoryDataBytes(p)
	if need == 0 {
		return ""
	}
	return machine.MemoryDataDir(need)
}

// memoryDataBytes returns the space that the largest cluster needs in memory, or 0 if the data belongs on a disk.
func memoryDataBytes(p *experiment.Plan) (need float64) {
	if p.Kind() != design.SizingKind || p.DataDir != "" || p.KeepData {
		return 0
	}
	for _, run := range p.Runs {
		if len(run.Endpoints) > 0 || !run.Here() {
			continue
		}
		// Files in memory would count towards a memory limit, and a log directory asks for real disks.
		if run.Latencies().Storage() == 0 || run.NodeMemory != "" || run.LogDir != "" {
			return 0
		}
		need = max(need, float64(run.Nodes)*(nodeBaseBytes+writeCopies*maxWrittenBytes(run.Load, run.Threads)))
	}
	return need
}

// maxWrittenBytes returns an upper estimate of a load's writes. It is infinite for a timed closed loop.
func maxWrittenBytes(l *load.Load, threads int) (bytes float64) {
	for _, m := range l.Members(threads) {
		size := m.Values.MeanSize() + float64(m.Keys.Length) + writeHeaderBytes
		for _, phase := range l.Of(m.Group).Phases {
			ops := math.Inf(1)
			switch each := phase.OpsOf(0, m.Threads); {
			case phase.Fill:
				ops = float64(m.Keys.Count)
			case each > 0:
				ops = float64(each) * float64(m.Threads)
			case phase.Rate > 0:
				ops = phase.Offered(m.Threads) * phase.Longest().Seconds()
			}
			for _, share := range phase.Mix {
				if share.Op.Writes() {
					bytes += ops * share.Weight * size * float64(max(phase.KeysPerTransaction, 1))
				}
			}
		}
	}
	return bytes
}

// DataHere returns the local data directory for nodes. If none is configured or all nodes are remote,
// that is [machine.DefaultDataDir], or a directory in memory: see [EmulatesDisksInMemory].
func DataHere(p *experiment.Plan) string {
	here := slices.ContainsFunc(p.Runs, experiment.PlannedRun.Here)
	if !here || p.DataDir == "" {
		return cmp.Or(memoryDataDir(p), machine.DefaultDataDir())
	}
	return p.DataDir
}

// warnOfMemory warns if the data directory is on an in-memory filesystem.
func (s *site) warnOfMemory(on, filesystem string) {
	if !machine.KeptInMemory(filesystem) {
		return
	}
	s.warn(warning.DataInMemory.New(
		warning.String("part", ""),
		warning.String("filesystem", filesystem),
		warning.String("directory", cmp.Or(s.dir, "the temporary directory")),
		warning.String("host", on),
	))
}

func (s *site) warn(w record.Warning) {
	if !slices.Contains(warning.Texts(s.warnings), w.Text) {
		s.warnings = append(s.warnings, w)
	}
}
