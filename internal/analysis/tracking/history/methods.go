package history

import "slices"

// An upgrade of benchctl can change how it measures, and so move the results of an unchanged store. Each
// such method has a key. A run's value is empty if the method has no effect on it, or is unknown.

// The keys of the methods.
const (
	GroupTimeKey   = "group-time"      // the time that the rates of client groups cover
	WarmUpKey      = "warm-up"         // whether the plan or only the workload warmed up the store
	WatchStartKey  = "watch-start"     // the time from which a watch delay counts
	MemoryScopeKey = "memory-scope"    // what a node's memory limit covers
	PostgresKey    = "postgres-driver" // how the driver lists keys, renews leases and configures sessions
	ConsulLockKey  = "consul-lock"     // whether locks and elections are native
)

type method struct {
	key     string
	subject string // of a sentence
	label   string // for a table or a chart
}

var methods = []method{
	{GroupTimeKey, "the time that benchctl counts for a client group", "other time for rates"},
	{WarmUpKey, "the warm-up", "other warm-up"},
	{WatchStartKey, "the start of a watch delay", "other watch delay"},
	{MemoryScopeKey, "the scope of a node's memory limit", "other memory limit"},
	{PostgresKey, "benchctl's lists, leases and session settings for PostgreSQL", "revised driver"},
	{ConsulLockKey, "benchctl's lock for Consul", "other lock"},
}

// methodOf returns the zero method for any other key.
func methodOf(key string) method {
	if i := slices.IndexFunc(methods, func(m method) bool { return m.key == key }); i >= 0 {
		return methods[i]
	}
	return method{}
}

// IsMethod reports whether a key is that of a method.
func IsMethod(key string) bool { return methodOf(key).key != "" }

// Methods returns the run's values of the methods that affect it, by key.
func (r KeyedRun) Methods() Settings {
	values := Settings{}
	for _, m := range methods {
		if value := r.Value(m.key); value != "" {
			values[m.key] = value
		}
	}
	return values
}

// MethodChanges returns the events by which benchctl measured the runs `after` differently from the runs
// `before`. The first run of each list stands for all.
func MethodChanges(before, after []KeyedRun) (events []Event) {
	endsApart := func(r KeyedRun) bool { return r.GroupsEndApart }
	for _, m := range methods {
		e := Event{Kind: KindOf(m.key), Key: m.key, From: before[0].Value(m.key), To: after[0].Value(m.key)}
		switch {
		case !differs(m.key, e.From, e.To):
		case m.key == GroupTimeKey && !slices.ContainsFunc(slices.Concat(before, after), endsApart): // both rules give the same rates
		default:
			events = append(events, e.withText(after[0].Store))
		}
	}
	return events
}
