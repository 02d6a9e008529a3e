package serverconfig

import (
	"net"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// Setting is a value that a server receives for a key. Option is its source, such as "env.JVMFLAGS", or "" for benchctl itself.
type Setting struct{ Option, Key, Value string }

// outsidePath matches an absolute path or one that climbs, also within a list or a flag.
var outsidePath = regexp.MustCompile(`[=:,@]/[^/]|:///|\.\./`)

// Declare records the settings that a later one overrides, and those that name a file outside a node's directory.
// It returns the effective setting of each key.
func (f Family) Declare(g *driver.Guarantees, settings []Setting) map[string]Setting {
	g.Ineffective = map[string]string{}
	g.Outside = map[string]string{}
	effective := map[string]Setting{}
	for _, s := range settings {
		effective[s.Key] = s
	}
	for _, s := range settings {
		switch last := effective[s.Key]; {
		case last.Option == "" && s.Value != last.Value:
			g.Ineffective[s.Option] = "benchctl overrides its value for " + s.Key
		case last.Option != s.Option && s.Value != last.Value:
			g.Ineffective[s.Option] = f.Store + "." + last.Option + " overrides its value for " + s.Key
		case outsidePath.MatchString(strings.NewReplacer("/dev/null", "", "/dev/std", "").Replace(s.Key + "=" + s.Value)):
			g.Outside[s.Option] = "names a file outside the run, which benchctl does not remove"
		}
	}
	return effective
}

// IsLoopback reports whether only this machine can reach a listener on a host name or address.
func IsLoopback(host string) bool {
	return host == "localhost" || net.ParseIP(strings.Trim(host, "[] ")).IsLoopback()
}
