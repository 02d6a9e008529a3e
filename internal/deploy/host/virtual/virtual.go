// Package virtual provides virtual hosts on the local machine. Each is a network namespace
// that an agent serves like a remote machine. internal/deploy/emulate/network provides the links between
// them.
package virtual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/freespace"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// Connect starts the agent binary `program` on a network host, and returns a host with the
// given name that is backed by this agent. The host is lost when the network shuts down.
func Connect(ctx context.Context, name string, on *network.Host, program string) (host.Host, error) {
	s, err := start(ctx, on, program)
	if err != nil {
		return nil, fmt.Errorf("host %s: %w", name, err)
	}
	served, err := agent.Connect(ctx, name, s)
	if err != nil {
		return nil, err
	}
	return &virtual{served, host.NewLocal(host.About{}), on}, nil
}

// virtual is a host that shares the local filesystem. The current process, not the agent,
// manages the host's directories and files. The kernel kills the agent together with the
// network, so the agent would have no chance to clean up.
type virtual struct {
	host.Host
	here host.Host
	on   *network.Host
}

var _ host.DiskSizer = (*virtual)(nil)

func (v *virtual) About() host.About {
	about := v.Host.About()
	about.Here = true
	return about
}

// Dial gets a socket directly from the network, so that the agent does not relay the
// traffic.
func (v *virtual) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return v.on.Dial(ctx, network, address)
}

func (v *virtual) FreeSpace(ctx context.Context, dir string) (freespace.Reading, error) {
	return freespace.On(ctx, v.here, dir)
}

func (v *virtual) DiskSize(ctx context.Context, dir string, except []string) (int64, error) {
	return host.DiskSize(ctx, v.here, dir, except)
}

// Usage adds the host's network traffic to the agent's report.
func (v *virtual) Usage(ctx context.Context, processes []int, groups []string) (host.Usage, error) {
	used, err := v.Host.Usage(ctx, processes, groups)
	if err != nil {
		return used, err
	}
	carried, err := v.on.Carried(ctx)
	used.SentBytes, used.ReceivedBytes = &carried.Sent, &carried.Received
	return used, err
}

func (v *virtual) MakeFolder(ctx context.Context, f host.Folder) (string, error) {
	return v.here.MakeFolder(ctx, f)
}

func (v *virtual) RemoveFolder(ctx context.Context, path string) error {
	return v.here.RemoveFolder(ctx, path)
}

func (v *virtual) WriteFile(ctx context.Context, path string, content []byte) error {
	return v.here.WriteFile(ctx, path, content)
}

func (v *virtual) ReadFile(ctx context.Context, path string, from int64, maxBytes int) ([]byte, error) {
	return v.here.ReadFile(ctx, path, from, maxBytes)
}

// PlaceProgram creates a hard link. If that fails, for example across filesystems, it
// uploads the program.
func (v *virtual) PlaceProgram(ctx context.Context, p *host.Program, path string) error {
	if unix.Linkat(unix.AT_FDCWD, p.Path, unix.AT_FDCWD, path, unix.AT_SYMLINK_FOLLOW) == nil {
		return nil
	}
	return v.Host.PlaceProgram(ctx, p, path)
}

// Close kills the processes before it removes their directories.
func (v *virtual) Close() error { return errors.Join(v.Host.Close(), v.here.Close()) }

// stream is the standard input and output of an agent.
type stream struct {
	input, output, said *os.File
	process             *network.Process
}

func start(ctx context.Context, on *network.Host, program string) (s *stream, err error) {
	s = &stream{}
	c := network.Command{Args: []string{program, "-address", on.Address.String()}, Files: make([]*os.File, 3)}
	defer func() {
		for _, f := range c.Files {
			f.Close() // if the agent started, it has its own copies of the files
		}
		if err != nil {
			s.close()
		}
	}()
	if c.Files[0], s.input, err = os.Pipe(); err != nil {
		return nil, err
	}
	if s.output, c.Files[1], err = os.Pipe(); err != nil {
		return nil, err
	}
	if s.said, c.Files[2], err = os.Pipe(); err != nil {
		return nil, err
	}
	s.process, err = on.Start(ctx, c)
	return s, err
}

func (s *stream) Read(p []byte) (int, error)  { return s.output.Read(p) }
func (s *stream) Write(p []byte) (int, error) { return s.input.Write(p) }

// endWithin is the time allowed for an agent to exit after its stdin is closed.
const endWithin = 5 * time.Second

// Close closes the agent's stdin, and kills the agent if it does not exit in time.
func (s *stream) Close() error {
	s.input.Close()
	select {
	case <-s.process.Ended():
	case <-time.After(endWithin):
		s.process.Signal(syscall.SIGKILL)
		<-s.process.Ended()
	}
	s.close()
	return nil
}

func (s *stream) close() {
	for _, f := range []*os.File{s.input, s.output, s.said} {
		f.Close() // safe on nil and already closed files
	}
}

// Reason returns the last line of the agent's stderr, or else its exit status.
func (s *stream) Reason() string {
	select {
	case <-s.process.Ended():
	case <-time.After(endWithin):
		return "its agent is not responding"
	}
	text, _ := io.ReadAll(s.said) // the pipe may be closed
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if last := lines[len(lines)-1]; last != "" {
		return last
	}
	return "its agent exited: " + s.process.How()
}
