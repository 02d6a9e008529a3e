package driver

import "sync/atomic"

// Incidents implements Notifier for a store that embeds it. Incidents that are reported
// before Notify is called are dropped.
type Incidents struct {
	tell atomic.Pointer[func(Incident)]
}

// Notify sets the function that receives incidents.
func (i *Incidents) Notify(tell func(Incident)) { i.tell.Store(&tell) }

// Tell reports an incident of a session that was connected to node. It is safe for
// concurrent use.
func (i *Incidents) Tell(kind IncidentKind, node, detail string) {
	if tell := i.tell.Load(); tell != nil {
		(*tell)(Incident{Kind: kind, Node: node, Detail: detail})
	}
}
