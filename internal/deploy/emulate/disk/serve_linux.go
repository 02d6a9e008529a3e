package disk

import (
	"fmt"
	"io"
	"net"
	"net/rpc"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

const service = "Disk"

// A process that was started by [Start] or [Command] runs the disk server and then exits. Any program
// that imports this package can therefore serve disks, without a call in its main function.
func init() {
	if filepath.Base(os.Args[0]) != ProcessName {
		return
	}
	work := func() error { return serve(os.Stdin, os.Stdout) }
	switch len(os.Args) {
	case 2:
		work = func() error { return serveAt(os.Args[1]) }
	case 3:
		work = func() error { return compare(os.Args[1], os.Args[2]) }
	}
	if err := work(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// serveAt serves the first client that connects to a Unix socket.
func serveAt(address string) error {
	listener, err := net.Listen("unix", address)
	if err != nil {
		return err
	}
	conn, err := listener.Accept()
	listener.Close()
	if err != nil {
		return err
	}
	return serve(conn, conn)
}

// serve handles RPC requests until the reader `in` is closed.
func serve(in io.Reader, out io.WriteCloser) error {
	unix.Umask(0) // the kernel has already applied the caller's umask
	c := &control{volumes: map[string]*volume{}}
	server := rpc.NewServer()
	if err := server.RegisterName(service, c); err != nil {
		return err
	}
	server.ServeConn(pipes{in, out})
	for directory := range c.volumes {
		// After a lazy unmount, current users keep access until this process exits.
		_ = unix.Unmount(directory, unix.MNT_DETACH)
	}
	return nil
}

// control is the server's RPC service.
type control struct {
	mu      sync.Mutex
	volumes map[string]*volume // by directory
}

func (c *control) volume(directory string) (*volume, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v := c.volumes[directory]; v != nil {
		return v, nil
	}
	return nil, fmt.Errorf("no fault injection disk is mounted on %s", directory)
}

// Mount mounts a disk over a directory.
func (c *control) Mount(o Options, _ *struct{}) error {
	v, err := mount(o)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.volumes[o.Folder] = v
	return nil
}

// Inject adds a fault.
func (c *control) Inject(o Order, _ *struct{}) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	return v.faults.add(o.Fault)
}

// Fill limits the free space.
func (c *control) Fill(o Order, _ *struct{}) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	v.room.limit(o.Room)
	return nil
}

// Heal removes the faults added by Inject and the limit set by Fill.
func (c *control) Heal(o Order, _ *struct{}) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	v.faults.heal()
	v.room.lift()
	return nil
}

// Cost measures the disk's overhead.
func (c *control) Cost(o Order, cost *Cost) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	*cost, err = v.cost(o.Folder)
	return err
}

// Sync makes all changes durable.
func (c *control) Sync(o Order, _ *struct{}) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	return v.sync()
}

// PowerLoss undoes unsynced changes.
func (c *control) PowerLoss(o Order, lost *Lost) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	*lost, err = v.lose(o.Loss)
	return err
}

// Counters returns the disk's statistics.
func (c *control) Counters(o Order, counted *Counters) error {
	v, err := c.volume(o.Folder)
	if err != nil {
		return err
	}
	counted.Failed = v.failed.Load()
	return nil
}
