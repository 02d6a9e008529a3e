// Package agent lets another machine be a host. A small program there serves it over one
// stream in both directions, whatever carries that: standard input and output under ssh, a
// socket of a network namespace, a connection into a pod. The client of the other end is a
// host.Host.
//
// The agent lives as long as the stream. When that ends, or has been silent for [Silence],
// the agent kills all that it has started, removes the folders that it has made and ends.
// Programs that it was sent stay, by their hashes.
package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/hashicorp/yamux"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/internal/prereq"
)

// server serves this machine.
type server struct {
	host.Host
	programs *cache
}

// Serve serves this machine over a stream until that ends. programs is the folder in which
// those stay that it is sent. What has been started and made is gone when it returns.
func Serve(ctx context.Context, stream io.ReadWriteCloser, me host.About, programs string) error {
	session, err := yamux.Server(stream, settings())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() { session.Close() })()
	s := &server{Host: host.NewLocal(me), programs: &cache{folder: programs, whole: map[string]string{}}}
	var calls sync.WaitGroup
	for {
		call, err := session.AcceptStream()
		if err != nil {
			break // the stream has ended
		}
		calls.Go(func() {
			defer call.Close()
			s.answer(ctx, call)
		})
	}
	cancel()
	err = s.Close()
	session.Close()
	calls.Wait()
	return err
}

// answer reads the question of a stream and answers it.
func (s *server) answer(ctx context.Context, call *yamux.Stream) {
	var q question
	if err := receive(call, &q); err != nil {
		return
	}
	does := map[string]func(context.Context, *yamux.Stream, json.RawMessage) error{
		callAbout:        asked(func(context.Context, struct{}) (about, error) { return about{s.About(), ownMachine()}, nil }),
		callMachine:      asked(s.Machine),
		callMakeFolder:   asked(s.MakeFolder),
		callRemoveFolder: told(s.RemoveFolder),
		callWriteFile:    told(func(ctx context.Context, f written) error { return s.WriteFile(ctx, f.Path, f.Content) }),
		callReadFile:     asked(func(ctx context.Context, f read) ([]byte, error) { return s.ReadFile(ctx, f.Path, f.From, f.Most) }),
		callProgram:      s.program,
		callTakePorts:    asked(s.TakePorts),
		callReleasePorts: told(func(_ context.Context, ports []int) error { s.ReleasePorts(ports...); return nil }),
		callCheckPorts:   told(func(ctx context.Context, ports []int) error { return s.CheckPorts(ctx, ports...) }),
		callStart:        s.start,
		callUsage:        asked(func(ctx context.Context, u used) (host.Usage, error) { return s.Usage(ctx, u.Processes, u.Groups) }),
		callActivity:     asked(s.Activity),
		callDial:         s.dial,
		callRoundTrip:    asked(s.RoundTrip),
		callClose:        told(func(context.Context, struct{}) error { return s.Close() }),
	}[q.Call]
	if does == nil {
		_ = reply(call, nil, fmt.Errorf("the agent does not know the call %q: it is of another version than benchctl", q.Call))
		return
	}
	_ = does(ctx, call, q.Of) // the stream has ended, and with it who would like to know
}

// asked is a call that returns something.
func asked[Q, A any](f func(context.Context, Q) (A, error)) func(context.Context, *yamux.Stream, json.RawMessage) error {
	return func(ctx context.Context, call *yamux.Stream, of json.RawMessage) error {
		var q Q
		if err := json.Unmarshal(of, &q); err != nil {
			return reply(call, nil, err)
		}
		a, err := f(ctx, q)
		return reply(call, a, err)
	}
}

// told is a call that returns nothing.
func told[Q any](f func(context.Context, Q) error) func(context.Context, *yamux.Stream, json.RawMessage) error {
	return asked(func(ctx context.Context, q Q) (struct{}, error) { return struct{}{}, f(ctx, q) })
}

// start starts a process, takes signals for it, and tells what it prints and how it ends.
func (s *server) start(ctx context.Context, call *yamux.Stream, of json.RawMessage) error {
	var c command
	if err := json.Unmarshal(of, &c); err != nil {
		return reply(call, nil, err)
	}
	spoken := &sync.Mutex{} // held until the answer is sent: what is printed comes after it
	spoken.Lock()
	told := host.Command{Args: c.Args, Env: c.Env, Dir: c.Dir, Log: c.Log, Finally: c.Finally}
	if c.Log == "" {
		told.Stdout = printer{spoken, func(p []byte) error { return send(call, news{Stdout: p}) }}
		told.Stderr = printer{spoken, func(p []byte) error { return send(call, news{Stderr: p}) }}
	}
	p, err := s.Start(ctx, told)
	if err != nil {
		spoken.Unlock()
		return reply(call, nil, missing(c.Args[0], err))
	}
	_ = reply(call, started{p.ID(), p.Logged()}, nil) // if it fails the stream has ended
	spoken.Unlock()
	go func() {
		for {
			var signal syscall.Signal
			if err := receive(call, &signal); err != nil {
				p.Signal(syscall.SIGKILL) // nobody knows of it any more, unless it has ended
				return
			}
			p.Signal(signal)
		}
	}()
	<-p.Ended()
	return send(call, news{How: p.How()})
}

// printer passes on what a process prints.
type printer struct {
	*sync.Mutex
	tell func([]byte) error
}

func (p printer) Write(text []byte) (int, error) {
	p.Lock()
	defer p.Unlock()
	return len(text), p.tell(text)
}

// missing explains why a program could not be started that is not here, or not whole.
func missing(program string, err error) error {
	if prereq.Cause(err) != nil {
		return fmt.Errorf("start %s: %w", program, err)
	}
	if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, exec.ErrNotFound) {
		return err
	}
	if _, gone := os.Stat(program); gone == nil {
		return err
	}
	where := "under the same path"
	if filepath.Base(program) == program {
		where = "on PATH"
	}
	return fmt.Errorf("there is no %s: install what it belongs to there, %s", program, where)
}

// dial connects a stream with a socket.
func (s *server) dial(ctx context.Context, call *yamux.Stream, of json.RawMessage) error {
	var d dialled
	if err := json.Unmarshal(of, &d); err != nil {
		return reply(call, nil, err)
	}
	conn, err := s.Dial(ctx, d.Network, d.Address)
	if said := reply(call, struct{}{}, err); err != nil {
		return said
	}
	join(call, conn)
	return nil
}

// join passes on what comes until the client has closed the stream, or the server the
// connection.
func join(call *yamux.Stream, conn net.Conn) {
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		_, _ = io.Copy(conn, call) // what fails here, the other direction sees
		conn.Close()
	}()
	_, _ = io.Copy(call, conn)
	call.Close()
	<-sent
}
