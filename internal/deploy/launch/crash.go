package launch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

const (
	maxTrace = 1 << 20 // bytes; the Go runtime may print a stack for each of a million threads
	maxCause = 200     // characters

	maxStackLines = 40

	pythonTrace = "Traceback (most recent call last):"
)

// traceStart matches the first line of a crash in Go, Java, Rust and Python.
var traceStart = regexp.MustCompile(`^(panic: |fatal error: |runtime(/cgo)?: |SIG[A-Z]+: |Exception in thread |thread '.*panicked at |` +
	regexp.QuoteMeta(pythonTrace) + `)`)

// trace collects a plugin's output once a stack trace has begun.
type trace struct {
	mu    sync.Mutex
	text  []byte
	start int // offset of the trace in text, which begins with earlier log lines
	cause string
	// causeFollows is set while a Python traceback is being read, because Python prints
	// the cause of the crash last.
	causeFollows bool
	saved        string // message text that says where the trace was saved
}

// take stores a line of output if it is part of a stack trace. It also stores the lines
// that were logged before the trace began.
func (t *trace) take(line string, before *tail) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.cause == "" && !traceStart.MatchString(line):
		return
	case t.cause == "":
		if earlier := before.String(); earlier != "" {
			t.text = append([]byte(earlier), '\n')
		}
		t.cause, t.start = line, len(t.text)
	case t.causeFollows && line != "" && line[0] != ' ':
		t.cause, t.causeFollows = line, false
	}
	t.causeFollows = t.causeFollows || line == pythonTrace
	if len(t.text) < maxTrace {
		t.text = append(append(t.text, line...), '\n')
	}
}

// summary saves the trace in a file, and returns one line with the cause of the crash and
// the file's path. It returns "" if the plugin printed no trace.
func (t *trace) summary(store string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.cause == "" {
		return ""
	}
	if t.saved == "" {
		if path, err := saveTrace(store, t.text); err != nil {
			t.saved = fmt.Sprintf("the stack trace is only in the debug log (%v)", err)
		} else {
			t.saved = "the stack trace is in " + path
		}
	}
	return fmt.Sprintf("%.*s; %s", maxCause, strings.TrimSpace(t.cause), t.saved)
}

func saveTrace(store string, text []byte) (path string, err error) {
	file, err := os.CreateTemp("", protocol.BinaryPrefix+filepath.Base(store)+"-crash-*.log")
	if err != nil {
		return "", err
	}
	_, err = file.Write(text)
	return file.Name(), errors.Join(err, file.Close())
}

// Crash returns an error that describes the plugin's unexpected exit, followed by the stack of
// the thread that crashed. It returns nil if the plugin is still running a few seconds later.
// The argument `when` completes the words "the plugin exited".
func (p *Plugin) Crash(when string) error {
	err := p.crashed(when)
	if err == nil {
		return nil
	}
	stack := p.trace.firstStack()
	if stack == "" && p.driver != nil {
		stack = p.driver.trace.firstStack()
	}
	if stack == "" {
		return err
	}
	return fmt.Errorf("%w\n%s", err, stack)
}

// firstStack returns the lines that follow the start of the trace, up to the second goroutine.
func (t *trace) firstStack() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var stack []string
	goroutines := 0
	for line := range strings.Lines(string(t.text[t.start:])) {
		if strings.HasPrefix(line, "goroutine ") {
			goroutines++
		}
		if goroutines > 1 || len(stack) > maxStackLines {
			break
		}
		stack = append(stack, line)
	}
	if len(stack) == 0 {
		return ""
	}
	return strings.Trim(strings.Join(stack[1:], ""), "\n")
}

// lastOutput returns a suffix for the error message about a plugin that has exited. The
// suffix gives the cause of the crash, or else the plugin's last lines of output, if any.
func (p *Plugin) lastOutput() string {
	if summary := p.trace.summary(p.name); summary != "" {
		return ": " + summary
	}
	if lines := p.stderr.String(); lines != "" {
		return "; its last lines:\n" + lines
	}
	return ""
}

// crashTimeout is how long to wait for the process to exit after its connection breaks.
var crashTimeout = 5 * time.Second

// crashed returns an error that describes an unexpected exit, or nil if the process is
// alive. It waits briefly, because the broken connection is often noticed before the exit.
func (p *Plugin) crashed(when string) error {
	ended := p.awaitEnd(crashTimeout)
	// On a lost host the exit is reported late, so wait again.
	if on := p.process.remoteProcess; ended == nil && on != nil && host.Lost(context.Background(), on.host) {
		ended = p.awaitEnd(closeTimeout)
	}
	if ended == nil {
		return nil
	}
	// A crash that prints many stack traces can exceed the log rate limit. In that case,
	// report the crash rather than the exceeded limit.
	if fault, killed := ended.fault.Load().(string); killed && ended.trace.summary(p.name) == "" {
		return client.Failf(nil, "plugin %s was killed %s: %s", p.name, when, fault)
	}
	return client.Failf(nil, "plugin %s exited %s (%s)%s", p.name, when, ended.process.how(), ended.lastOutput())
}

// awaitEnd waits until this process exits or, for an engine, until the plugin that it
// drives exits. It returns whichever exited, or nil on timeout.
func (p *Plugin) awaitEnd(within time.Duration) *Plugin {
	var driven chan struct{}
	if p.driver != nil {
		driven = p.driver.process.ended
	}
	select {
	case <-p.process.ended:
		return p
	case <-driven:
		return p.driver
	case <-time.After(within):
		return nil
	}
}
