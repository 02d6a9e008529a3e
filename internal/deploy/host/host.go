// Package host provides one interface to the machines that run plugins and store nodes:
// the local machine, a machine reached over SSH, or a network namespace.
//
// Resources on a host do not outlive their owner. Process trees are killed, directories
// removed and ports released when the host is closed, when benchctl is killed, or when a
// remote host loses contact with benchctl.
//
// All paths are absolute paths on the host. An empty directory name means the host's
// temporary directory.
package host

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Host is a machine that runs plugins and nodes. It is safe for concurrent use.
type Host interface {
	About() About
	// Machine describes the host and the data directory dir.
	Machine(ctx context.Context, dir string) (Machine, error)
	Files
	Ports
	Processes
	// Dial connects from the host to a TCP address or a Unix socket path.
	Dial(ctx context.Context, network, address string) (net.Conn, error)
	// RoundTrip returns the minimum round-trip time from the host to a TCP address. A
	// refused connection counts as a response.
	RoundTrip(ctx context.Context, address string) (time.Duration, error)
	// Close kills all started processes and removes all created directories. It may be
	// called more than once.
	Close() error
}

// About identifies a host.
type About struct {
	Name    string // display name; empty for the local machine
	Address string // IP address at which the cluster's other hosts reach this host
	Here    bool   // the host shares the local CPUs and files, but may have its own network
	// Made is the kind of host, such as a pod, if the host was created for this process.
	// The name and address of such a temporary host will not be reused. Made is empty for
	// a permanent host.
	Made string
	// Node is the Kubernetes node of a pod, which other pods may share. It is empty for other hosts.
	Node string
	// Platform is the operating system and architecture, such as linux-arm64. It is empty if
	// the host is taken to run this machine's programs.
	Platform string
}

// Machine holds the properties of a host that affect benchmark results.
type Machine struct {
	record.Environment
	Fsync        time.Duration `json:"fsync_ns"`      // median latency of a small write and fsync in the data directory
	CountsWrites bool          `json:"counts_writes"` // the kernel accurately counts the bytes written to the data directory
	// The bytes of memory, and of space in the data directory, that are available now. 0 if unknown.
	FreeMemory int64 `json:"free_memory,omitempty"`
	FreeDisk   int64 `json:"free_disk,omitempty"`
	// Mount identifies the disk of the data directory: see machine.MountPoint.
	Mount string `json:"mount,omitempty"`
}

// ErrLost matches errors from a host that is no longer reachable.
var ErrLost = errors.New("host lost")

// Lost reports whether a host is unreachable. It blocks until the host responds or is
// declared lost.
func Lost(ctx context.Context, h Host) bool {
	return errors.Is(h.CheckPorts(ctx), ErrLost) // with no ports, CheckPorts acts as a ping
}

// Files manages directories, files and programs on a host.
type Files interface {
	// MakeFolder creates a directory and returns its path.
	MakeFolder(ctx context.Context, f Folder) (path string, err error)
	// RemoveFolder removes a directory and its contents.
	RemoveFolder(ctx context.Context, path string) error
	// WriteFile writes a small file that only the user can read, creating parent
	// directories as needed.
	WriteFile(ctx context.Context, path string, content []byte) error
	// ReadFile returns a file's data, starting at the offset `from`. If that data is
	// longer than `maxBytes`, only the last `maxBytes` are returned.
	ReadFile(ctx context.Context, path string, from int64, maxBytes int) ([]byte, error)
	// PlaceProgram makes a local program available at path on the host. Uploads are cached
	// by SHA-256.
	PlaceProgram(ctx context.Context, p *Program, path string) error
}

// Folder describes a directory to create. The directory's name starts with "benchctl-"
// followed by the Name field.
type Folder struct {
	In    string // parent directory
	Name  string
	Keep  bool     // do not remove the directory automatically
	Below []string // subdirectories to create
	Data  bool     // for the data of nodes: In defaults to machine.DefaultDataDir, not to the temporary directory
}

// Ports manages the TCP ports of a host's address.
type Ports interface {
	// TakePorts reserves n distinct free ports. No other benchctl process on the host gets
	// them until they are released, even while nothing listens on them.
	TakePorts(ctx context.Context, n int) ([]int, error)
	ReleasePorts(ports ...int)
	// CheckPorts returns an error if any of the ports is in use.
	CheckPorts(ctx context.Context, ports ...int) error
}

// Processes starts processes on a host and reports their resource usage.
type Processes interface {
	Start(ctx context.Context, c Command) (Process, error)
	// Usage returns the resource usage of the given processes, including their
	// descendants, and of the given cgroups. It omits processes and cgroups that no longer
	// exist.
	Usage(ctx context.Context, processes []int, groups []string) (Usage, error)
	// Activity returns the host's cumulative CPU activity. Processes started through this
	// host, and processes in the given cgroups, count as part of the benchmark and not as
	// background load.
	Activity(ctx context.Context, groups []string) (machine.Activity, error)
}

// Command describes how to start a process.
type Command struct {
	Args []string // program (a path, or a name on the host's PATH) and arguments
	Env  []string // KEY=value, added to the minimal environment that all servers get
	Dir  string   // working directory
	// Log is the file to append the output to. If it is empty, the output goes to Stdout
	// and Stderr, which may be nil.
	Log            string
	Stdout, Stderr io.Writer
	// Finally is a cleanup command. It runs in Dir after the process exits for any reason,
	// even if benchctl was killed.
	Finally []string
	// Tree extends signals, cleanup and resource usage from the process group to all
	// descendants, including orphans. After SIGTERM, they may outlive the process until SIGKILL.
	// It needs Linux. The process's parent is then a copy of this program, which never reaches main.
	Tree bool
	// User is nil if the process and Finally run as the host's own user.
	User *User
}

// Process is a process that was started on a host.
type Process interface {
	ID() int       // process ID on the host
	Logged() int64 // size of the log when the process started
	// Signal sends a signal to the process group, or to the [Command.Tree], unless the
	// process has exited. After SIGSTOP it waits, for a few seconds at most, until all have stopped.
	Signal(s syscall.Signal)
	// Deliver is like Signal, but fails if SIGSTOP or SIGKILL left a process running. Signal 0 only
	// makes the host search for the process's descendants.
	Deliver(s syscall.Signal) error
	// Ended returns a channel that is closed once those processes are gone and
	// [Command.Finally] has run.
	Ended() <-chan struct{}
	// How returns the exit status in the format of os.ProcessState, such as "exit status
	// 3".
	How() string
}

// Usage holds resource usage by process ID and by cgroup path.
type Usage struct {
	Processes map[int]machine.Usage
	Groups    map[string]machine.Usage
	// Network traffic of the whole host. These are nil unless the host is dedicated to one
	// node or load generator.
	SentBytes, ReceivedBytes *int64
}

// Kill kills processes and their children, and waits until they are gone.
func Kill(processes ...Process) {
	var killing sync.WaitGroup
	for _, p := range processes {
		killing.Go(func() {
			p.Signal(syscall.SIGKILL)
			<-p.Ended()
		})
	}
	killing.Wait()
}
