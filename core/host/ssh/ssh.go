// Package ssh makes hosts of machines that the user's own ssh command reaches, with her
// configuration, agent, jump hosts, known hosts and keys. No credential passes through
// benchctl.
//
// What is needed on such a machine is a shell, the usual tools of a Linux system and a home
// that can be written to. The agent's binary is put there once, by its SHA-256, and then
// serves the machine over the standard input and output of ssh: see core/host/agent.
package ssh

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/host/agent"
)

// Target is a machine to be reached.
type Target struct {
	Destination string // as ssh takes it: a host of its configuration, user@host or ssh://user@host:port
	Address     string // the machine's IP for the other hosts; empty: that at which ssh comes in
}

// Parse reads DESTINATION or DESTINATION=ADDRESS.
func Parse(text string) (Target, error) {
	destination, address, given := strings.Cut(text, "=")
	if destination == "" || strings.HasPrefix(destination, "-") {
		return Target{}, fmt.Errorf("%q names no host for ssh: write a name that `ssh NAME` takes", text)
	}
	if given && net.ParseIP(address) == nil {
		return Target{}, fmt.Errorf("%q is no IP address at which the nodes of %s could listen", address, destination)
	}
	return Target{destination, address}, nil
}

// Agents returns the agent for a system and a machine, as uname names them.
type Agents func(system, machine string) (*host.Program, error)

// cache is where the programs are kept that a machine was sent.
const cache = `cache="${XDG_CACHE_HOME:-$HOME/.cache}/benchctl"; `

// hello begins the greeting. The output of the login shell precedes it, even on the same line.
const hello = "benchctl-host "

// greetingTimeout leaves the user time to answer a prompt of ssh. Tests shorten it.
var greetingTimeout = 2 * time.Minute

// begin has the other side say what it is, hear which agent it is to be, take that if it
// has not got it, and be it. There is no quote in it, no line break and no exclamation mark:
// the user's shell may be any.
const begin = cache +
	`echo "` + hello + `$(uname -s) $(uname -m)"; ` +
	`read -r name sum size; agent="$cache/$sum/$name"; part="$agent.$$"; ` +
	`is() { [ "$(sha256sum <"$1")" = "$sum  -" ]; }; ` +
	`if [ -e "$agent" ] && is "$agent"; then :; else ` +
	`mkdir -p "$cache/$sum" && echo send && head -c "$size" >"$part" && is "$part" && chmod 700 "$part" && mv "$part" "$agent" || { rm -f "$part"; exit 1; }; ` +
	`fi; ` +
	`echo serve; exec "$agent" -programs "$cache" "$@"`

// Connect returns the machine as a host, whose name is its destination.
func Connect(ctx context.Context, t Target, agents Agents) (host.Host, error) {
	arguments := ""
	if t.Address != "" {
		arguments = " -address " + t.Address
	}
	cmd, err := command(t.Destination, begin, arguments)
	if err != nil {
		return nil, err
	}
	stream, err := agent.StartCommand(cmd)
	if err != nil {
		return nil, fmt.Errorf("start ssh: %w", err)
	}
	stop := context.AfterFunc(ctx, stream.Kill)
	defer stop()
	c := &connection{Command: stream, from: bufio.NewReader(stream)}
	if err := c.begin(t.Destination, agents); err != nil {
		c.Close()
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, err
	}
	h, err := agent.Connect(ctx, t.Destination, c)
	if err != nil {
		return nil, err
	}
	return h, nil
}

// command is ssh, which executes a script on a machine. It is deaf to Ctrl-C, which is
// benchctl's: what runs there is ended in order. It stays with the terminal, as it may have
// to ask for something.
func command(destination, script, arguments string) (*exec.Cmd, error) {
	program, err := exec.LookPath("ssh")
	if err != nil {
		return nil, errors.New("there is no ssh on PATH: install OpenSSH's client")
	}
	return exec.Command("/bin/sh", "-c", `trap "" INT; exec "$@"`, "sh",
		program, "-T", "-a", "-x", "-o", "ClearAllForwardings=yes", "-o", "ConnectTimeout=20", "--", destination,
		"exec /bin/sh -c '"+script+"' sh"+arguments), nil
}

// connection is the stream of an agent that is reached by ssh.
type connection struct {
	*agent.Command
	from *bufio.Reader
}

func (c *connection) Read(p []byte) (int, error) { return c.from.Read(p) }

// begin goes through the script of the same name.
func (c *connection) begin(name string, agents Agents) error {
	timeout := time.AfterFunc(greetingTimeout, func() {
		c.Kill()
		_ = c.Close() // ends the read even if a child of ssh keeps the pipe open
	})
	system, machine, printed, err := c.hear()
	if !timeout.Stop() {
		return fmt.Errorf("host %s did not run benchctl's command within %v; it printed %q: check that `ssh %s true` returns without asking for input",
			name, greetingTimeout, printed, name)
	}
	if err != nil {
		return unreachable(name, c.Reason())
	}
	program, err := agents(system, machine)
	if err != nil {
		return fmt.Errorf("host %s: %w", name, err)
	}
	file, sum, size, err := program.Open()
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = fmt.Fprintln(c, program.Name, sum, size)
	said := ""
	if err == nil {
		said, err = c.from.ReadString('\n')
	}
	if err == nil && said == "send\n" {
		if _, err = io.Copy(c, file); err == nil {
			said, err = c.from.ReadString('\n')
		}
	}
	if err != nil || said != "serve\n" {
		return fmt.Errorf("host %s: benchctl's agent cannot be put there: %s", name, c.Reason())
	}
	return nil
}

// hear reads the greeting. If none comes, it returns the end of the host's output.
func (c *connection) hear() (system, machine, printed string, err error) {
	const kept = 200 // bytes
	for {
		line, err := c.from.ReadString('\n')
		if _, what, found := strings.Cut(line, hello); found && err == nil {
			system, machine, _ = strings.Cut(strings.TrimSpace(what), " ")
			return system, machine, "", nil
		}
		printed += line
		printed = printed[max(0, len(printed)-kept):]
		if err != nil {
			return "", "", printed, err
		}
	}
}

// advice is what to do about what ssh says.
var advice = []struct{ said, do string }{
	{"host key verification failed", "its key is not known here, or has changed: connect once with `ssh NAME`, and see that the key is right"},
	{"permission denied", "it takes none of the keys that ssh offers: see that `ssh NAME` works without a question"},
	{"could not resolve", "name a host that `ssh NAME` finds"},
	{"", "see that `ssh NAME` works"},
}

// unreachable says why a machine cannot be reached, and what to do.
func unreachable(name, reason string) error {
	do := ""
	for _, a := range advice {
		if do == "" && strings.Contains(strings.ToLower(reason), a.said) {
			do = strings.ReplaceAll(a.do, "NAME", name)
		}
	}
	return fmt.Errorf("host %s cannot be reached by ssh: %s: %s", name, strings.TrimRight(reason, ".\r"), do)
}
