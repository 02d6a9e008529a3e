package launch

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// lastWords is how long a plugin's child processes may keep the plugin's output open after
// the plugin exits.
const lastWords = time.Second

// pluginProcess implements go-plugin's runner.Runner for a plugin process. When the process
// exits, its children are killed.
type pluginProcess struct {
	binary        *binary
	cmd           *exec.Cmd      // with Env and Stderr set
	mark          string         // environment variable unique to this process and its children
	remoteProcess *remoteProcess // nil for a local process
	stdout        io.ReadCloser
	ended         chan struct{} // closed when the process has been reaped
}

// Start implements runner.Runner.
func (p *pluginProcess) Start(ctx context.Context) error {
	if p.remoteProcess != nil {
		return p.remoteProcess.start(ctx, p)
	}
	read, write, err := os.Pipe()
	if err != nil {
		return err
	}
	defer write.Close()
	detach(p.cmd)
	p.cmd.Stdout, p.cmd.WaitDelay = write, lastWords
	if err := p.binary.start(p.cmd); err != nil {
		read.Close()
		return err
	}
	p.stdout = read
	go func() {
		_ = p.cmd.Wait() // the exit status is in ProcessState
		kill(p.cmd.Process.Pid)
		killMarked(p.mark)
		close(p.ended)
		time.AfterFunc(lastWords, func() { read.Close() })
	}()
	return nil
}

// Wait waits for the process to exit.
func (p *pluginProcess) Wait(context.Context) error {
	<-p.ended
	if how := p.how(); how != "exit status 0" {
		return errors.New(how)
	}
	return nil
}

// how returns the exit status.
func (p *pluginProcess) how() string {
	if p.remoteProcess != nil && p.remoteProcess.Process != nil {
		return p.remoteProcess.How()
	}
	return p.cmd.ProcessState.String()
}

// pid returns the process ID on its host, or 0 if the process has not started.
func (p *pluginProcess) pid() int {
	switch {
	case p.remoteProcess != nil && p.remoteProcess.Process != nil:
		return p.remoteProcess.ID()
	case p.cmd.Process != nil:
		return p.cmd.Process.Pid
	}
	return 0
}

// Kill kills the process and its group.
func (p *pluginProcess) Kill(context.Context) error {
	p.kill()
	return nil
}

func (p *pluginProcess) kill() {
	select {
	case <-p.ended: // the process ID may have been reused
	default:
		if p.remoteProcess != nil && p.remoteProcess.Process != nil {
			p.remoteProcess.Signal(syscall.SIGKILL)
		} else if p.cmd.Process != nil {
			kill(p.cmd.Process.Pid)
		}
	}
}

// Stdout returns the stream on which the plugin prints its handshake.
func (p *pluginProcess) Stdout() io.ReadCloser { return p.stdout }

// Stderr returns an empty reader, because stderr already goes to the log.
func (p *pluginProcess) Stderr() io.ReadCloser { return io.NopCloser(strings.NewReader("")) }

// Name returns the path of the binary.
func (p *pluginProcess) Name() string { return p.binary.path }

// ID returns the process ID, or "" if the process has not started.
func (p *pluginProcess) ID() string {
	if p.pid() == 0 {
		return ""
	}
	return strconv.Itoa(p.pid())
}

// Diagnose returns "", because Plugin.explain diagnoses start failures.
func (p *pluginProcess) Diagnose(context.Context) string { return "" }

// PluginToHost returns the address unchanged.
func (p *pluginProcess) PluginToHost(network, address string) (string, string, error) {
	return network, address, nil
}

// HostToPlugin returns the address unchanged.
func (p *pluginProcess) HostToPlugin(network, address string) (string, string, error) {
	return network, address, nil
}

// kill kills a process and its group.
func kill(pid int) { _ = syscall.Kill(-pid, syscall.SIGKILL) } // the process may have exited already
