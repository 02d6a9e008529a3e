package dimension

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// This file says how the clients of a run reached the store, and names the setups whose threads share connections.

// InProcess reports whether the store ran inside the load generator's process.
func InProcess(g *driver.Guarantees) bool {
	return g.Connections == 0 && g.SharedConnections == 0
}

// Encrypted reports whether the driver declared TLS, or the setup asked for it.
func Encrypted(s *driver.Setup, g *driver.Guarantees) bool {
	isSet := func(option string) bool { return s.Option(option) != "" }
	if g.TLS || isSet("tls-ca") || isSet("tls-cert") || isSet("tls-server-name") || s.Bool(driver.OptionSkipVerify) {
		return true
	}
	return s.External && slices.ContainsFunc(s.Endpoints, func(e string) bool { return strings.HasPrefix(e, "https://") })
}
