package targetcheck

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// This file applies the rule for saturated cores to each machine of a run with remote hosts. A node that
// saturates a host of its own has reached the store's limit on that host, which excuses nothing.

// hostUsage describes a host in one phase. A host is a whole machine, or a pod on one.
type hostUsage struct {
	name        string
	hasLoad     bool
	processes   int     // of the run, on the host
	neighbours  int     // the run's processes on other hosts of the same machine
	busy        float64 // the fraction of the host's usable cores that the run used, or NaN
	machineBusy float64 // the fraction of the machine's cores that the run is known to have used
	background  float64 // the fraction of them that other processes and CPU steal took
}

func (r *CheckedRun) hostUsages(phase string) (hosts []hostUsage) {
	all := r.Bed.Processes()
	for _, p := range all {
		if !slices.ContainsFunc(hosts, func(h hostUsage) bool { return h.name == p.Host.Host }) {
			hosts = append(hosts, r.hostUsage(p, all, phase))
		}
	}
	return hosts
}

func (r *CheckedRun) hostUsage(of testbed.Process, all []testbed.Process, phase string) hostUsage {
	h := hostUsage{name: of.Host.Host, busy: r.busyOn(of.Host.Host, phase), background: r.BackgroundOn(of.Host.Host, phase)}
	counted := map[string]bool{}
	for _, p := range all {
		name := p.Host.Host
		switch {
		case name == h.name:
			h.processes++
			h.hasLoad = h.hasLoad || record.IsClient(p.Process)
		case p.Machine() == of.Machine():
			h.neighbours++
		default:
			continue
		}
		busy := r.busyOn(name, phase)
		if busy > 0 && !counted[name] {
			h.machineBusy += busy * p.Shape.Cores / float64(max(of.Environment.Cores, 1))
		}
		counted[name] = true
	}
	return h
}

func (r *CheckedRun) busyOn(host, phase string) float64 {
	if busy, known := r.PhaseValue(phase, metric.CPUBusyOn(host)); known {
		return busy
	}
	return math.NaN()
}

// saturatedHostLimit returns an obstacle if a load generator lacked cores, or a node competed for them.
func (r *CheckedRun) saturatedHostLimit(phase string) judge.Obstacle {
	for _, h := range r.hostUsages(phase) {
		shared := h.hasLoad || h.processes > 1
		competes := shared || h.neighbours > 0 || h.background >= warning.BackgroundLoad.Grade.Caution
		total := h.machineBusy + h.background
		switch {
		case shared && hardware.Contended(h.busy):
			return judge.SaturatedHost(h.name, h.busy)
		case competes && (hardware.Contended(total) || hardware.UnderPressure(total, r.cpuPressure(h.name, phase))):
			return judge.SaturatedHost(h.name, total)
		}
	}
	return judge.Obstacle{}
}

// unknownHostLimit returns an obstacle if the CPU usage of a host could excuse a miss, but is unknown.
// Earlier releases archived it for no host, and warned about a saturated load generator instead.
func (r *CheckedRun) unknownHostLimit(phase string) judge.Obstacle {
	if r.Bed == nil {
		return judge.Obstacle{}
	}
	hosts := r.hostUsages(phase)
	archived := slices.ContainsFunc(hosts, func(h hostUsage) bool { return h.busy >= 0 }) // false for NaN
	for _, h := range hosts {
		if math.IsNaN(h.busy) && (h.processes+h.neighbours > 1 || h.hasLoad && archived) {
			return judge.UnknownHostUsage(h.name)
		}
	}
	return judge.Obstacle{}
}
