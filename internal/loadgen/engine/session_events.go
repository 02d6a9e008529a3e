package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// incidentsKept is the number of incidents per run that are archived individually. Further
// incidents are counted but not archived.
const incidentsKept = 1000

// endpointsKept limits the number of endpoints for which lost connections are counted.
const endpointsKept = 100

// handleIncident records a driver's incident. It stops a run on an existing cluster at the first refused connection,
// even before the run start, because the run's sessions would otherwise keep other clients out.
func (e *engine) handleIncident(incident driver.Incident) {
	if incident.Kind != driver.SessionRefused || !e.Setup.External {
		e.incidents.tell(incident)
		return
	}
	e.incidents.refusal.Do(func() {
		_ = e.outbox.Put(protocol.Incident(0, incident)) // the run's error has the same facts
		e.cancel(fmt.Errorf("stopped the run because %s refused a connection at its limit (%s), which other clients share: "+
			"use fewer threads, watchers or clients", cmp.Or(incident.Node, "a server"), protocol.Line(incident.Detail)))
	})
}

// incidents counts the session incidents of a run and forwards them to the outbox.
type incidents struct {
	mu     sync.Mutex
	zero   time.Time
	clock  *protocol.Stopwatch // in a paired run, used instead of the field `zero`; otherwise nil
	outbox *Outbox             // nil until the run has begun
	counts map[driver.IncidentKind]int
	lost   map[string]int // lost connections by endpoint
	total  int

	refusal sync.Once // see handleIncident
}

func (i *incidents) begin(zero time.Time, outbox *Outbox) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.zero = zero
	i.outbox = outbox
	i.counts = map[driver.IncidentKind]int{}
	i.lost = map[string]int{}
}

// countFrom changes the origin of incident times.
func (i *incidents) countFrom(zero time.Time) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.zero = zero
}

// tell records an incident. It ignores incidents from before the run start.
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
	i.total++
	if i.total > incidentsKept {
		return
	}
	at := time.Since(i.zero)
	if i.clock != nil {
		at = i.clock.Elapsed()
	}
	// If this fails, the encoder gets the same error and reports it.
	_ = i.outbox.Put(protocol.Incident(at, incident))
}

// expired reports whether a session has expired.
func (i *incidents) expired() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.counts[driver.SessionExpired] > 0
}

// warnings summarizes the incidents so far. Incidents that occur after this call are
// ignored.
func (i *incidents) warnings() []record.Warning {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.outbox = nil
	i.refusal.Do(func() {}) // no event may follow the run's last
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

// where lists the endpoints to which connections were lost, as far as they are known.
func (i *incidents) where() string {
	var places []string
	for _, endpoint := range slices.Sorted(maps.Keys(i.lost)) {
		if endpoint != "" {
			places = append(places, fmt.Sprintf("%s (%d)", endpoint, i.lost[endpoint]))
		}
	}
	return strings.Join(places, ", ")
}
