// Package hostcheck checks the remote hosts of an experiment before anything runs. It chooses the
// nodes' network, verifies the connections, compares versions, and reports all problems together.
package hostcheck

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
)

// Topic is a kind of problem.
type Topic int

// The topics, in the order of a report.
const (
	Access Topic = iota
	Platform
	Servers
	DataDirectory
	Network
)

var headings = [...]string{Access: "access", Platform: "platform", Servers: "servers", DataDirectory: "data directory", Network: "network"}

// Report collects problems. It is safe for concurrent use.
type Report struct {
	mu     sync.Mutex
	hosts  map[problem][]string
	causes []error
}

type problem struct {
	topic Topic
	text  string
}

// Add adds a problem, unless err is nil. Hosts with the same problem share a line. The host is
// empty if the error itself names the hosts.
func (r *Report) Add(topic Topic, host string, err error) {
	if err == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.hosts == nil {
		r.hosts = map[problem][]string{}
	}
	p := problem{topic, withoutHost(host, err)}
	r.hosts[p] = append(r.hosts[p], host)
	r.causes = append(r.causes, err)
}

// withoutHost returns an error's message without the name that the agent's client has added.
func withoutHost(host string, err error) string {
	return strings.ReplaceAll(err.Error(), "host "+host+": ", "")
}

// Err returns an error that lists and wraps all problems, or nil.
func (r *Report) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	problems := slices.SortedFunc(maps.Keys(r.hosts), func(a, b problem) int {
		return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(r.line(a), r.line(b)))
	})
	switch len(problems) {
	case 0:
		return nil
	case 1:
		return &failure{r.line(problems[0]), r.causes}
	}
	lines := []string{"the hosts are not ready:"}
	for i, p := range problems {
		if i == 0 || p.topic != problems[i-1].topic {
			lines = append(lines, "  "+headings[p.topic])
		}
		lines = append(lines, "    "+r.line(p))
	}
	return &failure{strings.Join(lines, "\n"), r.causes}
}

func (r *Report) line(p problem) string {
	switch hosts := distinct(r.hosts[p]); {
	case len(hosts) > 1:
		return "hosts " + list(hosts) + ": " + p.text
	case hosts[0] != "":
		return "host " + hosts[0] + ": " + p.text
	}
	return p.text
}

type failure struct {
	text   string
	causes []error
}

func (f *failure) Error() string   { return f.text }
func (f *failure) Unwrap() []error { return f.causes }

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

func list(names []string) string { return strings.Join(distinct(names), ", ") }
