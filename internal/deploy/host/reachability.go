package host

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"strconv"
	"syscall"
	"time"
)

// Listeners are test listeners, which send a token to each client and read nothing.
type Listeners struct {
	Address string `json:"address"`
	Ports   []int  `json:"ports"`
	Token   string `json:"token"`
	// First and Last bound the ports that the host gives to nodes.
	First int `json:"first"`
	Last  int `json:"last"`
}

const (
	connectWithin = 5 * time.Second  // enough for the kernel to repeat a lost SYN twice
	tokenWithin   = 30 * time.Second // the token comes from a process, which may be slow
)

func (l *local) Listen(_ context.Context, address string) (Listeners, error) {
	const fewestPorts = 100
	opened := Listeners{Address: address, Token: rand.Text(), First: firstPort, Last: firstOutgoing() - 1}
	if opened.Last < firstPort+fewestPorts { // the kernel chooses the nodes' ports
		opened.First = min(firstPort, firstOutgoing())
		opened.Last = math.MaxUint16
	}
	for _, end := range []struct{ port, step int }{{opened.First, 1}, {opened.Last, -1}} {
		port, err := l.listenFrom(opened, end.port, end.step)
		if err != nil {
			l.ReleasePorts(opened.Ports...)
			return Listeners{}, err
		}
		opened.Ports = append(opened.Ports, port)
	}
	return opened, nil
}

// listenFrom opens a test listener on the first free port, counting up or down.
func (l *local) listenFrom(at Listeners, port, step int) (int, error) {
	for ; at.First <= port && port <= at.Last; port += step {
		if !reservePort(port) {
			continue
		}
		listener, err := net.Listen("tcp", net.JoinHostPort(at.Address, strconv.Itoa(port)))
		if err != nil {
			release(port)
			if errors.Is(err, syscall.EADDRINUSE) {
				continue
			}
			return 0, l.unlistenable(err)
		}
		go sendTokens(listener, at.Token)
		l.mu.Lock()
		l.ports[port] = true
		l.listeners[port] = listener
		l.mu.Unlock()
		return port, nil
	}
	return 0, fmt.Errorf("no port from %d to %d is free", at.First, at.Last)
}

func sendTokens(listener net.Listener, token string) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		_, _ = io.WriteString(conn, token) // the client reports a failure
		conn.Close()
	}
}

func (l *local) Reach(ctx context.Context, to Listeners) error {
	for _, port := range to.Ports {
		err := expectToken(ctx, net.JoinHostPort(to.Address, strconv.Itoa(port)), to.Token)
		if err != nil {
			return err
		}
	}
	return nil
}

// expectToken omits the address from the usual errors, so that equal causes can be grouped.
func expectToken(ctx context.Context, address, token string) error {
	conn, err := (&net.Dialer{Timeout: connectWithin}).DialContext(ctx, "tcp", address)
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	}
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		return errors.New("no answer")
	}
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, tokenWithin)
	defer cancel()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	received, err := io.ReadAll(io.LimitReader(conn, int64(len(token))))
	if err != nil || string(received) != token {
		return errors.New("another machine or a proxy answers")
	}
	return nil
}
