package protocol

import (
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// LiveClientsReport is a load generator's report on its live clients. It follows each measured
// phase that has live clients. If they cannot be opened, it precedes the phase instead, has
// Limit or Refused set, and the run fails.
type LiveClientsReport struct {
	// Opened counts the clients that had an ephemeral key, and Missing those whose key was gone
	// after the phase. Both are indexed by the node to which the clients first connected.
	Opened, Missing []int64

	Lease       time.Duration // the session timeout; 0 if the driver declares none
	Connections int64         // that the clients used together; -1 if unknown
	Opening     time.Duration // the time it took to open the clients
	// Stalled is the longest total time for which the load generator could not run, within any
	// one session timeout.
	Stalled time.Duration

	Limit   Resource // the resource that the load generator ran out of, if any
	Refused bool     // the store did not accept a session or its key
	// Error describes the limit or the refusal, or says why the keys could not be read. If it is
	// set, Missing is empty.
	Error string
}

// Resource is a resource of the load generator.
type Resource string

// The resources.
const (
	ResourceDescriptors Resource = "file descriptors"
	ResourcePorts       Resource = "ephemeral ports"
	ResourceMemory      Resource = "memory"
	ResourceCPU         Resource = "CPU"
)

// Total returns the number of clients that were opened, and of those whose key was gone.
func (r LiveClientsReport) Total() (opened, missing int64) {
	for _, n := range r.Opened {
		opened += n
	}
	for _, n := range r.Missing {
		missing += n
	}
	return opened, missing
}

// LiveClientsSink is a Sink that receives each load generator's LiveClientsReport.
type LiveClientsSink interface {
	LiveClients(phase int, r LiveClientsReport) error
}

// LiveClientsTimeout returns the time limit for opening n live clients. Checking
// their keys has the same limit.
func LiveClientsTimeout(n int) time.Duration {
	const logins = 300 // this many clients may each wait for a slow password check
	return 30*time.Second + time.Duration(n)*5*time.Millisecond + time.Duration(min(n, logins))*2*time.Second
}

// LiveClients returns the number of the load generator's first live client, and how many of a
// phase's live clients the generator holds. They are distributed in proportion to threads.
func (r RunRequest) LiveClients(all int) (first, n int) {
	own, threads := r.Own(), max(r.Threads, 1)
	first = own.First * all / threads
	return first, (own.First+own.Threads)*all/threads - first
}

// LiveClients returns the event for [LiveClientsSink].
func LiveClients(phase int, r LiveClientsReport) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_LiveClients{LiveClients: &driverpb.LiveClients{
		Phase: int32(phase), Opened: r.Opened, Missing: r.Missing, LeaseNs: int64(r.Lease), Connections: r.Connections,
		OpeningNs: int64(r.Opening), StalledNs: int64(r.Stalled), Limit: string(r.Limit), Refused: r.Refused, Error: Line(r.Error),
	}}}
}

func readLiveClients(m *driverpb.LiveClients) LiveClientsReport {
	return LiveClientsReport{
		Opened: m.Opened, Missing: m.Missing, Lease: time.Duration(m.LeaseNs), Connections: m.Connections,
		Opening: time.Duration(m.OpeningNs), Stalled: time.Duration(m.StalledNs), Limit: Resource(m.Limit), Refused: m.Refused, Error: Line(m.Error),
	}
}
