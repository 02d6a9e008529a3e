package ssh

import (
	"cmp"
	"context"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"
)

// configuration holds the user's settings for one destination, by their names in lower case.
type configuration map[string]string

// readConfiguration asks ssh for the settings. If that fails, the result is empty, and the login
// reports the cause.
func readConfiguration(ctx context.Context, l *login, destination string) configuration {
	c := configuration{}
	s, err := start(ctx, l, destination, []string{"-G", "--", destination})
	if err != nil {
		return c
	}
	text, err := l.await(s, func() (string, error) { // the command of a `Match exec` may prompt
		all, err := io.ReadAll(s)
		return string(all), err
	})
	if s.abort(ctx, err) != nil {
		return c
	}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		c[name] = value
	}
	return c
}

func (c configuration) proxy() string { return cmp.Or(c["proxyjump"], c["proxycommand"]) }

// defaults returns a ConnectTimeout unless the user has set one. A host behind a proxy gets none,
// because ssh would count the prompts of the proxy against it.
func (c configuration) defaults() []string {
	if c["connecttimeout"] == "none" && c.proxy() == "" {
		return []string{"ConnectTimeout=20"}
	}
	return nil
}

// patience returns the time that the user allows ssh for connecting.
func (c configuration) patience() time.Duration {
	seconds, _ := strconv.Atoi(c["connecttimeout"]) // 0 if it is not set
	attempts, _ := strconv.Atoi(c["connectionattempts"])
	return time.Duration(seconds*max(attempts, 1)) * time.Second
}

// silentProxies holds the time of the latest login that timed out, by proxy. The logins that were
// waiting for their turn then fail too, so that a dead jump host costs one timeout and not fifteen.
var silentProxies sync.Map

func (c configuration) noteTimeout() {
	if c.proxy() != "" {
		silentProxies.Store(c.proxy(), time.Now())
	}
}

func (c configuration) timedOutSince(since time.Time) bool {
	at, found := silentProxies.Load(c.proxy())
	return found && at.(time.Time).After(since)
}

// silenceTimeout is how long a host may make no progress. The time at an ssh prompt
// does not count. Tests shorten it.
var silenceTimeout = 2 * time.Minute
