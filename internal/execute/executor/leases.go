package executor

import (
	"cmp"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// leases follows the phases of a run that hold leases.
type leases struct {
	pinned bool                // see pinsSessions
	phases map[int]*leasePhase // by index, because a load generator may report after another has begun the next phase
}

func (l *leases) begin(index int, phase load.Phase, at time.Duration) {
	if !phase.HoldsLeases() {
		return
	}
	if l.phases == nil {
		l.phases = map[int]*leasePhase{}
	}
	l.phases[index] = &leasePhase{phase: phase, began: at}
}

func (l *leases) end(index int, at time.Duration) {
	if p := l.phases[index]; p != nil {
		p.ended = at
	}
}

// leasePhase collects what decides the metric lost-leases of a phase.
type leasePhase struct {
	phase        load.Phase
	began, ended time.Duration
	reports      []protocol.LiveClientsReport // one for each load generator
	injected     []injection
}

// LiveClients archives the fate of a phase's live clients, once all load generators have
// reported it.
func (s *sink) LiveClients(phase int, r protocol.LiveClientsReport) error {
	stage := s.stages[phase]
	opened, _ := r.Total()
	switch {
	case r.Limit != "":
		s.warn(warning.GeneratorLimit.New(
			warning.Phase(stage.Name),
			warning.String("resource", string(r.Limit)),
			warning.Int("opened", opened),
			warning.Detail(r.Error),
		))
		return nil
	case r.Refused:
		s.warn(warning.SessionsRefused.New(
			warning.Phase(stage.Name),
			warning.Int("opened", opened),
			warning.Count("clients", stage.LiveClients, "live client"),
			warning.Detail(r.Error),
		))
		return nil
	}
	p := s.leases.phases[phase]
	if p == nil || stage.Warmup {
		return nil
	}
	p.reports = append(p.reports, r)
	if len(p.reports) != len(s.faults.loaders) {
		return nil
	}
	if stage.Failover {
		p.archiveMembers(s.writer)
	}
	p.injected = s.faults.injectedIn(stage.Name)
	faults := moreslices.Map(p.injected, func(i injection) record.Fault { return i.Fault })
	value, known, warnings := p.judge(cutOffNodes(stage.Phase, faults, s.readers.nodes, s.leases.pinned, r.Lease))
	s.warn(inPhase(stage.Name, warnings)...)
	if known {
		writePhaseValue(s.writer, record.PhaseValue{Phase: stage.Name, Name: metric.LostLeases, Value: value})
	}
	return nil
}

// merged combines the reports of all load generators.
func (p *leasePhase) merged() (all protocol.LiveClientsReport) {
	add := func(sum, more []int64) []int64 {
		sum = append(sum, make([]int64, max(len(more)-len(sum), 0))...)
		for node, n := range more {
			sum[node] += n
		}
		return sum
	}
	for _, r := range p.reports {
		all.Opened, all.Missing = add(all.Opened, r.Opened), add(all.Missing, r.Missing)
		all.Lease = r.Lease
		all.Opening = max(all.Opening, r.Opening)
		all.Error = cmp.Or(all.Error, r.Error)
		if r.Connections < 0 || all.Connections < 0 {
			all.Connections = -1
		} else {
			all.Connections += r.Connections
		}
	}
	return all
}

// held returns how long the phase lasted. An open loop ends with its last arrival, which can be
// slightly before the planned end.
func (p *leasePhase) held() time.Duration {
	took := p.ended - p.began
	if took >= p.phase.For-p.phase.For/20 {
		return max(took, p.phase.For)
	}
	return took
}

// judge returns the fraction of the leases that the store lost. The time of a loss is unknown, so
// a stall or a fault excuses all leases that it could have ended. `cutOff` reports whether the
// clients that first connected to a node were cut off from the store.
func (p *leasePhase) judge(cutOff func(node int) bool) (fraction float64, known bool, warnings []record.Warning) {
	all := p.merged()
	opened, missing := all.Total()
	warnings = append(warnings, warning.LiveClients.New(warning.Count("clients", opened, "live client"), warning.Duration("opening_ns", all.Opening),
		warning.Count("connections", all.Connections, "connection").If(all.Connections >= 0), warning.Duration("lease_ns", all.Lease).If(all.Lease > 0)))
	unmeasured := func(reason, detail string) (float64, bool, []record.Warning) {
		w := shortfall{reason, detail}.asWarning(warning.LeasesNotMeasured, metric.LostLeases)
		if p.phase.LiveClients == 0 { // the workload is about something else
			w.Severity = record.SeverityNote
		}
		return 0, false, append(warnings, w)
	}
	switch {
	case all.Error != "" || opened == 0:
		return unmeasured("unreadable", "the ephemeral keys could not be checked: "+cmp.Or(all.Error, "there were none"))
	case all.Lease == 0:
		return unmeasured("unknown-timeout", "the driver has no option "+driver.OptionSessionTimeout+", so the lease time is unknown")
	}
	if unrenewed, stalled := p.unrenewed(); unrenewed > 0 {
		detail := fmt.Sprintf("it stalled for %s with a session timeout of %s, so the end of %s is not counted against the store",
			format.Duration(stalled), format.Duration(all.Lease), format.Count(int(unrenewed), "lease"))
		return 0, false, append(warnings, warning.GeneratorLimit.New(
			warning.String("resource", string(protocol.ResourceCPU)),
			warning.Int("unrenewed", unrenewed),
			warning.Duration("stalled_ns", stalled),
			warning.Detail(detail),
		))
	}
	var excused, ended int64
	for node, n := range all.Missing {
		if n > 0 && cutOff(node) {
			excused, ended = excused+all.Opened[node], ended+n
		}
	}
	if excused > 0 {
		warnings = append(warnings, warning.LeasesCutOff.New(warning.Count("clients", excused, "live client"), warning.Int("ended", ended)))
	}
	reached := false
	for node, n := range all.Opened {
		reached = reached || n > 0 && !cutOff(node)
	}
	if excused > 0 && !reached {
		return unmeasured("cut-off", "faults cut all live clients off from the store")
	}
	lost, leases := missing-ended, opened-excused
	untested := cmp.Or(skippedFault(p.phase.Faults, p.injected), p.shortPhase(all.Lease), shortFault(p.phase.Faults, p.injected, all.Lease, p.began+p.held()))
	if untested.exists() && lost == 0 {
		return unmeasured(untested.reason, untested.detail)
	}
	fraction = float64(lost) / float64(leases)
	if lost > 0 {
		warnings = append(warnings, warning.LeasesLost.New(warning.Int("lost", lost), warning.Count("leases", leases, "lease"), warning.Fraction(fraction)))
	}
	if untested.exists() {
		warnings = append(warnings, untested.asWarning(warning.PartlyTested, metric.LostLeases))
	}
	return fraction, true, warnings
}

func (p *leasePhase) shortPhase(lease time.Duration) shortfall {
	if p.held() >= lease {
		return shortfall{}
	}
	return shortfall{"short-phase", fmt.Sprintf("the phase lasted %s, and a lease that is not renewed lasts %s, so lengthen the phase",
		format.Duration(p.held()), format.Duration(lease))}
}

// unrenewed counts the ended leases of load generators that stalled for a third of the session
// timeout, and returns the longest such stall. Client libraries renew at about that interval.
func (p *leasePhase) unrenewed() (leases int64, stalled time.Duration) {
	for _, r := range p.reports {
		if _, missing := r.Total(); missing > 0 && r.Stalled >= r.Lease/3 {
			leases, stalled = leases+missing, max(stalled, r.Stalled)
		}
	}
	return leases, stalled
}
