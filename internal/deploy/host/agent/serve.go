// Package agent makes a remote machine available as a host.Host. A small program on that
// machine serves requests over one bidirectional stream, such as the stdin and stdout of
// ssh, a pipe into a network namespace, or a connection to a pod.
//
// The agent lives as long as the stream. When the stream closes or stays silent for
// [Silence], the agent kills the processes that it started, removes the directories that
// it created, and exits. Uploaded programs stay in a cache, keyed by hash.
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

	"github.com/benchctl/benchctl/internal/deploy/freespace"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// server handles calls for this machine.
type server struct {
	host.Host
	programs *cache
}

// Serve serves this machine over a stream until the stream ends. The argument `programs`
// is the cache directory for uploaded programs. Before returning, Serve kills the
// processes that it started and removes the directories that it created.
func Serve(ctx context.Context, stream io.ReadWriteCloser, me host.About, programs string) error {
	l, err := newLink(stream, yamux.Server)
	if err != nil {
		return err
	}
	session := l.session
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() { session.Close() })()
	s := &server{Host: host.NewLocal(me), programs: &cache{directory: programs, whole: map[string]string{}}}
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

// answer reads one request from a stream and handles it.
func (s *server) answer(ctx context.Context, call *yamux.Stream) {
	var q question
	if err := receive(call, &q); err != nil {
		return
	}
	surveyor, _ := host.AsSurveyor(s.Host) // a local host is one
	does := map[string]handler{
		callAbout:     asked(func(context.Context, struct{}) (about, error) { return about{s.About(), ownMachine(), true}, nil }),
		callMachine:   asked(s.Machine),
		callMakeDir:   asked(s.MakeFolder),
		callRemoveDir: told(s.RemoveFolder),
		callWriteFile: told(func(ctx context.Context, w written) error { return s.WriteFile(ctx, w.Path, w.Content) }),
		callReadFile:  asked(func(ctx context.Context, r read) ([]byte, error) { return s.ReadFile(ctx, r.Path, r.From, r.Max) }),
		callDiskSize:  asked(func(ctx context.Context, d sized) (int64, error) { return host.DiskSize(ctx, s.Host, d.Dir, d.Except) }),
		callFreeSpace: asked(func(ctx context.Context, dir string) (freespace.Reading, error) {
			return freespace.On(ctx, s.Host, dir)
		}),
		callProgram:      streamed(s.program),
		callTakePorts:    asked(s.TakePorts),
		callReleasePorts: told(func(_ context.Context, ports []int) error { s.ReleasePorts(ports...); return nil }),
		callCheckPorts:   told(func(ctx context.Context, ports []int) error { return s.CheckPorts(ctx, ports...) }),
		callStart:        streamed(s.start),
		callUsage:        asked(func(ctx context.Context, u used) (host.Usage, error) { return s.Usage(ctx, u.Processes, u.Groups) }),
		callActivity:     asked(s.Activity),
		callDial:         streamed(s.dial),
		callRoundTrip:    asked(s.RoundTrip),
		callInterfaces:   asked(func(ctx context.Context, _ struct{}) ([]host.Interface, error) { return surveyor.Interfaces(ctx) }),
		callSetAddress:   told(surveyor.SetAddress),
		callListen:       asked(surveyor.Listen),
		callReach:        told(surveyor.Reach),
		callSearchPaths:  asked(surveyor.SearchPaths),
		callClose:        told(func(context.Context, struct{}) error { return s.Close() }),
	}[q.Call]
	if does == nil {
		_ = reply(call, nil, fmt.Errorf("unknown agent call %q: the agent and benchctl versions differ", q.Call))
		return
	}
	_ = does(ctx, call, q.Of) // an error means that the stream has ended, so it cannot be reported
}

// handler serves one call, given the arguments of its request.
type handler func(context.Context, *yamux.Stream, json.RawMessage) error

// streamed adapts a function that sends its own replies to a call handler.
func streamed[Q any](f func(context.Context, *yamux.Stream, Q) error) handler {
	return func(ctx context.Context, call *yamux.Stream, of json.RawMessage) error {
		var q Q
		if err := json.Unmarshal(of, &q); err != nil {
			return reply(call, nil, err)
		}
		return f(ctx, call, q)
	}
}

// asked adapts a function that returns a value to a call handler.
func asked[Q, A any](f func(context.Context, Q) (A, error)) handler {
	return streamed(func(ctx context.Context, call *yamux.Stream, q Q) error {
		a, err := f(ctx, q)
		return reply(call, a, err)
	})
}

// told adapts a function that returns only an error to a call handler.
func told[Q any](f func(context.Context, Q) error) handler {
	return asked(func(ctx context.Context, q Q) (struct{}, error) { return struct{}{}, f(ctx, q) })
}

// start starts a process, forwards signals to it, and streams back its output and exit
// status.
func (s *server) start(ctx context.Context, call *yamux.Stream, c command) error {
	spoken := &sync.Mutex{} // held until the reply is sent, so that no output precedes the reply
	spoken.Lock()
	told := host.Command{Args: c.Args, Env: c.Env, Dir: c.Dir, Log: c.Log, Finally: c.Finally, Tree: c.Tree, User: c.User}
	if c.Log == "" {
		told.Stdout = printer{spoken, func(p []byte) error { return send(call, news{Stdout: p}) }}
		told.Stderr = printer{spoken, func(p []byte) error { return send(call, news{Stderr: p}) }}
	}
	p, err := s.Start(ctx, told)
	if err != nil {
		spoken.Unlock()
		return reply(call, nil, missing(c.Args[0], err))
	}
	dropper, drops := p.(interface{ DropPackets() error })
	_ = reply(call, started{ID: p.ID(), Logged: p.Logged(), Drops: drops}, nil) // fails only if the stream has ended
	spoken.Unlock()
	go func() {
		for {
			var number int
			if err := receive(call, &number); err != nil {
				p.Signal(syscall.SIGKILL) // the client is gone, so do not leave the process running
				return
			}
			if number == dropPackets && drops {
				_ = send(call, news{Dropped: errorText(dropper.DropPackets())}) // fails only if the stream has ended
				continue
			}
			if number >= deliver {
				failure := p.Deliver(signals.fromWire(number - deliver))
				_ = send(call, news{Survivor: errorText(failure)}) // fails only if the stream has ended
				continue
			}
			signal := signals.fromWire(number)
			p.Signal(signal)
			if signal == syscall.SIGSTOP {
				_ = send(call, news{Paused: true}) // fails only if the stream has ended
			}
		}
	}()
	<-p.Ended()
	return send(call, news{How: p.How(), Survivor: errorText(p.Deliver(syscall.SIGKILL))})
}

// printer forwards a process's output.
type printer struct {
	*sync.Mutex
	tell func([]byte) error
}

func (p printer) Write(text []byte) (int, error) {
	p.Lock()
	defer p.Unlock()
	return len(text), p.tell(text)
}

// missing explains a start failure caused by a missing program or prerequisite.
func missing(program string, err error) error {
	if prereq.Cause(err) != nil {
		return fmt.Errorf("start %s: %w", program, err)
	}
	if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, exec.ErrNotFound) {
		return err
	}
	if _, statErr := os.Stat(program); statErr == nil {
		return err
	}
	where := "under the same path"
	if filepath.Base(program) == program {
		where = "on PATH"
	}
	return fmt.Errorf("%s not found: install it on that host, %s", program, where)
}

// dial tunnels a socket over the call's stream.
func (s *server) dial(ctx context.Context, call *yamux.Stream, d dialled) error {
	conn, err := s.Dial(ctx, d.Network, d.Address)
	replyErr := reply(call, struct{}{}, err)
	if err != nil {
		return replyErr
	}
	join(call, conn, d.Compressed)
	return nil
}

// join copies data in both directions until either side closes.
func join(call *yamux.Stream, conn net.Conn, compressed bool) {
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		_, _ = io.Copy(conn, call) // the copy in the other direction sees the same failure
		conn.Close()
	}()
	if compressed {
		c := newCompressor(call)
		defer c.release()
		_ = c.copyFrom(conn)
		_ = c.Close()
	} else {
		_, _ = io.Copy(call, conn)
	}
	call.Close()
	<-sent
}
