package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// stopGrace is the time between SIGTERM and SIGKILL.
const stopGrace = 5 * time.Second

// StopNode shuts a node down gracefully, and kills it if it does not exit in time.
func (c *Cluster) StopNode(ctx context.Context, name string) error {
	return c.end(ctx, name, Stopped)
}

// KillNode kills a node as with SIGKILL.
func (c *Cluster) KillNode(ctx context.Context, name string) error {
	return c.end(ctx, name, Killed)
}

func (c *Cluster) end(ctx context.Context, name string, kind EventKind) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	m.control.Lock()
	defer m.control.Unlock()
	processes, running := m.state()
	if !running {
		return fmt.Errorf("node %s is not running", name)
	}
	switch {
	case len(m.Command) == 0 && kind == Killed:
		err = c.inside.KillNode(ctx, name)
	case len(m.Command) == 0:
		err = c.inside.StopNode(ctx, name)
	case kind == Killed:
		err = kill(processes)
	default:
		m.pause(false)
		for _, p := range slices.Backward(processes) {
			err = errors.Join(err, p.stop())
		}
	}
	if err != nil {
		if len(m.Command) > 0 {
			m.markStopped() // its other processes have ended
		}
		return fmt.Errorf("stop node %s: %w", name, err)
	}
	m.markStopped()
	c.event(kind, name, "")
	return nil
}

// LoseNode kills a node and removes its data. When restarted, it joins as a new node.
func (c *Cluster) LoseNode(ctx context.Context, name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	if !filepath.IsLocal(m.Data) {
		return fmt.Errorf("node %s does not declare its data directory", name)
	}
	if err := c.KillNode(ctx, name); err != nil {
		return err
	}
	if err := m.loseData(ctx); err != nil {
		return fmt.Errorf("remove the data of node %s: %w", name, err)
	}
	c.event(DataLost, name, "")
	return nil
}

// PauseNode suspends a node with SIGSTOP, so its connections stay open but get no
// response. It returns once the node has stopped. The node must have its own processes.
// If one of them cannot be stopped, PauseNode resumes the others and fails.
func (c *Cluster) PauseNode(name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	m.control.Lock()
	defer m.control.Unlock()
	processes, running := m.state()
	if !running || len(processes) == 0 {
		return fmt.Errorf("pause node %s: it has no running process", name)
	}
	m.pause(true)
	err = concurrently(processes, func(p *nodeProcess) error { return p.Deliver(syscall.SIGSTOP) })
	if err != nil {
		m.resume(processes)
		return fmt.Errorf("pause node %s: %w", name, err)
	}
	c.event(Paused, name, "")
	return nil
}

// FindProcesses searches for a node's processes, so that the signals of a fault that follows need not wait for that.
func (c *Cluster) FindProcesses(name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	processes, _ := m.state()
	return concurrently(processes, func(p *nodeProcess) error { return p.Deliver(0) })
}

// ResumeNode resumes a paused node and waits until it is ready.
func (c *Cluster) ResumeNode(ctx context.Context, name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	m.control.Lock()
	processes, running := m.state()
	if running && len(processes) > 0 {
		m.resume(processes)
		c.event(Resumed, name, "")
	}
	m.control.Unlock()
	if !running || len(processes) == 0 {
		return fmt.Errorf("resume node %s: it has no running process", name)
	}
	return c.awaitReady(ctx, m, processes[len(processes)-1], m.Ready)
}

// kill kills processes and their descendants, and waits until they are gone. It fails if one
// survives, also if that was known before.
func kill(processes []*nodeProcess) error {
	for _, p := range processes {
		p.exitRequested.Store(true)
	}
	return concurrently(processes, func(p *nodeProcess) error {
		err := p.Deliver(syscall.SIGKILL)
		if err == nil {
			<-p.Ended()
		}
		return err
	})
}

// stop shuts the process down gracefully, and kills it if it does not exit in time.
func (p *nodeProcess) stop() error {
	p.exitRequested.Store(true)
	p.Signal(syscall.SIGTERM)
	p.Signal(syscall.SIGCONT) // a paused process cannot handle SIGTERM
	select {
	case <-p.Ended():
	case <-time.After(stopGrace):
	}
	return kill([]*nodeProcess{p})
}
