package load

import "time"

// A phase with [Phase.Failover] ends once no operation has failed or stalled for FailoverCalm. An
// operation has stalled if it is unfinished FailoverStall after its intended start.
const (
	FailoverCalm  = 2 * time.Second
	FailoverStall = 500 * time.Millisecond
)
