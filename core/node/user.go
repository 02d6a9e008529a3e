package node

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
)

// usersOf returns the user of each of a node's processes, by name. It must see the commands before they are wrapped.
func usersOf(m *member, g *allocation) map[string]host.User {
	user := host.User{Name: m.User, Owns: []string{m.place.Dir}}
	if m.place.LogDir != "" {
		user.Owns = append(user.Owns, m.place.LogDir)
	}
	for _, dir := range g.hostDirs {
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
