package disk

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// ProcessName is the process name of a disk server.
const ProcessName = "benchctl-disk"

// Options configures a disk.
type Options struct {
	Folder string // directory to mount the disk over
}

// Server is a process that serves disks.
type Server struct {
	cmd     *exec.Cmd // nil if the server was started by other code (see Join)
	pid     int
	client  *rpc.Client
	wait    func() // blocks until the server exits
	foreign bool   // the server has its own user namespace
}

// Start starts the given program as a server for the disks. The program must import
// this package. An empty program means the current executable. Users other than root
// need unprivileged user namespaces.
func Start(program string, disks ...Options) (*Server, error) {
	cmd := exec.Command(cmp.Or(program, "/proc/self/exe"))
	cmd.Args, cmd.Stderr = []string{ProcessName}, os.Stderr
	s := &Server{cmd: cmd}
	var err error
	if cmd.SysProcAttr, s.foreign, err = attributes(); err != nil {
		return nil, err
	}
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("create a mount namespace for disk faults: %w%s", err, s.advice(err))
	}
	s.pid, s.client = cmd.Process.Pid, rpc.NewClient(pipes{out, in})
	s.wait = func() { _ = cmd.Wait() } // the disks disappear with a killed server, so the error does not matter
	return s, s.mount(disks)
}

// Command returns a command line that starts a server. It is for callers that start the
// server themselves, for example on a host in a network namespace. The program must be
// named [ProcessName] and import this package. The server accepts one client on the Unix
// socket at the given address.
func Command(program, address string) []string {
	return []string{"unshare", "--mount", program, address}
}

// Join mounts disks on a server started with [Command]. `conn` is a connection to the
// server, `pid` is the server's process ID on its host, and `wait` must block until the
// server exits. Only processes on the same host can use the disks.
func Join(conn io.ReadWriteCloser, pid int, wait func(), disks ...Options) (*Server, error) {
	s := &Server{pid: pid, client: rpc.NewClient(conn), wait: wait}
	return s, s.mount(disks)
}

// mount mounts the disks. It closes the server on failure.
func (s *Server) mount(disks []Options) (err error) {
	for _, o := range disks {
		if o.Folder, err = filepath.Abs(o.Folder); err == nil {
			err = s.call("Mount", o, &struct{}{})
		}
		if err != nil {
			return errors.Join(fmt.Errorf("mount a fault injection disk on %s: %w", o.Folder, err), s.Close())
		}
	}
	return nil
}

// advice names the missing privilege if the kernel refused to create the namespaces.
func (s *Server) advice(err error) string {
	switch {
	case !errors.Is(err, syscall.EPERM) && !errors.Is(err, syscall.ENOSPC):
		return ""
	case !s.foreign:
		return ": this machine does not allow mount namespaces even with CAP_SYS_ADMIN"
	case os.Geteuid() == 0:
		return ": root does not have CAP_SYS_ADMIN here, and user namespaces are disabled: " +
			"give the container that capability only on a disposable test machine, because it weakens the isolation from the host"
	}
	return ": user namespaces are disabled on this machine: use a test machine that allows them, or on which you are root"
}

// pipes connects a server to its parent. Pipes leave no files behind, and closing them
// makes the server exit.
type pipes struct {
	io.Reader
	io.WriteCloser
}

func (s *Server) call(method string, question, answer any) error {
	return s.client.Call(service+"."+method, question, answer)
}

// Close unmounts the disks and stops the server. The directories keep their contents.
func (s *Server) Close() error {
	err := s.client.Close()
	s.wait()
	return err
}

// Inside wraps a command so that it runs in the disks' mount namespace, with directory as its
// working directory. The wrapper execs the command, so the process ID stays the same.
func (s *Server) Inside(directory string, command ...string) []string {
	// Change directory after entering the namespace, because nsenter's own working
	// directory is hidden underneath the mount.
	enter := []string{"nsenter", "--target", strconv.Itoa(s.pid), "--mount", "--", "/bin/sh", "-c", `cd -- "$0" && exec "$@"`, directory}
	if s.foreign {
		enter = []string{"/bin/sh", "-c", enterAsUser, directory, strconv.Itoa(s.pid)}
	}
	return append(enter, command...)
}

// enterAsUser is a script that enters the server's user namespace as well as its mount
// namespace. Inside that user namespace, links to another process's open files, such as
// the link to a plugin's binary, cannot be followed. The script therefore opens the
// program before it enters.
const enterAsUser = `directory=$0 server=$1 program=$2
shift 2
case $(readlink -- "$program") in /proc/*) exec 9<"$program"; program=/proc/self/fd/9;; esac
exec nsenter --target "$server" --user --preserve-credentials --mount -- /bin/sh -c 'cd -- "$0" && exec "$@"' "$directory" "$program" "$@"`

// Disk returns the disk mounted over a directory.
func (s *Server) Disk(directory string) *Disk { return &Disk{s, directory} }

// Disk is a handle to one of a server's disks.
type Disk struct {
	server    *Server
	directory string
}

// Order is the argument of an RPC to a disk.
type Order struct {
	Folder string
	Fault  Fault
	Room   int64
	Loss   Loss
}

func (d *Disk) tell(method string, o Order, answer any) error {
	var err error
	if o.Folder, err = filepath.Abs(d.directory); err != nil {
		return err
	}
	return d.server.call(method, o, answer)
}

// Inject adds a fault to the disk's active faults.
func (d *Disk) Inject(f Fault) error { return d.tell("Inject", Order{Fault: f}, &struct{}{}) }

// Fill limits the disk's free space to the given number of bytes.
func (d *Disk) Fill(room int64) error { return d.tell("Fill", Order{Room: room}, &struct{}{}) }

// Heal removes all faults and the space limit. Blocked requests continue.
func (d *Disk) Heal() error { return d.tell("Heal", Order{}, &struct{}{}) }

// Sync makes all changes durable, as the kernel's writeback does after about 30 seconds.
func (d *Disk) Sync() error { return d.tell("Sync", Order{}, &struct{}{}) }

// PowerLoss undoes unsynced changes. The disk must not be in use: first kill the processes
// that use it and wait for them to exit.
func (d *Disk) PowerLoss(l Loss) (lost Lost, err error) {
	err = d.tell("PowerLoss", Order{Loss: l}, &lost)
	return lost, err
}

// Cost measures the disk's overhead. It takes tens of milliseconds.
func (d *Disk) Cost() (c Cost, err error) {
	err = d.tell("Cost", Order{}, &c)
	return c, err
}

// Counters returns the disk's statistics.
func (d *Disk) Counters() (c Counters, err error) {
	err = d.tell("Counters", Order{}, &c)
	return c, err
}
