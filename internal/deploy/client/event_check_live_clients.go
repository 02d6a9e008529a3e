package client

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// liveClients validates a report on live clients. It either follows a measured phase and covers
// all of the load generator's clients, or says why the clients of the next phase were not opened.
func (i *inspector) liveClients(e *driverpb.LiveClients) error {
	phase := int(e.Phase)
	failed := phase == i.next && (e.Refused || e.Limit != "")
	timely := !i.on && (failed || phase == i.next-1)
	if !timely || phase < i.liveReported || phase >= len(i.stages) || !i.stages[phase].HoldsLeases() {
		return violationf("LiveClients of phase %d arrived twice, at the wrong time, or for a phase without live clients", phase)
	}
	i.liveReported = phase + 1
	_, own := protocol.RunRequest{Threads: i.threads, Part: i.own}.LiveClients(i.stages[phase].LiveClients)
	fewest := own
	if i.stages[phase].LiveClients == 0 { // the clients are the threads, which may share sessions
		fewest, own = 0, i.threads
	}
	validTimes := e.LeaseNs >= 0 && e.OpeningNs >= 0 && e.StalledNs >= 0
	validConnections := e.Connections >= -1 // -1 means unknown
	isResult := e.Error == "" && len(e.Missing) == len(e.Opened) && e.Limit == "" && !e.Refused
	isError := e.Error != "" && len(e.Missing) == 0
	valid := len(e.Opened) <= protocol.MaxNodes && validTimes && validConnections && (isResult || isError) &&
		!slices.ContainsFunc(e.Opened, func(n int64) bool { return n < 0 || n > int64(own) })
	for node := 0; valid && node < len(e.Missing); node++ {
		valid = e.Missing[node] >= 0 && e.Missing[node] <= e.Opened[node]
	}
	opened, _ := protocol.LiveClientsReport{Opened: e.Opened}.Total()
	if !valid || opened > int64(own) || !failed && opened < int64(fewest) {
		return violationf("LiveClients of phase %s has counts or times that are impossible for %d clients", i.stages[phase].Name, own)
	}
	return within("LiveClients", "text", e.Limit+e.Error, maxText)
}

// liveClientsTime returns the time that the plugin may need between two phases, to check and
// close the live clients of the first, and to open those of the second and close them if that fails.
func (i *inspector) liveClientsTime() (total time.Duration) {
	for _, stage := range i.stages[max(i.next-1, 0):min(i.next+1, len(i.stages))] {
		if stage.HoldsLeases() {
			total += 2 * protocol.LiveClientsTimeout(cmp.Or(stage.LiveClients, i.threads))
		}
	}
	return total
}
