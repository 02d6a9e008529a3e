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

// ProcessName is what a process that serves disks is called.
const ProcessName = "benchctl-disk"

// Options are those of a disk.
type Options struct {
	Folder string // that it lies over
	Strict bool   // a file's name reaches the disk only with an fsync of its folder
}

// Server is a process that serves disks.
type Server struct {
	cmd     *exec.Cmd // nil: somebody else has started it
	pid     int
	client  *rpc.Client
	wait    func() // for its end
	foreign bool   // it has a user namespace of its own
}

// Start starts a program whose main calls Main, and lets it serve disks. If it is empty it is
// the program that this process runs. Who is not root needs a system that lets users have
// namespaces.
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
		return nil, fmt.Errorf("start a process with mounts of its own, for disks that fail: %w%s", err, s.advice(err))
	}
	s.pid, s.client = cmd.Process.Pid, rpc.NewClient(pipes{out, in})
	s.wait = func() { _ = cmd.Wait() } // it may have been killed, which ends the disks too
	return s, s.mount(disks)
}

// Command starts a server where this process has no part in it, such as among the processes of
// a host in a network namespace. program is named ProcessName, and its main calls Main. It
// serves who connects first to an address, which is a unix socket's.
func Command(program, address string) []string {
	return []string{"unshare", "--mount", program, address}
}

// Join lets a server serve disks that Command has started: over a connection to it, with its
// number there. wait returns when it has ended. The disks are for processes beside it.
func Join(conn io.ReadWriteCloser, pid int, wait func(), disks ...Options) (*Server, error) {
	s := &Server{pid: pid, client: rpc.NewClient(conn), wait: wait}
	return s, s.mount(disks)
}

// mount lays disks over their folders, or ends the server.
func (s *Server) mount(disks []Options) (err error) {
	for _, o := range disks {
		if o.Folder, err = filepath.Abs(o.Folder); err == nil {
			err = s.call("Mount", o, &struct{}{})
		}
		if err != nil {
			return errors.Join(fmt.Errorf("make a disk of %s: %w", o.Folder, err), s.Close())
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
		return ": this machine refuses mount namespaces even with CAP_SYS_ADMIN"
	case os.Geteuid() == 0:
		return ": root lacks CAP_SYS_ADMIN here, and user namespaces are refused: give the container that capability"
	}
	return ": this machine refuses user namespaces: allow them, or run as root"
}

// pipes are the two ends that a server and who has started it speak through. Nothing
// is left of them in any folder, and their end tells the server that it is time to end.
type pipes struct {
	io.Reader
	io.WriteCloser
}

func (s *Server) call(method string, question, answer any) error {
	return s.client.Call(service+"."+method, question, answer)
}

// Close ends the disks. What is in the folders stays there.
func (s *Server) Close() error {
	err := s.client.Close()
	s.wait()
	return err
}

// Inside returns the command that executes another one where the disks are to be seen,
// as the same process, in a folder.
func (s *Server) Inside(folder string, command ...string) []string {
	// The folder that nsenter is started in lies below the disk.
	enter := []string{"nsenter", "--target", strconv.Itoa(s.pid), "--mount", "--", "/bin/sh", "-c", `cd -- "$0" && exec "$@"`, folder}
	if s.foreign {
		enter = []string{"/bin/sh", "-c", enterAsUser, folder, strconv.Itoa(s.pid)}
	}
	return append(enter, command...)
}

// enterAsUser enters a user namespace too. From there nobody can follow a link to a file that
// another process has open, as those to a plugin's binary are: so it is opened before.
const enterAsUser = `folder=$0 server=$1 program=$2
shift 2
case $(readlink -- "$program") in /proc/*) exec 9<"$program"; program=/proc/self/fd/9;; esac
exec nsenter --target "$server" --user --preserve-credentials --mount -- /bin/sh -c 'cd -- "$0" && exec "$@"' "$folder" "$program" "$@"`

// Disk returns the disk that lies over a folder.
func (s *Server) Disk(folder string) *Disk { return &Disk{s, folder} }

// Disk is one that a server serves.
type Disk struct {
	server *Server
	folder string
}

// Order is what a disk is told.
type Order struct {
	Folder string
	Fault  Fault
	Room   int64
	Loss   Loss
}

func (d *Disk) tell(method string, o Order, answer any) error {
	var err error
	if o.Folder, err = filepath.Abs(d.folder); err != nil {
		return err
	}
	return d.server.call(method, o, answer)
}

// Inject adds a fault to those that the disk has.
func (d *Disk) Inject(f Fault) error { return d.tell("Inject", Order{Fault: f}, &struct{}{}) }

// Fill leaves the disk room for so many more bytes.
func (d *Disk) Fill(room int64) error { return d.tell("Fill", Order{Room: room}, &struct{}{}) }

// Heal ends all faults, and gives the disk its room again. Requests that hang go on.
func (d *Disk) Heal() error { return d.tell("Heal", Order{}, &struct{}{}) }

// Sync brings everything to the disk, as the system does by itself when half a minute has
// passed.
func (d *Disk) Sync() error { return d.tell("Sync", Order{}, &struct{}{}) }

// PowerLoss takes back what had not reached the disk. Nobody may use the disk
// meanwhile: kill the processes first, and wait for their end.
func (d *Disk) PowerLoss(l Loss) (lost Lost, err error) {
	return lost, d.tell("PowerLoss", Order{Loss: l}, &lost)
}

// Cost measures what the disk costs. It takes some hundredths of a second.
func (d *Disk) Cost() (c Cost, err error) { return c, d.tell("Cost", Order{}, &c) }

// Counters returns what the disk has done.
func (d *Disk) Counters() (c Counters, err error) {
	return c, d.tell("Counters", Order{}, &c)
}
