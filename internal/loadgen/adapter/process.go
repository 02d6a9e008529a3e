package adapter

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// LongestStart is the time that an adapter has to start and to open its clients.
const LongestStart = 30 * time.Second

const (
	longestCheck = time.Minute
	longestExit  = 5 * time.Second
	keptStderr   = 16 << 10
	maxStderr    = 64 << 20 // reading a flood would take CPU time from the other clients
)

// Program describes how to start an adapter.
type Program struct {
	Name    string   `json:"name"` // in results
	Command []string `json:"command"`
	Shipped bool     `json:"shipped,omitempty"`
	Error   string   `json:"error,omitempty"` // why it has no command
}

// Start starts an adapter for a cluster, and waits for its greeting. ctx applies only to this call.
func Start(ctx context.Context, command []string, setup driver.Setup, session time.Duration) (*Adapter, error) {
	p, err := startProcess(command, nil, setup, session)
	if err != nil {
		return nil, err
	}
	return p.attach(ctx)
}

// Check starts an adapter without a cluster and without requests, and returns the library that it names. If env
// is nil, the adapter inherits the environment.
func Check(ctx context.Context, command, env []string) (driver.Library, error) {
	p, err := startProcess(command, env, driver.Setup{Endpoints: []string{"127.0.0.1:0"}}, 10*time.Second)
	if err != nil {
		return driver.Library{}, err
	}
	_ = p.stdin.Close() // nothing was written
	ctx, cancel := context.WithTimeout(ctx, longestCheck)
	defer cancel()
	a, err := p.attach(ctx)
	if err != nil {
		return driver.Library{}, err
	}
	a.awaitExit(ctx, longestExit)
	err = a.Fail(errors.New("the adapter did not exit when its stdin ended"))
	if errors.Is(err, errExited) {
		return a.about, nil
	}
	return driver.Library{}, err
}

func (a *Adapter) awaitExit(ctx context.Context, limit time.Duration) {
	_ = a.process.stdin.Close() // it may be closed already
	select {
	case <-a.life.Done():
	case <-ctx.Done():
	case <-time.After(limit):
	}
}

// errExited is an exit with the status 0.
var errExited = errors.New("the adapter exited early")

type process struct {
	stdin  io.WriteCloser
	stdout *io.PipeReader // ends with the exit status as its error
	stderr tail
	kill   func()
}

func startProcess(command, env []string, setup driver.Setup, session time.Duration) (*process, error) {
	if len(command) == 0 {
		return nil, errors.New("the adapter has no command")
	}
	mark := "BENCHCTL_ADAPTER=" + rand.Text()
	group, killAll, err := startJanitor(mark)
	if err != nil {
		return nil, fmt.Errorf("start the adapter's janitor: %w", err)
	}
	reads := driver.Linearizable
	if setup.Reads == driver.Sequential {
		reads = driver.Sequential
	}
	stdout, output := io.Pipe()
	p := &process{stdout: stdout, stderr: tail{stdout: output}}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = env
	cmd.Env = append(cmd.Environ(),
		mark,
		"BENCHCTL_ENDPOINTS="+strings.Join(setup.Endpoints, ","),
		fmt.Sprintf("BENCHCTL_SESSION_TIMEOUT_MS=%d", session.Milliseconds()),
		"BENCHCTL_READS="+string(reads),
	)
	cmd.Stdout = output
	cmd.Stderr = &p.stderr
	cmd.WaitDelay = time.Second // a descendant may hold the pipes open
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: group}
	p.stdin, err = cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		killAll()
		return nil, fmt.Errorf("start the adapter: %w", err)
	}
	var running sync.WaitGroup
	running.Go(func() { output.CloseWithError(describeExit(cmd.Wait())) })
	p.kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill() // it may have exited
		killAll()
		stdout.Close()
		running.Wait()
	})
	return p, nil
}

func describeExit(err error) error {
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return errExited
	}
	return fmt.Errorf("the adapter died (%w)", err)
}

func (p *process) attach(ctx context.Context) (*Adapter, error) {
	a, err := Attach(ctx, p.stdin, p.stdout)
	if err != nil {
		return nil, p.abort(err)
	}
	a.process = p
	context.AfterFunc(a.life, p.kill)
	return a, nil
}

// abort kills the process, and adds the last lines of its stderr to the cause.
func (p *process) abort(cause error) error {
	p.kill()
	last := p.stderr.lastLines()
	if last == "" {
		return cause
	}
	return fmt.Errorf("%w; stderr: %s", cause, last)
}

// janitorScript waits until its stdin ends, as it does when its parent is killed. It then kills the processes with
// a mark in their environment, which may have left its process group, and finally that group.
const janitorScript = `trap '' HUP INT TERM
read -r line
for pass in 1 2 3; do
	for file in $(grep -lsF "$1" /proc/[0-9]*/environ); do
		file=${file%/environ}
		kill -9 "${file#/proc/}"
	done
done
kill -9 0`

// startJanitor starts the leader of a new process group, and returns a function that makes it act.
func startJanitor(mark string) (group int, killAll func(), err error) {
	cmd := exec.Command("/bin/sh", "-c", janitorScript, "janitor", mark)
	// With the plugin's environment, benchctl would kill the janitor of a dead plugin before it has acted.
	cmd.Env = []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return 0, nil, err
	}
	group = cmd.Process.Pid
	return group, func() {
		_ = cmd.Process.Signal(syscall.SIGCONT) // the whole group may be suspended
		stdin.Close()
		overdue := time.AfterFunc(longestExit, func() { _ = syscall.Kill(-group, syscall.SIGKILL) })
		defer overdue.Stop()
		_ = cmd.Wait() // it kills itself
	}, nil
}

// tail keeps the end of stderr. It reports a flood as an error of stdout.
type tail struct {
	stdout *io.PipeWriter
	text   []byte
	total  int
}

func (t *tail) Write(text []byte) (int, error) {
	t.text = append(t.text, text...)
	t.text = t.text[max(len(t.text)-keptStderr, 0):]
	t.total += len(text)
	if t.total > maxStderr {
		t.stdout.CloseWithError(fmt.Errorf("the adapter flooded stderr with more than %d MiB", maxStderr>>20))
	}
	return len(text), nil
}

// namesCause matches the line with which most runtimes begin the report of an error.
var namesCause = regexp.MustCompile(`(?i)(error|exception|panic|fatal)\b[^:(]*: `)

// lastLines omits indented lines, which are the frames of a stack trace in most languages. Some runtimes
// print much more after the cause, so the last line that names one is always kept.
func (t *tail) lastLines() string {
	var lines []string
	cause := -1
	for line := range strings.Lines(string(t.text)) {
		clean := escape.Line(line)
		if clean == "" || line[0] == ' ' || line[0] == '\t' {
			continue
		}
		if namesCause.MatchString(clean) {
			cause = len(lines)
		}
		lines = append(lines, shorten(clean, 120))
	}
	first := max(len(lines)-3, 0)
	if cause >= 0 && cause < first {
		return lines[cause] + " | … | " + lines[len(lines)-1]
	}
	return strings.Join(lines[first:], " | ")
}
