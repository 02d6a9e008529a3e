package agent

import (
	"bytes"
	"cmp"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

const (
	endWithin = 5 * time.Second // time allowed for a command to exit after its stdin is closed
	maxSaid   = 4 << 10         // bytes of stderr to keep
)

// Command is a local command whose stdin and stdout form the stream to an agent. It is
// either the agent itself or a transport such as ssh.
type Command struct {
	io.WriteCloser
	output *os.File
	cmd    *exec.Cmd
	said   lastWords
	ended  chan struct{}
}

// StartCommand starts cmd and returns it as a stream. If cmd.Stderr is set, it gets a copy of stderr.
func StartCommand(cmd *exec.Cmd) (*Command, error) {
	c := &Command{cmd: cmd, ended: make(chan struct{})}
	var err error
	if c.WriteCloser, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, written, err := os.Pipe() // unlike StdoutPipe, stays readable after the command exits
	if err != nil {
		return nil, err
	}
	defer written.Close()
	c.output, cmd.Stdout = output, written
	cmd.Stderr = io.MultiWriter(&c.said, cmp.Or(cmd.Stderr, io.Discard))
	cmd.WaitDelay = time.Second // child processes may keep stderr open
	if err := cmd.Start(); err != nil {
		output.Close()
		return nil, err
	}
	go func() {
		defer close(c.ended)
		_ = cmd.Wait() // the exit status is in ProcessState
	}()
	return c, nil
}

// Close closes the command's stdin, and kills the command if it does not exit in time.
func (c *Command) Close() error {
	_ = c.WriteCloser.Close() // the command may have exited
	select {
	case <-c.ended:
	case <-time.After(endWithin):
		_ = c.cmd.Process.Kill()
		<-c.ended
	}
	return c.output.Close()
}

func (c *Command) Read(p []byte) (int, error) { return c.output.Read(p) }

// Kill kills the command immediately.
func (c *Command) Kill() { _ = c.cmd.Process.Kill() }

// Reason returns the last line of the command's stderr, or else its exit status. It
// returns "" if the command is still running.
func (c *Command) Reason() string {
	select {
	case <-c.ended:
	case <-time.After(endWithin):
		return ""
	}
	if text := c.said.String(); text != "" {
		return text
	}
	return c.cmd.ProcessState.String()
}

// lastWords is a writer that keeps the tail of its input.
type lastWords struct {
	mu   sync.Mutex
	text []byte
}

func (l *lastWords) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, p...)
	l.text = bytes.Clone(l.text[max(0, len(l.text)-maxSaid):])
	return len(p), nil
}

// String returns the last line.
func (l *lastWords) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := strings.Split(strings.TrimSpace(string(l.text)), "\n")
	return strings.TrimSpace(lines[len(lines)-1])
}
