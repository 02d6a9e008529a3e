package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// incidentsKept is how many incidents of a run are archived one by one; those
// that come after are only counted.
const incidentsKept = 1000

// endpointsKept is how many endpoints are told apart, of which a cluster has few.
const endpointsKept = 100

// incidents passes on what befalls the sessions of a run.
type incidents struct {
	mu     sync.Mutex
	zero   time.Time
	clock  *protocol.Stopwatch // replaces zero in a paired run; else nil
	outbox *Outbox             // nil until the run has begun
	counts map[driver.IncidentKind]int
	lost   map[string]int // connections, by the endpoint that they were to
	total  int
}

func (i *incidents) begin(zero time.Time, outbox *Outbox) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.zero, i.outbox, i.counts, i.lost = zero, outbox, map[driver.IncidentKind]int{}, map[string]int{}
}

// countFrom has times count from another zero.
func (i *incidents) countFrom(zero time.Time) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.zero = zero
}

// tell takes an incident. What happens before the run began is no part of it.
func (i *incidents) tell(incident driver.Incident) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.outbox == nil {
		return
	}
	i.counts[incident.Kind]++
	if _, known := i.lost[incident.Node]; incident.Kind == driver.SessionLost && (known || len(i.lost) < endpointsKept) {
		i.lost[incident.Node]++
	}
	if i.total++; i.total > incidentsKept {
		return
	}
	at := time.Since(i.zero)
	if i.clock != nil {
		at = i.clock.Elapsed()
	}
	// When it cannot be sent the encoder meets the same error.
	_ = i.outbox.Put(protocol.Incident(at, incident))
}

// expired reports whether a session has expired.
func (i *incidents) expired() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.counts[driver.SessionExpired] > 0
}

// warnings sums up the incidents, and takes none from then on.
func (i *incidents) warnings() []record.Warning {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.outbox = nil
	var warnings []record.Warning
	if n := i.counts[driver.SessionExpired]; n > 0 {
		warnings = append(warnings, warning.SessionsExpired.New(warning.Count("times", n, "time")))
	}
	if n := i.counts[driver.SessionLost]; n > 0 {
		warnings = append(warnings, warning.ConnectionsLost.New(warning.Count("times", n, "time"), warning.Detail(i.where())))
	}
	if n := i.counts[driver.SessionAdded]; n > 0 {
		warnings = append(warnings, warning.SessionsAdded.New(warning.Count("sessions", n, "extra session")))
	}
	if i.total > incidentsKept {
		warnings = append(warnings, warning.EventsTruncated.New(warning.Int("kept", incidentsKept), warning.Int("events", i.total)))
	}
	return warnings
}

// where says to which endpoints connections were lost, if that is known.
func (i *incidents) where() string {
	var places []string
	for _, endpoint := range slices.Sorted(maps.Keys(i.lost)) {
		if endpoint != "" {
			places = append(places, fmt.Sprintf("%s (%d)", endpoint, i.lost[endpoint]))
		}
	}
	return strings.Join(places, ", ")
}
