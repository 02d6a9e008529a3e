package experiment

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// This file finds the phases that measure a JIT-compiled store before it is warm. A plan, its
// runs and a later comparison warn by the same rule.

// NeedsWarmStores reports whether a cold store would distort the plan's answer, and the user chooses the workload.
func (p *Plan) NeedsWarmStores() bool {
	if p.Suite != nil {
		name, _, _ := strings.Cut(p.Suite.Ref, "@")
		return name == nextcommand.ComparisonSuite || name == nextcommand.SizingSuite
	}
	addsStores := p.RerunOf != nil && p.RerunOf.AddsStores
	hasRivals := slices.ContainsFunc(p.Runs, func(r PlannedRun) bool { return r.Store != p.Runs[0].Store })
	return p.Capacity == nil && (addsStores || hasRivals)
}

// UnreportedColdStarts reports whether a load measures a cold store, and has no automatic warm-up that would warn of it.
func UnreportedColdStarts(l *load.Load, threads int, least driver.WarmUp) bool {
	phase, tooShort := FirstColdPhase(l, threads, least)
	reportsItself := tooShort && l.WarmsUpUntilSteady()
	return phase != "" && !reportsItself
}

// ColdStartHistory holds the phases that earlier runs have executed on a cluster, each with its total duration.
type ColdStartHistory []load.Phase

// With returns the history after another run.
func (h ColdStartHistory) With(l *load.Load) ColdStartHistory {
	h = slices.Clone(h)
	for _, phase := range l.Phases {
		i := slices.IndexFunc(h, func(p load.Phase) bool {
			return p.Name == phase.Name && slices.Equal(p.Mix, phase.Mix) && l.Offered(p, 1) == l.Offered(phase, 1)
		})
		if phase.Auto != nil { // it may have ended long before its maximum
			phase.For = min(phase.For, phase.Auto.Min)
		}
		if i >= 0 {
			h[i].For += phase.For
			continue
		}
		phase.Warmup = true
		h = append(h, phase)
	}
	return h
}

// LeavesCold reports whether [UnreportedColdStarts] holds for a load, and the earlier runs did not warm the store up for it either.
func (h ColdStartHistory) LeavesCold(l *load.Load, threads int, least driver.WarmUp) bool {
	whole := *l
	whole.Phases = slices.Concat(h, l.Phases)
	phase, _ := FirstColdPhase(&whole, threads, least)
	return phase != "" && UnreportedColdStarts(l, threads, least)
}

// ColdStartWarning says that a store was measured cold.
func ColdStartWarning(store string, least driver.WarmUp) record.Warning {
	return warning.ColdStore.New(
		warning.String("product", storename.Label(storename.Driver(store))),
		warning.Duration("duration_ns", least.Time),
		warning.Count("operations", int(least.Ops), "operation"))
}

// FirstColdPhase returns the first measured phase whose writes or reads follow no sufficient warm-up, or "".
// It also reports whether they follow one that is too short.
func FirstColdPhase(l *load.Load, threads int, least driver.WarmUp) (name string, tooShort bool) {
	var tried, warm sample.Dependency // the kinds of operation whose warm-up was too short, and those whose warm-up sufficed
	for _, phase := range l.Phases {
		var kinds sample.Dependency
		for _, share := range phase.Mix {
			if !share.Op.Expires() { // it mostly waits for a timeout
				kinds |= share.Op.DependsOn()
			}
		}
		enough := least.Time
		offered := l.Offered(phase, threads)
		if offered > 0 {
			enough = max(enough, time.Duration(min(float64(least.Ops)/offered, 24*time.Hour.Seconds()))*time.Second)
		}
		switch cold := kinds &^ warm; {
		case !phase.Warmup && cold&^tried != 0:
			return phase.Name, false
		case !phase.Warmup && cold != 0:
			return phase.Name, true
		case !phase.Warmup || phase.For == 0: // only a timed warm-up counts
		case phase.For >= enough:
			warm |= kinds
		default:
			tried |= kinds
		}
	}
	return "", false
}
