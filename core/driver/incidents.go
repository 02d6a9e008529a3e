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

// A Notifier is a store that reports session incidents, such as lost connections.
type Notifier interface {
	// Notify is called once, before any session is opened. Until the store is closed, the
	// store reports each incident by calling `tell`, from any goroutine.
	Notify(tell func(Incident))
}

// Incident is a change in a session's state, such as a lost connection. It is archived as
// an event.
type Incident struct {
	Kind   IncidentKind
	Node   string // the endpoint that the session was connected to, if known
	Detail string
}

// IncidentKind is the kind of an incident.
type IncidentKind string

// The kinds of incidents.
const (
	SessionLost    IncidentKind = "session-lost"    // the connection broke; the session may still be alive
	SessionResumed IncidentKind = "session-resumed" // the session has reconnected
	SessionExpired IncidentKind = "session-expired" // the store expired the session; a new session replaces it
	SessionAdded   IncidentKind = "session-added"   // the session reached a limit of the store, so the driver opened an extra session
	// SessionRefused means that the server's connection limit, which Detail names, refused a connection.
	// On an existing cluster it ends the experiment, because other clients cannot connect either.
	SessionRefused IncidentKind = "session-refused"
)
