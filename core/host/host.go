// Package host is the machines that plugins and the nodes of stores run on: one
// interface for this machine, for one that is reached by SSH, for a network namespace.
//
// What is asked of a host ends with whoever asked for it. Processes are killed with all
// that they have started, folders are removed and ports are given back: when the host is
// closed, when benchctl has been killed, and when another machine has heard nothing of it
// for some time.
//
// All paths of this package are the host's own, and absolute. An empty folder is the one in
// which the host keeps temporary files.
package host

import (
	"context"
	"errors"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/core/record"
)

// Host is a machine that plugins and nodes run on. Its methods may be called at once.
type Host interface {
	About() About
	// Machine looks at the host, and at a folder that nodes are to keep data in.
	Machine(ctx context.Context, dir string) (Machine, error)
	Files
	Ports
	Processes
	// Dial connects to a socket as a program on the host does: tcp, or unix with a path.
	Dial(ctx context.Context, network, address string) (net.Conn, error)
	// RoundTrip returns how long the host waits for an answer from a TCP port, at the least.
	// That nobody listens there is an answer too.
	RoundTrip(ctx context.Context, address string) (time.Duration, error)
	// Close ends all that was started and removes all that was made. It may be called twice.
	Close() error
}

// About says which machine a host is.
type About struct {
	Name    string // that people know it by; empty: this machine
	Address string // of the host's own, by which the others of a cluster reach what listens there
	Here    bool   // it has this machine's processors and files, though perhaps another network
	// Made says what hosts are that were made for this process, such as pods: neither their
	// names nor their addresses come again. It is empty for one that stays.
	Made string
}

// Machine is what of a host bears on figures that come from it.
type Machine struct {
	record.Environment
	Fsync        time.Duration `json:"fsync_ns"`      // of a small write in the folder, the median
	CountsWrites bool          `json:"counts_writes"` // the system counts truly what is written there
}

// ErrLost is the kind of error of a host that cannot be reached any more.
var ErrLost = errors.New("host lost")

// Lost asks a host, and waits until it answers or is known to be lost.
func Lost(ctx context.Context, h Host) bool {
	return errors.Is(h.CheckPorts(ctx), ErrLost) // of no port, so only the answer counts
}

// Files are folders, files and programs on a host.
type Files interface {
	// MakeFolder makes a folder, whose path it returns.
	MakeFolder(ctx context.Context, f Folder) (path string, err error)
	// RemoveFolder removes a folder with all that is in it.
	RemoveFolder(ctx context.Context, path string) error
	// WriteFile writes a small file, which only the user may read, and makes the folders
	// that it lies in.
	WriteFile(ctx context.Context, path string, content []byte) error
	// ReadFile returns the end of what a file has after an offset, at most so many bytes.
	ReadFile(ctx context.Context, path string, from int64, most int) ([]byte, error)
	// PlaceProgram lets a path be a program of this machine. A host that has had the
	// program before, as its SHA-256 tells, is not sent it again.
	PlaceProgram(ctx context.Context, p *Program, path string) error
}

// Folder is a folder to be made. Its name begins with benchctl- and Name.
type Folder struct {
	In    string // that it is made in
	Name  string
	Keep  bool     // it outlives whoever asked for it, unless it is removed
	Below []string // names of folders to be made in it
}

// Ports are the TCP ports of a host's address.
type Ports interface {
	// TakePorts returns different ports at which nobody listens. No other benchctl of the
	// host is given them until they are released, though it may take long until somebody
	// listens there.
	TakePorts(ctx context.Context, n int) ([]int, error)
	ReleasePorts(ports ...int)
	// CheckPorts refuses ports at which somebody listens.
	CheckPorts(ctx context.Context, ports ...int) error
}

// Processes starts processes on a host and tells what they use.
type Processes interface {
	Start(ctx context.Context, c Command) (Process, error)
	// Usage returns what is used by processes, each with all that it has started, and by
	// control groups. Those that have ended are left out.
	Usage(ctx context.Context, processes []int, groups []string) (Usage, error)
	// Activity returns what the host has done so far. What was started through it and control
	// groups count as its own.
	Activity(ctx context.Context, groups []string) (machine.Activity, error)
}

// Command says how to start a process.
type Command struct {
	Args []string // the program, by its path or its name on the host's PATH, and its arguments
	Env  []string // KEY=value, added to the few variables that all servers have
	Dir  string   // in which it runs
	// Log is the file that its output is added to. If it is empty the output goes to
	// Stdout and Stderr, which may be nil.
	Log            string
	Stdout, Stderr io.Writer
	// Finally is a command that is executed in Dir whenever the process has ended, however
	// that was, and also after whoever started it was killed.
	Finally []string
}

// Process is a process that was started on a host.
type Process interface {
	ID() int       // its number on the host
	Logged() int64 // how long the log was when it was started
	// Signal sends a signal to the process and its group, unless it has ended.
	Signal(s syscall.Signal)
	// Ended is closed when nothing is left of the process and its Finally was executed.
	Ended() <-chan struct{}
	// How says how it has ended, as os.ProcessState does: exit status 3.
	How() string
}

// Usage is what processes and control groups use, by number and by path.
type Usage struct {
	Processes map[int]machine.Usage
	Groups    map[string]machine.Usage
	// Bytes that the whole host has sent to others and received from them; nil unless it was
	// made for one node or load generator, whose they are then.
	SentBytes, ReceivedBytes *int64
}

// Kill ends processes and all that they have started, and waits until they are gone.
func Kill(processes ...Process) {
	for _, p := range processes {
		p.Signal(syscall.SIGKILL)
	}
	for _, p := range processes {
		<-p.Ended()
	}
}

// Stop asks a process to end, and kills it when it has not after some time.
func Stop(p Process, within time.Duration) {
	p.Signal(syscall.SIGTERM)
	p.Signal(syscall.SIGCONT) // one that is paused could not end
	select {
	case <-p.Ended():
	case <-time.After(within):
		Kill(p)
	}
}
