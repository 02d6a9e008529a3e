package launch

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/protocol"
)

const (
	maxTrace = 1 << 20 // bytes; the Go runtime may print a stack for each of a million threads
	maxCause = 200     // characters

	pythonTrace = "Traceback (most recent call last):"
)

// traceStart matches the first line of a crash in Go, Java, Rust and Python.
var traceStart = regexp.MustCompile(`^(panic: |fatal error: |runtime(/cgo)?: |SIG[A-Z]+: |Exception in thread |thread '.*panicked at |` + regexp.QuoteMeta(pythonTrace) + `)`)

// trace collects a plugin's output once a stack trace has begun.
type trace struct {
	mu    sync.Mutex
	text  []byte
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
		t.cause = line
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
