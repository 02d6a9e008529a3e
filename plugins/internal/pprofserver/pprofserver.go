// Package pprofserver serves the profiles of a server that is bundled in a plugin. The
// servers' own debug endpoints listen on the client address, and omit some kinds of profile.
package pprofserver

import (
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// variable is the name of the environment variable that holds the listen address and the
// kinds of profile, separated by spaces.
const variable = "BENCHCTL_PPROF"

const (
	mutexFraction = 5                     // one in this many contentions is sampled, as in etcd
	blockRate     = 10 * time.Microsecond // about one event is sampled per this much time blocked
)

// Ports returns the number of extra ports that each node of a setup needs.
func Ports(setup driver.Setup) int { return min(1, len(setup.Profile)) }

// Enable makes a node serve the setup's profiles, if any, on the last port allocated to
// the node. The node's command must call Start.
func Enable(node *driver.Node, setup driver.Setup, place driver.Place) {
	if len(setup.Profile) == 0 {
		return
	}
	address := place.Loopback(len(place.Ports) - 1)
	var value strings.Builder
	value.WriteString(address)
	for _, kind := range setup.Profile {
		value.WriteString(" " + string(kind))
	}
	node.Env = append(node.Env, variable+"="+value.String())
	node.Profile.Pprof = "http://" + address + "/debug/pprof"
}

// Start serves profiles until the process exits, if the process is a node that was passed
// to Enable.
func Start() error {
	words := strings.Fields(os.Getenv(variable))
	if len(words) == 0 {
		return nil
	}
	listener, err := net.Listen("tcp", words[0])
	if err != nil {
		return fmt.Errorf("serve profiles: %w", err)
	}
	if slices.Contains(words, string(driver.ProfileMutex)) {
		runtime.SetMutexProfileFraction(mutexFraction)
	}
	if slices.Contains(words, string(driver.ProfileBlock)) {
		runtime.SetBlockProfileRate(int(blockRate))
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	go func() { _ = http.Serve(listener, mux) }() // benchctl warns of profiles that it cannot fetch
	return nil
}
