// Package ssh provides remote machines as hosts. It runs the user's ssh command, with the
// user's configuration, SSH agent, jump hosts, known hosts and keys, so no credentials
// pass through benchctl.
//
// The machine needs a shell, the standard Linux tools and a writable home directory. The
// benchctl agent is uploaded once and cached by SHA-256. It then serves the machine over
// ssh's stdin and stdout (see internal/deploy/host/agent).
package ssh

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// Target is a machine to connect to.
type Target struct {
	Destination string // ssh destination: a configured host, user@host or ssh://user@host:port
	Address     string // IP address for other hosts to use; empty means the SSH connection's server address
}

// Parse parses DESTINATION or DESTINATION=ADDRESS.
func Parse(text string) (Target, error) {
	destination, address, given := strings.Cut(text, "=")
	if destination == "" || strings.HasPrefix(destination, "-") {
		return Target{}, fmt.Errorf("invalid SSH host %q: want a name that `ssh NAME` accepts", text)
	}
	if given && net.ParseIP(address) == nil {
		return Target{}, fmt.Errorf("invalid listen address %q for the nodes of %s: want an IP address", address, destination)
	}
	return Target{destination, address}, nil
}

// Agents returns the agent binary for an operating system and architecture, as reported by
// uname.
type Agents func(system, machine string) (*host.Program, error)

// Connect connects to a machine and returns it as a host named after its destination.
func Connect(ctx context.Context, t Target, agents Agents) (host.Host, error) {
	arguments := ""
	if t.Address != "" {
		arguments = " -address " + t.Address
	}
	s, platform, err := open(ctx, t.Destination, begin, arguments)
	if err != nil {
		return nil, err
	}
	if err := s.startAgent(platform, agents, agent.UploadMeterOf(ctx)); err != nil {
		return nil, s.abort(ctx, err)
	}
	s.established()
	return agent.Connect(ctx, t.Destination, s)
}

// startAgent runs the client side of the [begin] script. The argument `platform` is the
// script's first reply.
func (s *session) startAgent(platform string, agents Agents, meter *agent.UploadMeter) error {
	var system, machine string
	if _, err := fmt.Sscanf(platform, "platform %s %s", &system, &machine); err != nil {
		return fmt.Errorf("host %s: unexpected reply %q", s.name, platform)
	}
	program, err := agents(system, machine)
	if err != nil {
		return fmt.Errorf("host %s: %w", s.name, err)
	}
	file, sum, size, err := program.Open()
	if err != nil {
		return err
	}
	defer file.Close()
	unique := rand.Text() // hosts that share a home directory may have equal process IDs
	_, err = fmt.Fprintln(input{s}, program.Name, sum, unique)
	if err != nil {
		return s.failure()
	}
	reply, err := s.reply()
	if err == nil && strings.HasPrefix(reply, "send ") {
		err = s.sendAgent(agent.Upload{Host: s.name, Name: program.Name, Content: file, Size: size}, reply, meter)
		if err != nil {
			return err
		}
		reply, err = s.reply()
	}
	if err == nil && reply != "serve" {
		return fmt.Errorf("host %s: unexpected reply %q", s.name, reply)
	}
	return err
}

// advice maps ssh errors to suggested fixes.
var advice = []struct{ said, do string }{
	{"host key verification failed", "the host key is unknown or has changed: connect once with `ssh NAME` and verify the key"},
	{"permission denied", "the host accepts none of your SSH keys: check that `ssh NAME` works without a prompt"},
	{"could not resolve", "use a host name that `ssh NAME` can resolve"},
	{"", "check that `ssh NAME` works"},
}

// unreachable returns an error with the reason for a connection failure and a suggested
// fix.
func unreachable(name, reason string) error {
	do := ""
	for _, a := range advice {
		if do == "" && strings.Contains(strings.ToLower(reason), a.said) {
			do = strings.ReplaceAll(a.do, "NAME", name)
		}
	}
	return fmt.Errorf("host %s cannot be reached by ssh: %s: %s", name, strings.TrimRight(reason, ".\r"), do)
}
