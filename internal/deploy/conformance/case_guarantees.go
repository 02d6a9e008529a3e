package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
)

// extraSessions is the number of sessions whose connections are counted.
const extraSessions = 4

// declares checks the declarations that are archived with every result.
func declares(t *trial) (string, string) {
	if field, flaw := t.claims.flaw(); flaw != "" {
		t.failField(field, flaw)
	}
	note := ""
	if t.claims.proxyable() {
		note = checkConnections(t)
	}
	if t.claims.has(driver.CapabilitySharedConnections) {
		checkSharing(t)
	}
	return passed, t.claims.guarantees.Promise() + note
}

// checkConnections compares the declared connections with those that proxies observe. It does not
// expect an exact number, because clients also connect for probes and after errors. It returns a
// note if it could observe nothing.
func checkConnections(t *trial) string {
	t.must("create", t.session().Create(t.ctx, t.key("a"), nil))
	p := newProxied(t)
	defer p.close()
	g := t.claims.guarantees
	inProcess := g.Connections == 0 && g.SharedConnections == 0
	switch observed := p.connect(t.claims.setup.Timeout) != nil; {
	case !observed && inProcess:
		return ""
	case !observed:
		return "; the connections could not be observed"
	case inProcess:
		t.failField("Guarantees.Connections", "the driver sends its requests over a network connection, but Guarantees.Connections is 0, "+
			"which declares an in-process store: set it to the number of connections that a session opens")
	case g.Connections <= 0 || g.SharedConnections != 0:
		return ""
	}
	opened, observed := p.openSessions(extraSessions)
	if !observed {
		return "; not all connections could be observed"
	}
	if opened < extraSessions {
		t.failField("Guarantees.SharedConnections", fmt.Sprintf("Guarantees.Connections is %d for each session, but %d more sessions opened %d connections: "+
			"if sessions share connections, set Guarantees.SharedConnections instead", g.Connections, extraSessions, opened))
	}
	return ""
}

// checkSharing checks that a driver.ConnectionSharer has the option, declares its effect, and opens no
// connections for further sessions. It turns sharing on in the trial's setup.
func checkSharing(t *trial) {
	const shared = 2
	isOption := func(o driver.Option) bool {
		return o.Name == driver.OptionConnections && o.Type == driver.Int && (o.Default == "0" || o.Default == "")
	}
	if !slices.ContainsFunc(t.claims.description.Options, isOption) {
		t.failField("Info.Options", "the driver is a ConnectionSharer, but has no option connections of type int with the default 0")
	}
	options := map[string]string{}
	maps.Copy(options, t.claims.setup.Options)
	options[driver.OptionConnections] = strconv.Itoa(shared)
	t.claims.setup.Options = options
	g, _, err := t.plugin.Prepare(t.ctx, t.claims.setup)
	t.must("prepare a setup with shared connections", err)
	if g.Connections != 0 || g.SharedConnections != shared {
		t.failField("Guarantees.SharedConnections",
			fmt.Sprintf("with the option connections=%d, Guarantees.Connections is %d and SharedConnections is %d: want 0 and %d",
				shared, g.Connections, g.SharedConnections, shared))
	}
	p := newProxied(t)
	defer p.close()
	if p.connect(t.claims.setup.Timeout) == nil {
		return
	}
	p.openSessions(shared - 1)
	opened, _ := p.openSessions(extraSessions)
	if opened >= extraSessions {
		t.failField("Store.Session", fmt.Sprintf("with the option connections=%d, %d more sessions opened %d connections: they should share the first %d",
			shared, extraSessions, opened, shared))
	}
}

// openSessions opens sessions and writes through each. It returns the number of new connections, and
// whether all the writes passed through a proxy.
func (p *proxied) openSessions(n int) (connections int, observed bool) {
	before := p.accepted()
	for range n {
		s, err := p.store.Session(p.ctx)
		p.must("open a session", err)
		if p.nodeOf(s) == nil {
			return 0, false
		}
	}
	return p.accepted() - before, true
}
