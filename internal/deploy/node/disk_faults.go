package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrNoDisks matches the errors returned when disk fault injection is not available on a
// machine.
var ErrNoDisks = errors.New("disk faults are unavailable")

// maxReason is the maximum number of bytes of the disk server's log to show in an error.
const maxReason = 1000

// layDisks mounts a fault-injecting disk over each node's directory, and wraps the node's
// commands to run in the disk's mount namespace. Nodes in the plugin's process get no
// disk.
func (c *Cluster) layDisks(ctx context.Context) error {
	disks := map[host.Host][]disk.Options{}
	for _, m := range c.nodes {
		if m.host != host.This && !m.host.About().Here {
			return usererr.Errorf(ErrNoDisks, "node %s runs on another host, but disk faults work only on this machine: run the nodes locally", m.Name)
		}
		if len(m.Command) > 0 {
			disks[m.host] = append(disks[m.host], disk.Options{Folder: m.place.Dir})
		}
	}
	c.disks = map[host.Host]*disk.Server{}
	for on, of := range disks {
		served, err := serveDisks(ctx, on, of)
		if err != nil {
			return usererr.Errorf(ErrNoDisks, "%w", errors.Join(err, c.closeDisks()))
		}
		c.disks[on] = served
	}
	for _, m := range c.nodes {
		if len(m.Command) == 0 {
			continue
		}
		m.rewriteCommands(func(command []string) []string { return c.disks[m.host].Inside(m.place.Dir, command...) })
	}
	return nil
}

// closeDisks stops the disk servers. The nodes must have exited.
func (c *Cluster) closeDisks() error {
	var errs []error
	for on, served := range c.disks {
		errs = append(errs, served.Close())
		delete(c.disks, on)
	}
	return errors.Join(errs...)
}

// serveDisks starts a disk server for a host's nodes. The server must run on that host, so
// that the nodes can enter the server's mount namespace.
func serveDisks(ctx context.Context, on host.Host, disks []disk.Options) (*disk.Server, error) {
	if on == host.This {
		return disk.Start("", disks...)
	}
	hostDir := filepath.Dir(disks[0].Folder) // the cluster's directory
	program, address := filepath.Join(hostDir, disk.ProcessName), "@"+disk.ProcessName+"-"+rand.Text()
	if err := on.PlaceProgram(ctx, &host.Program{Name: disk.ProcessName, Path: "/proc/self/exe"}, program); err != nil {
		return nil, err
	}
	p, err := on.Start(ctx, host.Command{Args: disk.Command(program, address), Dir: hostDir, Log: program + ".log"})
	if err != nil {
		return nil, err
	}
	for {
		conn, err := on.Dial(ctx, "unix", address)
		if err == nil {
			return disk.Join(conn, p.ID(), func() { <-p.Ended() }, disks...)
		}
		select {
		case <-p.Ended():
			said, _ := on.ReadFile(ctx, program+".log", 0, maxReason)
			return nil, fmt.Errorf("the FUSE server for disk faults exited (%s): %s", p.How(), strings.TrimSpace(string(said)))
		case <-ctx.Done():
			p.Signal(syscall.SIGKILL)
			return nil, errors.Join(err, ctx.Err())
		case <-time.After(readyEvery):
		}
	}
}

// Disk returns the disk that holds a node's data. It requires Deployment.Disks.
func (c *Cluster) Disk(name string) (*disk.Disk, error) {
	m, err := c.member(name)
	if err != nil {
		return nil, err
	}
	served := c.disks[m.host]
	if served == nil || len(m.Command) == 0 {
		return nil, fmt.Errorf("node %s has no fault injection disk", name)
	}
	return served.Disk(m.place.Dir), nil
}

// SyncDisks makes all changes on the nodes' disks durable, as the kernel's writeback does
// after about 30 seconds.
func (c *Cluster) SyncDisks() error {
	for _, m := range c.nodes {
		d, err := c.Disk(m.Name)
		if err == nil {
			err = d.Sync()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// DiskCost measures the overhead of the first node's disk. The nodes should be idle.
func (c *Cluster) DiskCost() (cost disk.Cost, err error) {
	d, err := c.Disk(c.nodes[0].Name)
	if err != nil {
		return cost, err
	}
	return d.Cost()
}

// LosePower kills a node and discards its unsynced writes.
func (c *Cluster) LosePower(ctx context.Context, name string) error {
	d, err := c.Disk(name)
	if err != nil {
		return err
	}
	if err := c.KillNode(ctx, name); err != nil {
		return err
	}
	lost, err := d.PowerLoss(disk.Loss{})
	if err != nil {
		return fmt.Errorf("simulate power loss on the disk of node %s: %w", name, err)
	}
	c.event(PowerLost, name, fmt.Sprintf("%d directory changes and %d bytes in %d files had not reached the disk", lost.Names, lost.Bytes, lost.Files))
	return nil
}

// HarmDisk injects a fault into a node's disk.
func (c *Cluster) HarmDisk(name string, f disk.Fault) error {
	d, err := c.Disk(name)
	if err != nil {
		return err
	}
	return d.Inject(f)
}

// FillDisk sets the free space of a node's disk to zero.
func (c *Cluster) FillDisk(_ context.Context, name string) error {
	d, err := c.Disk(name)
	if err != nil {
		return err
	}
	return d.Fill(0)
}

// recoverWithin is how long a node has to recover without a restart after its disk is healed.
const recoverWithin = 10 * time.Second

// HealDisk removes all faults from a node's disk and waits until the node is ready. Like
// an operator, it restarts a node that has exited or does not recover.
func (c *Cluster) HealDisk(ctx context.Context, name string) error {
	d, err := c.Disk(name)
	if err != nil {
		return err
	}
	if err := d.Heal(); err != nil {
		return err
	}
	m, err := c.member(name)
	if err != nil {
		return err
	}
	processes, running := m.state()
	if running {
		p := processes[len(processes)-1]
		timeoutCtx, cancel := context.WithTimeout(ctx, recoverWithin)
		defer cancel()
		if err := c.awaitReady(timeoutCtx, m, p, m.Ready); err == nil || ctx.Err() != nil {
			return err
		}
		select {
		case <-p.Ended():
			c.watch(m, p) // the watching goroutine may not have recorded the exit yet
		default:
			c.event(Restarted, name, fmt.Sprintf("it was not ready within %v after its disk had recovered", recoverWithin))
			if err := c.StopNode(ctx, name); err != nil {
				return err
			}
		}
	}
	return errors.Join(ctx.Err(), c.StartNode(ctx, name))
}
