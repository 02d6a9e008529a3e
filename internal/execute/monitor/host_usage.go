package monitor

import (
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
)

// HostUsage measures how busy each host of a remote run was. It uses the samples that are taken every
// second anyway, because a request at the boundary of a phase or slice would cost a round trip.
type HostUsage struct {
	processes []record.Host

	mu      sync.Mutex
	samples map[string][]cpuSample // by process
}

// cpuSample is the CPU time of a process in a period on the run's clock. All are in seconds.
type cpuSample struct{ start, length, cpu float64 }

// AddProcess adds a process to those that are measured. Call it before the load.
func (u *HostUsage) AddProcess(h record.Host) { u.processes = append(u.processes, h) }

// HasProcesses reports whether any process is measured.
func (u *HostUsage) HasProcesses() bool { return len(u.processes) > 0 }

// Observe wraps the callback that receives the samples.
func (u *HostUsage) Observe(report func(record.NodeSecond)) func(record.NodeSecond) {
	if len(u.processes) == 0 {
		return report
	}
	u.samples = map[string][]cpuSample{}
	return func(s record.NodeSecond) {
		u.mu.Lock()
		u.samples[s.Node] = append(u.samples[s.Node], cpuSample{float64(s.Second), s.Seconds, s.CPUSeconds})
		u.mu.Unlock()
		report(s)
	}
}

// within returns the CPU time of a process in a period, and the part of the period that samples cover.
func (u *HostUsage) within(process string, from, until time.Duration) (cpu, covered float64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, s := range u.samples[process] {
		overlap := min(s.start+s.length, until.Seconds()) - max(s.start, from.Seconds())
		if overlap > 0 {
			cpu += s.cpu * overlap / s.length
			covered += overlap
		}
	}
	return cpu, covered
}

// Values returns the busy fraction of each host in a period, and those of the busiest host of a node and
// of a load generator. It omits the values that depend on a host without samples.
func (u *HostUsage) Values(from, until time.Duration) map[string]float64 {
	cpu := map[string]float64{}
	covered := map[string]float64{}
	for _, h := range u.processes {
		used, seconds := u.within(h.Process, from, until)
		cpu[h.Host] += used
		covered[h.Host] = max(covered[h.Host], seconds)
	}
	values := map[string]float64{}
	var unknown []string
	for _, h := range u.processes {
		role := metric.CPUBusy
		if record.IsClient(h.Process) {
			role = metric.GeneratorBusy
		}
		capacity := covered[h.Host] * testbed.UsableCores(h.Environment)
		if capacity == 0 {
			unknown = append(unknown, role)
			continue
		}
		busy := min(1, cpu[h.Host]/capacity)
		values[metric.CPUBusyOn(h.Host)] = busy
		if role == metric.GeneratorBusy { // count only the generator's own CPU time, not that of nodes on its host
			own, _ := u.within(h.Process, from, until)
			busy = min(1, own/capacity)
		}
		values[role] = max(values[role], busy)
	}
	for _, role := range unknown {
		delete(values, role)
	}
	return values
}
