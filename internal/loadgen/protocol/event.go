package protocol

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Sink receives the events of a run, in order. Times are relative to the run start. An
// error stops the run.
type Sink interface {
	Started(zero time.Time, storeVersion string) error
	PhaseStarted(phase int, at time.Duration) error
	Offered(phase int, o record.Offered) error
	Chunk(header sample.Header, data []byte) error
	PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error
	Progress(phase int, at time.Duration, ops, failed int64)
	Incident(at time.Duration, incident driver.Incident) error
	Verdict(phase int, v record.Verdict) error // v.Phase is not set
	Failure(phase int, f record.Failure) error // f.Phase is not set; called before PhaseEnded
	Finished(f Finished) error
}

// HoldSink is a Sink that is called before and after each measured phase, while the store
// is idle. The run waits until Held returns. Held is called only if RunRequest.Hold is
// set.
type HoldSink interface {
	Held(phase int, end bool)
}

// Finished is a plugin's summary at the end of a run.
type Finished struct {
	Samples  int64
	Stopped  bool // the run was stopped early on request
	Client   record.Client
	Warnings []string
	// WarningDetails has the structured forms of Warnings, matched by Text.
	WarningDetails []record.Warning
}

// The functions below build the event for each method of Sink.

// Started returns the event that sets the run's start time.
func Started(zero time.Time, storeVersion string) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Started{Started: &driverpb.Started{
		WallUnixNs: zero.UnixNano(), StoreVersion: storeVersion,
	}}}
}

// PhaseStarted returns the event for the start of a phase.
func PhaseStarted(phase int, at time.Duration) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_PhaseStarted{PhaseStarted: &driverpb.PhaseStarted{
		Phase: int32(phase), AtNs: int64(at),
	}}}
}

// Held returns the event that announces that a run is waiting at the start or end of a
// phase: see [HoldSink].
func Held(phase int, end bool) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Held{Held: &driverpb.Held{Phase: int32(phase), End: end}}}
}

// Offered returns the event that announces the offered load of the next phase.
func Offered(phase int, o record.Offered) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Offered{Offered: &driverpb.Offered{
		Phase: int32(phase), Rate: o.Rate, Bound: string(o.Bound),
	}}}
}

// Chunk returns an event with encoded samples. It does not copy data.
func Chunk(h sample.Header, data []byte) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Chunk{Chunk: &driverpb.Chunk{
		Phase: int32(h.Phase), Thread: int32(h.Thread), First: h.First, Count: int32(h.Count), Data: data,
	}}}
}

// PhaseEnded returns the event that follows the last chunk of a phase.
func PhaseEnded(phase int, at time.Duration, samples, unstarted int64) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_PhaseEnded{PhaseEnded: &driverpb.PhaseEnded{
		Phase: int32(phase), AtNs: int64(at), Samples: samples, Unstarted: unstarted,
	}}}
}

// Progress returns the event that reports the progress of a phase.
func Progress(phase int, at time.Duration, ops, failed int64) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Progress{Progress: &driverpb.Progress{
		Phase: int32(phase), AtNs: int64(at), Ops: ops, Errors: failed,
	}}}
}

// Incident returns the event for an incident, such as a lost connection.
func Incident(at time.Duration, i driver.Incident) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Incident{Incident: &driverpb.Incident{
		AtNs: int64(at), Kind: string(i.Kind), Node: i.Node, Detail: i.Detail,
	}}}
}

// Verdict returns the event for a verification result.
func Verdict(phase int, v record.Verdict) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Verdict{Verdict: &driverpb.Verdict{
		Phase: int32(phase), Property: v.Property, Result: string(v.Result), Checked: v.Checked, Detail: v.Detail, History: v.History,
	}}}
}

// Failure returns the event that summarizes the failures of one operation with one status.
func Failure(phase int, op sample.Op, status sample.Status, f record.Failure) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Failure{Failure: &driverpb.Failure{
		Phase: int32(phase), Op: int32(op), Status: int32(status), Count: f.Count, AtNs: int64(f.First), Error: Line(f.Error),
	}}}
}

// End returns the last event of a run.
func End(f Finished) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Finished{Finished: &driverpb.Finished{
		Samples: f.Samples, Stopped: f.Stopped, CpuSeconds: f.Client.CPUSeconds, Stalls: f.Client.Stalls,
		StalledNs: int64(f.Client.Stalled), SpilledBytes: f.Client.SpilledBytes, HopNs: int64(f.Client.Hop),
		Warnings: f.Warnings, WarningDetails: warningMessages(f.WarningDetails),
	}}}
}

// Hand calls the sink's method for an event. It ignores event kinds that are unknown to
// this version.
func Hand(event *driverpb.RunEvent, sink Sink) error {
	switch e := event.Event.(type) {
	case *driverpb.RunEvent_Started:
		return sink.Started(time.Unix(0, e.Started.WallUnixNs), e.Started.StoreVersion)
	case *driverpb.RunEvent_PhaseStarted:
		return sink.PhaseStarted(int(e.PhaseStarted.Phase), time.Duration(e.PhaseStarted.AtNs))
	case *driverpb.RunEvent_Held:
		if s, ok := sink.(HoldSink); ok {
			s.Held(int(e.Held.Phase), e.Held.End)
		}
	case *driverpb.RunEvent_StorageUse:
		if s, ok := sink.(StorageSink); ok {
			s.StorageUsed(StorageUse{Bytes: e.StorageUse.Bytes, AtBudget: e.StorageUse.AtBudget})
		}
	case *driverpb.RunEvent_Freshness:
		if s, ok := sink.(FreshnessSink); ok {
			return s.Freshness(int(e.Freshness.Phase), readFreshness(e.Freshness))
		}
	case *driverpb.RunEvent_LiveClients:
		if s, ok := sink.(LiveClientsSink); ok {
			return s.LiveClients(int(e.LiveClients.Phase), readLiveClients(e.LiveClients))
		}
	case *driverpb.RunEvent_Offered:
		return sink.Offered(int(e.Offered.Phase), record.Offered{Rate: e.Offered.Rate, Bound: record.Bound(e.Offered.Bound)})
	case *driverpb.RunEvent_Chunk:
		c := e.Chunk
		return sink.Chunk(sample.Header{Phase: int(c.Phase), Thread: int(c.Thread), First: c.First, Count: int(c.Count)}, c.Data)
	case *driverpb.RunEvent_PhaseEnded:
		return sink.PhaseEnded(int(e.PhaseEnded.Phase), time.Duration(e.PhaseEnded.AtNs), e.PhaseEnded.Samples, e.PhaseEnded.Unstarted)
	case *driverpb.RunEvent_Progress:
		sink.Progress(int(e.Progress.Phase), time.Duration(e.Progress.AtNs), e.Progress.Ops, e.Progress.Errors)
	case *driverpb.RunEvent_Incident:
		return sink.Incident(time.Duration(e.Incident.AtNs), driver.Incident{
			Kind: driver.IncidentKind(e.Incident.Kind), Node: e.Incident.Node, Detail: e.Incident.Detail,
		})
	case *driverpb.RunEvent_Verdict:
		v := e.Verdict
		return sink.Verdict(int(v.Phase), record.Verdict{
			Property: v.Property, Result: record.Result(v.Result), Checked: v.Checked, Detail: v.Detail, History: v.History,
		})
	case *driverpb.RunEvent_Failure:
		f := e.Failure
		return sink.Failure(int(f.Phase), record.Failure{
			Op: sample.Op(f.Op).String(), Status: sample.Status(f.Status).String(), Count: f.Count, First: time.Duration(f.AtNs), Error: Line(f.Error),
		})
	case *driverpb.RunEvent_Finished:
		f := e.Finished
		return sink.Finished(Finished{
			Samples: f.Samples, Stopped: f.Stopped, Warnings: f.Warnings, WarningDetails: warningRecords(f.WarningDetails),
			Client: record.Client{
				CPUSeconds:   f.CpuSeconds,
				Stalls:       f.Stalls,
				Stalled:      time.Duration(f.StalledNs),
				SpilledBytes: f.SpilledBytes,
				Hop:          time.Duration(f.HopNs),
			},
		})
	}
	return nil
}

// SpaceLeft is the kind of the incident that reports how much storage a run left in use
// on an external cluster. It is not a warning, because it does not affect the results.
const SpaceLeft driver.IncidentKind = "space-left"
