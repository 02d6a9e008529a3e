package raftstore

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
)

// Serve runs a node and serves clients at Config.Client until ctx is cancelled or the log
// becomes unwritable. A node with an unwritable log cannot acknowledge anything, and has
// to be restarted.
func Serve(ctx context.Context, config Config) error {
	n, err := startNode(config)
	if err != nil {
		return err
	}
	s, err := serve(n, config.Client)
	if err != nil {
		return errors.Join(err, n.stop())
	}
	select {
	case <-ctx.Done():
	case err = <-n.logs.Broken():
		err = fmt.Errorf("%s cannot write its log: %w", config.Name, err)
	}
	s.stop()
	return errors.Join(err, n.stop())
}

// service serves a node's clients.
type service struct {
	node     *node
	listener net.Listener
	mu       sync.Mutex
	conns    map[net.Conn]struct{}
	serving  sync.WaitGroup
}

// serve accepts clients until stop is called.
func serve(n *node, address string) (*service, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	s := &service{node: n, listener: listener, conns: map[net.Conn]struct{}{}}
	s.serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			s.mu.Lock()
			s.conns[conn] = struct{}{}
			s.mu.Unlock()
			s.serving.Go(func() { s.handle(conn) })
		}
	})
	return s, nil
}

func (s *service) stop() {
	s.listener.Close()
	s.mu.Lock()
	for conn := range s.conns {
		conn.Close()
	}
	s.mu.Unlock()
	s.node.machine.wake()
	s.serving.Wait()
}

// handle serves one connection. Closing the connection cancels its pending request.
func (s *service) handle(conn net.Conn) {
	ctx, cancel := context.WithCancel(context.Background())
	c := &connection{node: s.node, proposal: newProposal()}
	defer func() {
		cancel()
		c.forget()
		conn.Close()
		s.mu.Lock()
		delete(s.conns, conn)
		s.mu.Unlock()
	}()
	r := bufio.NewReaderSize(conn, 16<<10)
	var in, out []byte
	var err error
	for {
		if in, err = readFrame(r, in); err != nil {
			return
		}
		command, flags, timeout, err := readRequest(in)
		if err != nil {
			return
		}
		if command.kind == kindWatch {
			s.stream(ctx, conn, &command)
			return
		}
		if command.kind.awaits() {
			s.await(ctx, conn, r, &command)
			continue
		}
		answer := c.execute(ctx, &command, flags&flagForwarded != 0, timeout)
		out = appendResponse(out, &answer)
		if _, err := conn.Write(out); err != nil {
			return
		}
	}
}

// await responds when a wait completes. The client sends nothing until then, so a read
// from the connection returns only when the client sends its next request or disconnects.
func (s *service) await(ctx context.Context, conn net.Conn, r *bufio.Reader, c *command) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	peeked := make(chan struct{})
	go func() {
		defer close(peeked)
		if _, err := r.Peek(1); err != nil {
			cancel()
		}
	}()
	var answer result
	if err := s.node.await(ctx, c); err != nil {
		answer = classify(err)
	}
	if _, err := conn.Write(appendResponse(nil, &answer)); err != nil {
		conn.Close()
	}
	<-peeked
}

// stream sends changes until the client disconnects.
func (s *service) stream(ctx context.Context, conn net.Conn, c *command) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // a watching client sends nothing more, so this read detects a disconnect
		_, _ = conn.Read(make([]byte, 1))
		cancel()
	}()
	var out []byte
	s.node.watch(ctx, string(c.key), c.version, func(changes []change, missed int) bool {
		r := resultOf(changes, missed)
		out = appendResponse(out, &r)
		_, err := conn.Write(out)
		return err == nil
	})
}
