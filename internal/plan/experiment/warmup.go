package experiment

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file plans the warm-up. It runs at full speed first if the driver asks for that, and then at the workload's pace.

const paramWarmUp = "warmup"

// Bounds of an automatic warm-up under [design.RunTerms.ShortWarmUp].
const (
	minShortWarmUp = 2 * time.Second
	// shortWarmUpMostAtRate ends an open loop, whose few requests may never show that there is no trend.
	shortWarmUpMostAtRate = 6 * time.Second
)

// Bounds of the first automatic warm-up after full speed. The servers' compilers finish their work meanwhile.
const (
	minSettling = 4 * time.Second
	maxSettling = time.Minute
)

// AddWarmUps gives each deployed cluster of a new plan the warm-up at full speed that its driver asks for, unless
// the user chose a warm-up. All stores then get a short warm-up of the workload, unless a suite states their bounds.
// It must follow [Plan.NotePlugin].
func (p *Plan) AddWarmUps() error {
	var defaulted []*PlannedRun
	for _, run := range pointersTo(p.Runs) {
		if run.DefaultWarmUp && !run.Load.OnlyTakesOver() && !p.MeasuresDiskSize(*run) {
			defaulted = append(defaulted, run)
		}
	}
	for _, runs := range selection.Partition(defaulted, (*PlannedRun).loadKey) {
		warmsUp, usesExisting := false, false
		for _, run := range runs {
			plugin := p.plugins[storename.Driver(run.Store)]
			if len(run.Endpoints) == 0 && plugin.Has(driver.CapabilityProvision) {
				run.ClusterWarmUp = plugin.MinWarmUp
			}
			if run.WarmsUpCluster() && !slices.Contains(plugin.LoadFeatures, load.FeatureFullSpeed) {
				reason := fmt.Sprintf("the default warm-up of %s needs the feature `%s`, which %s lacks: rebuild it with the current SDK",
					run.Store, load.FeatureFullSpeed, plugin.EngineName())
				return usererr.With(usererr.ChooseWarmUp, &Refused{reason})
			}
			warmsUp = warmsUp || run.WarmsUpCluster()
			usesExisting = usesExisting || len(run.Endpoints) > 0
		}
		if !warmsUp || usesExisting || p.Suite != nil { // an existing cluster gets no load that the user has not asked for
			continue
		}
		err := shortenWarmUps(runs)
		if err != nil {
			return err
		}
	}
	return nil
}

// MeasuresDiskSize reports whether the size on disk is a primary metric or a target of a run. Such a run has no
// warm-up at full speed, whose writes would stay in the log of only some stores.
func (p *Plan) MeasuresDiskSize(r PlannedRun) bool {
	limitsSize := func(t target.Target) bool { return t.Metric.Name == metric.DiskSize }
	return r.Definition.Answers().Has(metric.DiskSize) || slices.ContainsFunc(r.targets(p.Require), limitsSize)
}

// shortenWarmUps sets [design.RunTerms.ShortWarmUp] in the runs of one workload with the same parameters.
func shortenWarmUps(runs []*PlannedRun) error {
	runs[0].ShortWarmUp = true
	bound, _, err := runs[0].bind()
	if err != nil {
		return err
	}
	for _, run := range runs {
		own := *run.shorten(bound)
		own.Phases = moreslices.Filter(own.Phases, func(p load.Phase) bool { return !run.omits(p) })
		run.ShortWarmUp = true
		run.Load = &own
	}
	return nil
}

func (r PlannedRun) omits(phase load.Phase) bool {
	return slices.ContainsFunc(r.Omitted, func(w record.Warning) bool { return w.Phase == phase.Name })
}

// bind binds the run's workload, and applies [design.RunTerms.ShortWarmUp]. That changes no parameter, so the run
// stays in its series. Bounds that the workload states stay as they are.
func (r PlannedRun) bind() (*load.Load, map[string]string, error) {
	l, params, err := r.Definition.Bind(r.Params)
	if err != nil || !r.ShortWarmUp {
		return l, params, err
	}
	if params[paramWarmUp] == "" && r.Definition.Takes(paramWarmUp) { // the workload has no warm-up
		added := maps.Clone(params)
		added[paramWarmUp] = workload.Auto
		l, _, err = r.Definition.Bind(added)
		if err != nil {
			return nil, nil, err
		}
	}
	for i, phase := range l.Phases {
		if phase.Auto == nil || phase.Auto.Min != load.MinWarmUp || phase.For != load.MaxWarmUp {
			continue
		}
		l.Phases[i].Auto = &load.Auto{Min: minShortWarmUp, Brief: true}
		if l.Offered(phase, r.Threads) > 0 {
			l.Phases[i].For = shortWarmUpMostAtRate
		}
	}
	return l, params, nil
}

// FitWarmUps returns the run's load with the warm-up that its cluster needs. `cold` means that the cluster is
// deployed, and has not executed the workload yet. `plugin` describes the run's setup.
func (r PlannedRun) FitWarmUps(plugin protocol.Description, cold bool) *load.Load {
	l := r.Load
	if r.DefaultWarmUp {
		l = l.WithAutoWarmUps(r.awaitLatency)
	}
	if cold && r.WarmsUpCluster() && !r.Guest {
		l = l.WithAutoWarmUps(r.settle)
		l.FullSpeed = r.fullSpeed(plugin)
		return l
	}
	var least driver.WarmUp
	if cold {
		least = plugin.MinWarmUp
	}
	l = l.WithAutoWarmUps(func(phase *load.Phase) {
		// A brief single node gets the driver's minimums only once.
		if !r.BriefWarmUp || !followsWarmUp(r.Load, *phase) {
			phase.Auto.Min = max(phase.Auto.Min, least.Time)
			phase.Auto.Ops = max(phase.Auto.Ops, least.Ops*int64(max(r.WarmUpFactor, 1)))
		}
		hasMinimum := least != driver.WarmUp{}
		if r.BriefWarmUp || r.IsFocused() && !hasMinimum {
			phase.Auto.Brief = true
		}
	})
	return r.withTypicalWarmUp(l, plugin)
}

// settle adapts an automatic warm-up that follows full speed. A maximum that the workload states is never raised.
func (r PlannedRun) settle(phase *load.Phase) {
	short := phase.Auto.Brief
	phase.Auto.Brief = true
	if followsWarmUp(r.Load, *phase) {
		return
	}
	if short {
		phase.For = max(phase.For, maxSettling)
	}
	phase.Auto.Min = max(phase.Auto.Min, min(minSettling, phase.For))
}

// awaitLatency makes an automatic warm-up watch the workload's first metric, if that is a percentile of the latency.
func (r PlannedRun) awaitLatency(phase *load.Phase) {
	answers := r.Definition.Answers()
	first := metric.Of(answers.Leading(r.Load.Offered(*phase, r.Threads) > 0))
	if first.Group != metric.Latency {
		return
	}
	phase.Auto.Percent = first.Percent
	if len(answers.Ops) == 1 {
		phase.Auto.Op = answers.Ops[0]
	}
}

// WatchedLatency returns the percentile that shows whether a measured phase is still improving, and the operations that
// it covers. The percentile is 0 if throughput shows that. Any rate hides a gain in throughput, so the median then stands in.
func (r PlannedRun) WatchedLatency(phase load.Phase) (percent float64, ops []sample.Op) {
	const median, highest = 50, 99 // a higher percentile of a short window is its maximum
	paced := slices.ContainsFunc(phase.Each(), func(own load.Phase) bool { return own.Rate > 0 })
	answers := r.Definition.Answers()
	first := metric.Of(answers.Leading(paced))
	switch {
	case first.Group == metric.Latency && first.Percent > 0:
		return min(first.Percent, highest), answers.Ops
	case paced:
		return median, answers.Ops
	}
	return 0, nil
}
