package driver

import "context"

// This file defines optional store interfaces with which benchctl examines an existing
// cluster before it writes to it. None of their methods may change the cluster. If a store
// lacks one, or the method fails, the answer counts as unknown.

// A MemberLister is a store that can ask its cluster for the members. The number of
// endpoints is no substitute, because an endpoint may be a proxy or a load balancer.
type MemberLister interface {
	// Members returns the servers that hold the data, including those without an endpoint.
	Members(ctx context.Context) ([]Member, error)
}

// Member is a server of an existing cluster.
type Member struct {
	Name string `json:"name"`
	// NonVoting marks a learner or an observer, which does not count towards the size of the
	// cluster.
	NonVoting bool `json:"non_voting,omitempty"`
}

// A HealthChecker is a store that can tell whether its cluster has lost a member. Without an answer,
// a load needs the user's consent if the cluster has more members than endpoints.
type HealthChecker interface {
	// LostMembers names the members that are down or cut off, including those without an endpoint.
	// It must return an error, never an empty list, if the state of a voting member is unknown.
	LostMembers(ctx context.Context) ([]string, error)
}

// A HazardInspector is a store whose servers can be configured so that an ordinary load harms others.
type HazardInspector interface {
	// Hazards returns the hazards that apply to the setup's sessions. An error fails the inspection.
	Hazards(ctx context.Context) ([]Hazard, error)
}

// Hazard is a condition of an existing cluster under which a load needs the user's consent.
type Hazard struct {
	Kind HazardKind `json:"kind"`
	// Reason is a clause that states the condition and its harm, such as "the slot cdc would receive benchctl's rows".
	Reason string `json:"reason"`
	// OnlyWrites means that a load without writes is harmless.
	OnlyWrites bool `json:"only_writes,omitempty"`
}

// HazardKind is the name by which the user allows a hazard.
type HazardKind string

// The kinds of hazards. benchctl derives the first from [HealthChecker], and the last from [Info.WatchEffect].
const (
	HazardDegradedCluster    HazardKind = "degraded-cluster"
	HazardLogicalReplication HazardKind = "logical-replication"
	HazardStatementLogging   HazardKind = "statement-logging"
	HazardWatches            HazardKind = "watches"
)

// HazardKinds lists all kinds of hazards.
var HazardKinds = []HazardKind{HazardDegradedCluster, HazardLogicalReplication, HazardStatementLogging, HazardWatches}

// A ClusterIdentifier is a store that can tell its cluster from others. If an experiment reaches one
// cluster under several names, they share its storage and connections.
type ClusterIdentifier interface {
	// ClusterIDs returns IDs that other clusters are unlikely to have, such as those of the servers.
	// Two clusters count as one if an ID of each matches. An ID is a path that begins with the
	// store's name, and it matches itself and the paths below it. A user who sees only "etcd/7"
	// therefore has the same cluster as one who sees "etcd/7/a", but "etcd/7/b" is another.
	ClusterIDs(ctx context.Context) ([]string, error)
}

// A DataInspector is a store that can find out whether its cluster holds the data of other
// clients. benchctl asks only if a run has an effect outside its prefix, such as compaction,
// that the user has not allowed. This is the only call that may read outside [Setup.Root].
type DataInspector interface {
	// HoldsOtherData reports whether there is any data besides the keys that
	// [Setup.RunPrefix] accepts, and what the driver or the servers keep for themselves. It
	// must return an error, never false, if some data is hidden from this user.
	HoldsOtherData(ctx context.Context) (bool, error)
}

// An AccessChecker is a store whose Open can succeed although the user cannot work below
// [Setup.Root].
type AccessChecker interface {
	// CheckAccess returns an error if the credentials are rejected, or if they evidently
	// lack a permission that every run needs.
	CheckAccess(ctx context.Context) error
}

// A ConnectionLimiter is a store whose servers limit their connections. benchctl rejects a plan
// that would leave too few of them to other clients. If the store cannot read how many are in use,
// it must report a refused connection as the incident [SessionRefused].
type ConnectionLimiter interface {
	// ConnectionLimit returns the limit that the servers publish, or else their default.
	ConnectionLimit(ctx context.Context) (ConnectionLimit, error)
}

// ConnectionLimit is the number of connections that one server accepts, and what the driver's
// sessions need of them.
type ConnectionLimit struct {
	Max     int    `json:"max,omitempty"`     // 0 means no limit
	InUse   int    `json:"in_use,omitempty"`  // 0 if it is unknown
	Setting string `json:"setting,omitempty"` // the name of the limit, such as "maxClientCnxns"
	Assumed bool   `json:"assumed,omitempty"` // Max is the default, because the servers do not publish it
	// PerAddress means that Max applies to each client address separately.
	PerAddress bool `json:"per_address,omitempty"`
	// OneServer means that all sessions connect to the same server, such as a primary.
	OneServer bool `json:"one_server,omitempty"`
	// A session has one connection, PerLease more if it holds ephemeral keys, and PerWatch more if
	// it watches or waits for a key. Native locks and elections do neither.
	PerLease int `json:"per_lease,omitempty"`
	PerWatch int `json:"per_watch,omitempty"`
	// Shared, if it is positive, is the number of connections that the sessions of a load generator use
	// instead of one each: see [ConnectionSharer].
	Shared int `json:"shared,omitempty"`
}
