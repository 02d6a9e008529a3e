package driver

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// A Profiler is a Provisioner whose nodes can be profiled. If [Setup.Profile] is not empty,
// Provision must enable profiling and set [Node.Profile]. Otherwise it must leave all debug
// endpoints off.
type Profiler interface {
	Provisioner
	// CheckProfile returns an error if the nodes of a setup cannot give every kind of profile
	// in setup.Profile. It is called before anything starts, and never for an external cluster.
	CheckProfile(setup Setup) error
}

// ProfileKind is a kind of profile.
type ProfileKind string

// The kinds of profiles. They have the meanings of Go's runtime/pprof.
const (
	ProfileCPU   ProfileKind = "cpu"
	ProfileHeap  ProfileKind = "heap"
	ProfileMutex ProfileKind = "mutex"
	ProfileBlock ProfileKind = "block"
)

// ProfileSource describes how to profile a node. Set either Pprof or FlightRecorder.
type ProfileSource struct {
	// Pprof is the URL of the node's net/http/pprof handlers, such as
	// http://127.0.0.1:6060/debug/pprof. It must have a loopback address. benchctl connects
	// from the node's own host.
	Pprof string `json:"pprof,omitempty"`
	TLS   Files  `json:"tls,omitzero"`
	// FlightRecorder means that [Node.Command] is a HotSpot JVM on Linux, started with
	// -XX:+StartAttachListener. benchctl then captures one flight recording, whichever
	// kinds of profile were requested.
	FlightRecorder bool `json:"flight_recorder,omitempty"`
}

// CheckProfileKinds returns an error if the setup asks for a kind that is not in `has`.
func (s Setup) CheckProfileKinds(server string, has ...ProfileKind) error {
	for _, kind := range s.Profile {
		if !slices.Contains(has, kind) {
			names := make([]string, len(has))
			for i, k := range has {
				names[i] = string(k)
			}
			return fmt.Errorf("%s has no %s profile, only %s", server, kind, strings.Join(names, ", "))
		}
	}
	return nil
}

// CheckProfileLocal returns an error unless the nodes listen on loopback. It is for servers
// that serve profiles on their client address.
func (s Setup) CheckProfileLocal(server string) error {
	if len(s.NodeHosts) == 0 {
		return nil
	}
	return fmt.Errorf("%s serves profiles on its client address, which is not loopback on remote hosts or an emulated network: profile it on this machine",
		server)
}

// Loopback is like [Place.Address], but for a listener that only the node's host may reach.
func (p Place) Loopback(port int) string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(p.Ports[port]))
}
