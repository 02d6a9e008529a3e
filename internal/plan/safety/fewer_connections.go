package safety

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
)

// The parameters with which a workload such as cache-directory opens fewer connections.
const (
	paramClients    = "clients"
	paramMaxThreads = "max-threads"
)

const (
	fewestAdvisedThreads = 24 // of a group
	spareConnections     = 2  // so that the advice still fits if the server's other connections vary
)

// fittingParams returns the parameters with which a run fits its cluster's connection limit, or "".
// It gives up threads before clients, because the clients are part of the user's load.
func (a Admission) fittingParams() string {
	stated, err := strconv.Atoi(a.Run.Params[paramClients])
	if err != nil || a.Run.Params[paramMaxThreads] == "" {
		return ""
	}
	clients := sort.Search(stated, func(n int) bool { return !a.fitsWith(n+1, fewestAdvisedThreads) })
	if clients == 0 {
		return ""
	}
	threads := sort.Search(a.Run.Threads, func(n int) bool { return !a.fitsWith(clients, n+1) })
	var params []string
	if clients < stated {
		params = append(params, fmt.Sprintf("%s=%d", paramClients, clients))
	}
	if threads < a.Run.Threads {
		params = append(params, fmt.Sprintf("%s=%d", paramMaxThreads, threads))
	}
	return strings.Join(params, " ")
}

// fitsWith reports whether the admitted phases fit the connection limit with other parameters.
func (a Admission) fitsWith(clients, maxThreads int) bool {
	params := maps.Clone(a.Run.Params)
	params[paramClients] = strconv.Itoa(clients)
	params[paramMaxThreads] = strconv.Itoa(maxThreads)
	l, _, err := a.Run.Definition.Bind(params)
	if err != nil {
		return false
	}
	admitted := a.Run.Load
	l.Clients = min(l.Clients, admitted.Clients) // 0 for a plugin without pools
	l.SerialSessions = admitted.SerialSessions
	l.Phases = slices.DeleteFunc(l.Phases, func(p load.Phase) bool {
		return !slices.ContainsFunc(admitted.Phases, func(other load.Phase) bool { return other.Name == p.Name })
	})
	a.Run.Load = l
	a.Run.Threads = l.GroupThreads()
	limit, need := a.connections()
	return need+spareConnections <= quota.UsableConnections(limit)
}
