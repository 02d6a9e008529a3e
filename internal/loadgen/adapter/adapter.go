// Package adapter runs programs that supply a failover's clients from any client library. They read requests from
// stdin and print replies, as lines of words. An adapter that breaks this protocol is ended, and keeps the cause.
package adapter

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/escape"
)

const (
	greeting    = "benchctl-adapter"
	version     = "1"
	longestLine = 64 << 10
)

// Adapter is the connection to a running adapter. It is a [driver.LibraryOpener].
type Adapter struct {
	about    driver.Library
	life     context.Context // its cause is the adapter's first failure
	fail     context.CancelCauseFunc
	process  *process // nil after Attach
	requests chan string
	pinging  chan struct{} // holds a value during a ping
	clients  atomic.Int64

	mu      sync.Mutex
	lastID  int
	pending map[string]chan error // includes abandoned requests, whose replies are still valid
	pauses  []Pause
}

// Attach waits for the greeting of an adapter with the given streams, which the caller must close.
func Attach(ctx context.Context, stdin io.Writer, stdout io.Reader) (*Adapter, error) {
	a := &Adapter{requests: make(chan string), pinging: make(chan struct{}, 1), pending: map[string]chan error{}}
	a.life, a.fail = context.WithCancelCause(context.Background())
	began := time.Now()
	greeted := make(chan error, 1)
	go a.read(stdout, greeted)
	var err error
	select {
	case err = <-greeted:
	case <-ctx.Done():
		err = fmt.Errorf("the adapter printed no greeting within %v", time.Since(began).Round(time.Second))
	}
	if err != nil {
		a.fail(err)
		return nil, err
	}
	go a.write(stdin)
	return a, nil
}

// write is the only goroutine that blocks if the adapter stops reading.
func (a *Adapter) write(stdin io.Writer) {
	for {
		select {
		case request := <-a.requests:
			_, _ = io.WriteString(stdin, request) // the exit status or an unanswered ping explains more
		case <-a.life.Done():
			return
		}
	}
}

func (a *Adapter) read(stdout io.Reader, greeted chan<- error) {
	lines := bufio.NewReaderSize(stdout, longestLine)
	line, err := readLine(lines)
	if err == nil {
		a.about, err = parseGreeting(line)
	}
	greeted <- err
	for err == nil {
		line, err = readLine(lines)
		if err == nil {
			err = a.deliver(line)
		}
	}
	a.fail(err)
}

func readLine(lines *bufio.Reader) (string, error) {
	line, err := lines.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		return "", fmt.Errorf("the adapter printed a line of more than %d KiB", longestLine>>10)
	}
	return escape.Line(string(line)), err
}

func parseGreeting(line string) (driver.Library, error) {
	words := strings.Fields(line)
	if len(words) >= 2 && words[0] == greeting && words[1] != version {
		return driver.Library{}, fmt.Errorf("the adapter speaks protocol %s, but benchctl speaks %s",
			shorten(words[1], 20), version)
	}
	if len(words) < 4 || words[0] != greeting {
		return driver.Library{}, fmt.Errorf(`the adapter printed %q instead of "%s %s LIBRARY VERSION"`,
			shorten(line, 60), greeting, version)
	}
	return driver.Library{
		Name:     shorten(words[2], 30) + " " + shorten(words[3], 20),
		Settings: shorten(strings.Join(words[4:], " "), 120),
	}, nil
}

func shorten(text string, maxRunes int) string {
	runes := []rune(text)
	if len(runes) <= maxRunes {
		return text
	}
	return string(runes[:maxRunes-1]) + "…"
}

// deliver hands a reply to its request.
func (a *Adapter) deliver(line string) error {
	id, reply, _ := strings.Cut(line, " ")
	status, text, _ := strings.Cut(reply, " ")
	var result error
	if status == "error" {
		result = errors.New(shorten(cmp.Or(text, status), 200))
	} else if reply != "ok" {
		return fmt.Errorf("the adapter printed %q instead of a reply", shorten(line, 60))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	waiting, found := a.pending[id]
	if !found {
		return fmt.Errorf("the adapter replied twice, or to an unknown request: %q", shorten(line, 60))
	}
	delete(a.pending, id)
	waiting <- result
	return nil
}

var errNoReply = errors.New("the adapter did not reply in time")

func (a *Adapter) call(ctx context.Context, words ...string) error {
	reply := make(chan error, 1)
	a.mu.Lock()
	a.lastID++
	id := strconv.Itoa(a.lastID)
	a.pending[id] = reply
	a.mu.Unlock()
	request := id + " " + strings.Join(words, " ") + "\n"
	unsent := a.requests
	for {
		select {
		case unsent <- request:
			unsent = nil
		case err := <-reply:
			return err
		case <-ctx.Done():
			return errNoReply
		case <-a.life.Done():
			return context.Cause(a.life)
		}
	}
}

// While returns a context that also ends when the adapter fails.
func (a *Adapter) While(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	context.AfterFunc(a.life, cancel)
	return ctx, cancel
}

// Fail ends the adapter and its descendants. It returns the adapter's first failure, which may be an earlier
// one, with the last lines of its stderr.
func (a *Adapter) Fail(cause error) error {
	a.fail(cause)
	if a.process == nil {
		return context.Cause(a.life)
	}
	return a.process.abort(context.Cause(a.life))
}

// Close gives the adapter a moment to exit, and then ends it and its descendants.
func (a *Adapter) Close() {
	if a.process != nil {
		a.awaitExit(context.Background(), longestClose)
	}
	_ = a.Fail(errors.New("the adapter is closed")) // its results are complete
}
