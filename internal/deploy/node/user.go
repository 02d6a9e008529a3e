package node

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

// usersOf returns the user of each of a node's processes, by name. It must see the commands before they are wrapped.
func usersOf(m *member, a *allocation) map[string]host.User {
	user := host.User{Name: m.User, Owns: []string{m.place.Dir}}
	if m.place.LogDir != "" {
		user.Owns = append(user.Owns, m.place.LogDir)
	}
	for _, dir := range user.Owns {
		if mentions(m.Node, dir) {
			user.Reaches = append(user.Reaches, dir)
		}
	}
	for _, dir := range a.hostDirs {
		if dir.on == m.host {
			user.Enters = append(user.Enters, dir.path)
		}
	}
	users := map[string]host.User{}
	for _, p := range append([]driver.Process{{Name: mainProcess, Command: m.Command}}, m.Helpers...) {
		user.Args = len(p.Command)
		users[p.Name] = user
	}
	return users
}

// mentions reports whether a node's commands, variables or files have a path. A process needs no access to the
// parents of its working directory unless it uses that directory's path.
func mentions(n driver.Node, path string) bool {
	texts := slices.Concat(n.Command, n.Env, slices.Collect(maps.Values(n.Files)))
	for _, p := range n.Helpers {
		texts = slices.Concat(texts, p.Command, p.Env)
	}
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, path) })
}

// userOf returns the user of a process that is about to start, or nil if the node names none.
func (m *member) userOf(process string) *host.User {
	if m.User == "" {
		return nil
	}
	user := m.users[process]
	if process == mainProcess {
		user.Args += len(m.command()) - len(m.Command) // the arguments with which it joins
	}
	return &user
}
