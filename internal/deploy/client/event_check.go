package client

import (
	"regexp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// inspector validates a run's events against the protocol before the rest of benchctl sees
// them. It checks their order and that their numbers are plausible.
// core/protocol/README.md lists the rules.
type inspector struct {
	client  *Client
	sink    protocol.Sink
	load    *load.Load
	stages  []load.Stage
	threads int                  // threads of all load generators
	own     protocol.Part        // threads of this load generator
	watcher int                  // index of this load generator's first watcher; watchers are numbered after all threads
	timeout time.Duration        // operation timeout
	opening time.Duration        // timeout for opening the store and its sessions
	now     func() time.Duration // upper bound of the current run time
	stopped func() bool          // reports whether the run is being stopped early
	paired  bool
	puts    *putLabeler // nil unless the puts of the load were replaced

	sessionTimeout, lockDelay time.Duration // 0 if the driver has none

	started, finished bool
	next              int   // index of the current phase or, between phases, of the upcoming phase
	since             int64 // end time of the previous phase
	on                bool  // the phase with index `next` has started
	offered           bool  // that phase's Offered event has arrived
	samples           int64
	owed              error // a violation in the previous phase, reported unless the run is being stopped
	notes, incidents  int64 // counts of non-sample events and of incidents
	liveReported      int   // index after the last phase that had a LiveClients event
	freshnessReported int   // likewise, for Freshness
	phase             inspected
}

// inspected is the state of the current or most recent phase.
type inspected struct {
	began    int64
	threads  []track
	verdicts int
	samples  int64
	last     int64 // end of the threads' latest operation
	failed   map[failureKind]int64
	named    map[failureKind]int64 // counts reported by Failure events
	ops      [256]bool             // operations that are allowed in this phase

	waited time.Duration // time spent waiting for events since the phase began or last made progress
	told   int64         // operations that Progress has counted
	done   int64         // operation count at the last observed progress

	decoder *sample.Decoder
	decoded []sample.Sample
}

// track is a thread's sample count and the end time of its last sample.
type track struct{ samples, end int64 }

type failureKind struct {
	op     sample.Op
	status sample.Status
}

const (
	// tolerance allows for plugin clocks that are coarse or are adjusted during a run.
	tolerance = time.Second
	// skew is the allowed offset, in nanoseconds, between the clock of a driver in a
	// separate process and the clock of its engine.
	skew = int64(2 * time.Millisecond)
)

// newInspector returns an inspector that forwards valid events to sink. Call it just
// before requesting the run.
func (c *Client) newInspector(r protocol.RunRequest, sink protocol.Sink, stopped func() bool) *inspector {
	asked := time.Now()
	watcher, watchers := r.Watchers()
	return &inspector{
		client: c, sink: sink, load: r.Load, stages: r.Load.Stages(), threads: r.Threads, own: r.Own(), watcher: watcher,
		timeout: r.Setup.Timeout, opening: r.StartTimeout,
		now: func() time.Duration { return time.Since(asked) + tolerance }, stopped: stopped, paired: r.Setup.Paired,
		sessionTimeout: r.Setup.Duration(driver.OptionSessionTimeout),
		lockDelay:      r.Setup.Duration(driver.OptionLockDelay),
		phase:          inspected{threads: make([]track, r.Own().Threads+watchers), decoder: sample.NewDecoder()},
	}
}

// take validates an event and forwards it to the sink.
func (i *inspector) take(event *driverpb.RunEvent) error {
	if err := i.inspect(event); err != nil {
		return err
	}
	if p := event.GetProgress(); p != nil && !i.on {
		return nil // the event arrived after the end of its phase
	}
	if i.puts != nil {
		i.puts.relabel(event, i.phase.decoded)
	}
	return protocol.Hand(event, i.sink)
}

func (i *inspector) inspect(event *driverpb.RunEvent) error {
	started := event.GetStarted()
	switch {
	case i.finished:
		return violationf("%s arrived after Finished", nameOf(event))
	case started == nil && !i.started && event.GetLiveClients() == nil && event.GetIncident().GetKind() != string(driver.SessionRefused):
		return violationf("%s arrived before Started", nameOf(event))
	case event.GetChunk() == nil:
		i.notes++
		if i.notes > maxNotes+notesOfPhase*int64(len(i.stages))+notesASecond*int64(i.now().Seconds()) {
			return violationf("more than %d non-sample events arrived per second", notesASecond)
		}
	}
	switch e := event.Event.(type) {
	case *driverpb.RunEvent_Started:
		return i.start(e.Started)
	case *driverpb.RunEvent_Offered:
		return i.offer(e.Offered)
	case *driverpb.RunEvent_PhaseStarted:
		return i.begin(e.PhaseStarted)
	case *driverpb.RunEvent_Chunk:
		return i.chunk(e.Chunk)
	case *driverpb.RunEvent_Failure:
		return i.failure(e.Failure)
	case *driverpb.RunEvent_PhaseEnded:
		return i.end(e.PhaseEnded)
	case *driverpb.RunEvent_Progress:
		return i.progress(e.Progress)
	case *driverpb.RunEvent_Incident:
		return i.incident(e.Incident)
	case *driverpb.RunEvent_Verdict:
		return i.verdict(e.Verdict)
	case *driverpb.RunEvent_Freshness:
		return i.freshness(e.Freshness)
	case *driverpb.RunEvent_LiveClients:
		return i.liveClients(e.LiveClients)
	case *driverpb.RunEvent_Finished:
		return i.finish(e.Finished)
	}
	return nil // an event kind unknown to this version
}

func (i *inspector) start(e *driverpb.Started) error {
	if i.started {
		return violationf("Started arrived twice")
	}
	i.started = true
	return within("Started", "store_version", e.StoreVersion, maxText)
}

// is rejects an event that does not belong to the current phase.
func (i *inspector) is(name string, phase int32) error {
	switch {
	case int(phase) == i.next && i.on:
		return nil
	case int(phase) == i.next && i.next < len(i.stages):
		return violationf("%s of phase %s arrived before PhaseStarted", name, i.stages[phase].Name)
	case i.on:
		return violationf("%s of phase %d arrived while phase %d was running", name, phase, i.next)
	}
	return violationf("%s of phase %d arrived, but that phase is not running", name, phase)
}

// comes rejects an event that does not belong to the next phase.
func (i *inspector) comes(name string, phase int32) error {
	switch {
	case i.owed != nil && !i.stopped():
		return i.owed
	case i.on:
		return violationf("%s of phase %d arrived before the end of phase %d", name, phase, i.next)
	case int(phase) != i.next || i.next == len(i.stages):
		return violationf("%s of phase %d arrived after %d of %d phases", name, phase, i.next, len(i.stages))
	}
	return nil
}

func (i *inspector) offer(e *driverpb.Offered) error {
	if err := i.comes("Offered", e.Phase); err != nil {
		return err
	}
	stage := i.stages[i.next]
	bound := record.Bound(e.Bound)
	switch {
	case !paced(stage.Phase) || i.offered:
		return violationf("Offered of phase %s arrived twice, or for a phase without a rate", stage.Name)
	case !(e.Rate > 0 && e.Rate <= load.Limits.Rate.Max*float64(i.threads)): // the negation also rejects NaN
		return violationf("Offered of phase %s has the invalid rate %g per second", stage.Name, e.Rate)
	case bound != "" && bound != record.BoundKept && bound != record.BoundBroken:
		return violationf("Offered of phase %s has the invalid bound %.40q", stage.Name, e.Bound)
	}
	i.offered = true
	return nil
}

func (i *inspector) begin(e *driverpb.PhaseStarted) error {
	if err := i.comes("PhaseStarted", e.Phase); err != nil {
		return err
	}
	stage := i.stages[i.next]
	if err := i.checkTime("PhaseStarted of phase "+stage.Name, e.AtNs, i.since); err != nil {
		return err
	}
	i.on = true
	p := &i.phase
	*p = inspected{
		began: e.AtNs, last: e.AtNs, threads: p.threads, decoder: p.decoder, decoded: p.decoded,
		ops: executed(stage), failed: map[failureKind]int64{}, named: map[failureKind]int64{},
	}
	for thread := range p.threads {
		p.threads[thread] = track{end: e.AtNs - skew}
	}
	return nil
}

// executed returns the operations that may appear in a phase's samples: the operations of
// its mix and the steps of its recipes. If the mix adds keys, create is allowed too,
// because a thread that runs out of keys creates a new key.
func executed(stage load.Stage) (ops [256]bool) {
	ops[sample.OpDelete] = stage.Auto != nil // see load.Generator
	ops[sample.OpConditionalDelete] = stage.Auto != nil
	for _, share := range stage.Mix {
		ops[share.Op] = true
		ops[sample.OpCreate] = ops[sample.OpCreate] || share.Op.Target() == sample.TargetNewKey
		if !share.Op.Recipe() {
			continue
		}
		ops[sample.OpGet], ops[sample.OpDelete] = true, true
		for _, op := range sample.Ops() {
			ops[op] = ops[op] || op.Origin() == sample.FromRecipe
		}
	}
	return ops
}

func (i *inspector) failure(e *driverpb.Failure) error {
	if err := i.is("Failure", e.Phase); err != nil {
		return err
	}
	of := "Failure of phase " + i.stages[i.next].Name
	kind := failureKind{sample.Op(e.Op), sample.Status(e.Status)}
	switch {
	case int32(kind.op) != e.Op || int32(kind.status) != e.Status || e.Count < 1 || i.phase.named[kind] > 0:
		return violationf("%s has an invalid or duplicate entry: count %d, operation %d, status %d", of, e.Count, e.Op, e.Status)
	case e.Count > i.phase.failed[kind]:
		return violationf("%s reports %d %s operations with status %s, but the samples contain %d", of, e.Count, kind.op, kind.status, i.phase.failed[kind])
	}
	i.phase.named[kind] = e.Count
	return i.checkTime(of, e.AtNs, i.phase.began)
}

func (i *inspector) end(e *driverpb.PhaseEnded) error {
	if !i.on { // a skipped trial or step reports its end but no start
		if err := i.comes("PhaseEnded", e.Phase); err != nil {
			return err
		}
		if stage := i.stages[i.next]; stage.Try == 0 && !stage.Climbs || e.Samples != 0 || e.Unstarted != 0 {
			return violationf("PhaseEnded of phase %s arrived before PhaseStarted", stage.Name)
		}
		i.next++
		return i.checkTime("PhaseEnded", e.AtNs, i.since)
	}
	if err := i.is("PhaseEnded", e.Phase); err != nil {
		return err
	}
	stage, inspected := i.stages[i.next], &i.phase
	of := "PhaseEnded of phase " + stage.Name
	if err := i.checkTime(of, e.AtNs, inspected.began); err != nil {
		return err
	}
	if e.Samples != inspected.samples {
		return violationf("%s counts %d samples, but %d arrived", of, e.Samples, inspected.samples)
	}
	if maxArrivals := i.arrivals(stage.Phase); e.Unstarted < 0 || float64(e.Unstarted) > maxArrivals {
		return violationf("%s counts %d arrivals that were not started, but at most %.0f were scheduled", of, e.Unstarted, maxArrivals)
	}
	// If the run is stopped early, hung threads are only partly counted, so these
	// violations are deferred.
	i.owed = i.checkTime(of, e.AtNs, inspected.last-skew)
	for kind, n := range inspected.failed {
		if inspected.named[kind] < n {
			i.owed = violationf("%s arrived without a Failure for all %d %s operations that ended as %s", of, n, kind.op, kind.status)
		}
	}
	i.samples += inspected.samples
	i.on = false
	i.offered = false
	i.next++
	i.since = e.AtNs
	return nil
}

// arrivals returns a generous upper bound for the number of arrivals in a phase.
func (i *inspector) arrivals(phase load.Phase) (maxArrivals float64) {
	for _, p := range phase.Each() {
		rate := max(p.Rate, p.RateTo)
		if p.Per == load.PerThread {
			rate *= float64(i.threads)
		}
		if rate > 0 {
			maxArrivals += 1000 + 2*rate*p.Longest().Seconds()
		}
	}
	return maxArrivals
}

// paced reports whether all threads of a phase run in an open loop.
func paced(p load.Phase) bool {
	return !slices.ContainsFunc(p.Each(), func(own load.Phase) bool { return own.Rate == 0 })
}

func (i *inspector) progress(e *driverpb.Progress) error {
	if late := int(e.Phase) == i.next-1 && !i.on; !late {
		if err := i.is("Progress", e.Phase); err != nil {
			return err
		}
	}
	if e.Ops < 0 || e.Errors < 0 {
		return violationf("Progress of phase %d counts %d operations and %d errors", e.Phase, e.Ops, e.Errors)
	}
	i.phase.told = max(i.phase.told, e.Ops)
	return i.checkTime("Progress", e.AtNs, 0)
}

// kinds matches the incident kinds that a plugin may send. Only benchctl creates node
// events.
var kinds = regexp.MustCompile(`^(session|search|space|warm-up|history|version|fill)-[a-z-]{1,40}$`)

func (i *inspector) incident(e *driverpb.Incident) error {
	i.incidents++
	if i.incidents > int64(maxIncidents+2*len(i.stages)+3) {
		return violationf("more than %d incidents arrived", maxIncidents)
	}
	if !kinds.MatchString(e.Kind) {
		return violationf("an Incident has the invalid kind %.40q", e.Kind)
	}
	if err := within("Incident", "text", e.Node+e.Detail, maxText); err != nil {
		return err
	}
	return i.checkTime("Incident", e.AtNs, 0)
}

var properties = regexp.MustCompile(`^[a-z][a-z-]{0,40}$`)

func (i *inspector) verdict(e *driverpb.Verdict) error {
	if i.on || int(e.Phase) != i.next-1 {
		return violationf("a Verdict of phase %d arrived, but that is not the phase that just ended", e.Phase)
	}
	results := []record.Result{record.Held, record.Violated, record.Undecided}
	if !properties.MatchString(e.Property) || !slices.Contains(results, record.Result(e.Result)) || e.Checked < 0 {
		return violationf("a Verdict of phase %s is invalid: property %.40q, result %.40q, %d checks", i.stages[e.Phase].Name, e.Property, e.Result, e.Checked)
	}
	i.phase.verdicts++
	if i.phase.verdicts > maxVerdicts {
		return violationf("more than %d verdicts of phase %s arrived", maxVerdicts, i.stages[e.Phase].Name)
	}
	if err := within("Verdict", "history", e.History, maxHistory); err != nil {
		return err
	}
	return within("Verdict", "detail", e.Detail, maxText)
}

func (i *inspector) finish(e *driverpb.Finished) error {
	stopped := i.stopped()
	switch {
	case i.owed != nil && !stopped:
		return i.owed
	case i.on:
		return violationf("Finished arrived before the end of phase %s", i.stages[i.next].Name)
	case e.Stopped && !stopped:
		return violationf("Finished reports that the run was stopped, but no stop was requested")
	case i.next < len(i.stages) && !stopped:
		return violationf("Finished arrived before phase %s", i.stages[i.next].Name)
	case e.Samples != i.samples:
		return violationf("Finished counts %d samples, but %d arrived", e.Samples, i.samples)
	case len(e.Warnings) > maxWarnings:
		return violationf("Finished has %d warnings, but the limit is %d", len(e.Warnings), maxWarnings)
	}
	elapsed := i.now()
	if cpu := e.CpuSeconds; !(cpu >= 0 && cpu <= maxCores*max(1, elapsed.Seconds())) {
		return violationf("Finished reports an invalid CPU time of %g s", cpu)
	}
	if e.Stalls < 0 || e.SpilledBytes < 0 || e.HopNs < 0 || e.StalledNs < 0 || float64(e.StalledNs) > float64(elapsed)*float64(len(i.phase.threads)) {
		return violationf("Finished reports invalid buffer statistics: %d stalls, %v stalled, %d bytes spilled",
			e.Stalls, time.Duration(e.StalledNs), e.SpilledBytes)
	}
	for _, warning := range e.Warnings {
		if err := within("Finished", "warning", warning, maxText); err != nil {
			return err
		}
	}
	if err := checkWarnings(e); err != nil {
		return err
	}
	i.finished = true
	return nil
}

// checkTime rejects a timestamp that is earlier than `earliest` or lies in the future. The upper
// bound assumes that the run cannot have started before benchctl requested it.
func (i *inspector) checkTime(what string, at, earliest int64) error {
	switch {
	case at < earliest:
		return violationf("%s is at t=%v, before the preceding event at t=%v", what, time.Duration(at), time.Duration(earliest))
	case at > int64(i.now()):
		return violationf("%s is at t=%v, ahead of benchctl's clock", what, time.Duration(at))
	}
	return nil
}
