// Package virtual makes hosts of this machine itself: each lives in a network namespace, and
// an agent serves it as it would serve another machine. core/network has the links between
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

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/host/agent"
	"github.com/benchctl/benchctl/core/network"
)

// Connect starts an agent on a host of a network and returns the host that it serves, under
// a name. program is the agent's path. The host is lost when the network ends.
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

// virtual is a host whose folders and files are this machine's, and so are made and removed
// from here: the kernel ends a network with all who could remove them there.
type virtual struct {
	host.Host
	here host.Host
	on   *network.Host
}

func (v *virtual) About() host.About {
	about := v.Host.About()
	about.Here = true
	return about
}

// Dial is given the socket by the network, so that nothing stands between the two ends.
func (v *virtual) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return v.on.Dial(ctx, network, address)
}

// Usage has the traffic of the host too.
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

func (v *virtual) ReadFile(ctx context.Context, path string, from int64, most int) ([]byte, error) {
	return v.here.ReadFile(ctx, path, from, most)
}

// PlaceProgram gives the file another name. Where that cannot be, such as on another disk, the
// host is sent the program.
func (v *virtual) PlaceProgram(ctx context.Context, p *host.Program, path string) error {
	if unix.Linkat(unix.AT_FDCWD, p.Path, unix.AT_FDCWD, path, unix.AT_SYMLINK_FOLLOW) == nil {
		return nil
	}
	return v.Host.PlaceProgram(ctx, p, path)
}

// Close ends the processes before it removes what they use.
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
			f.Close() // the agent has them, or nobody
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

// endWithin is the time between the end of its input and that of an agent.
const endWithin = 5 * time.Second

// Close ends the agent by the end of its input, or by force if it does not obey.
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
		f.Close() // a second time it does nothing, nor does it where there is none
	}
}

// Reason is what the agent has said last, or how it has ended.
func (s *stream) Reason() string {
	select {
	case <-s.process.Ended():
	case <-time.After(endWithin):
		return "its agent is silent"
	}
	text, _ := io.ReadAll(s.said) // it may be closed
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if last := lines[len(lines)-1]; last != "" {
		return last
	}
	return "its agent has ended: " + s.process.How()
}
