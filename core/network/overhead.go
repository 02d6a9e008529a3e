package network

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"
)

// Cost is what a network costs by itself: the same TCP connection within a host, over a
// link, and over one that is shaped. A way that is not shaped pays nothing for those that are.
type Cost struct {
	Loopback, Link, Shaped Passage
	Delay                  time.Duration // of the shaped way, each direction, which is part of its round trip
	Processor              time.Duration // that the hub takes for a frame of a shaped way, the kernel's work for it included
}

// Passage is what one connection gives.
type Passage struct {
	RoundTrip  time.Duration // of one byte, the median
	Throughput float64       // bytes a second
}

func (c Cost) String() string {
	text := ""
	for _, p := range []struct {
		name string
		Passage
	}{{"loopback", c.Loopback}, {"a link", c.Link}, {fmt.Sprintf("a link shaped to %v", c.Delay), c.Shaped}} {
		text += fmt.Sprintf("%s: a round trip in %v, %.2f GB/s\n", p.name, p.RoundTrip.Round(100*time.Nanosecond), p.Throughput/1e9)
	}
	return text + fmt.Sprintf("processor time of a shaped frame: %v\n", c.Processor.Round(100*time.Nanosecond))
}

const (
	rounds  = 10  // of each connection, by turns, so that what else the machine does falls on all
	trips   = 100 // in a round
	stream  = 20 * time.Millisecond
	delayed = 200 * time.Microsecond
)

// MeasureCost makes a network and measures what it costs, which takes about a second. hub is
// as in Options.
func MeasureCost(ctx context.Context, hub string) (cost Cost, err error) {
	n, err := Start(ctx, Options{Hub: hub, Hosts: make([]HostOptions, 3)})
	if err != nil {
		return cost, err
	}
	defer n.Close()
	if err := n.Shape(ctx, Shape{Delay: delayed}, Between([]int{0}, []int{2})...); err != nil {
		return cost, err
	}
	var all [3]measured
	for i, address := range []string{"127.0.0.1", n.Hosts[1].Address.String(), n.Hosts[2].Address.String()} {
		if err := all[i].connect(ctx, n.Hosts[0], n.Hosts[i], address); err != nil {
			return cost, err
		}
		defer all[i].near.Close()
		defer all[i].far.Close()
		defer context.AfterFunc(ctx, func() { all[i].near.Close(); all[i].far.Close() })()
	}
	for range rounds {
		for i := range all {
			if err := all[i].round(ctx, n); err != nil {
				return cost, errors.Join(ctx.Err(), err)
			}
		}
	}
	shaped := &all[2]
	return Cost{all[0].passage(), all[1].passage(), shaped.passage(), delayed, shaped.processor / time.Duration(shaped.frames)}, nil
}

// measured is a connection and what it did.
type measured struct {
	near, far net.Conn
	trips     []time.Duration
	processor time.Duration // that the hub used for the trips
	frames    uint64        // of the trips, in both directions
	bytes     int64
	took      time.Duration
}

func (m *measured) connect(ctx context.Context, from, to *Host, address string) error {
	l, err := to.Listen(ctx, "tcp", address+":0")
	if err != nil {
		return err
	}
	defer l.Close()
	if m.near, err = from.Dial(ctx, "tcp", l.Addr().String()); err != nil {
		return err
	}
	if m.far, err = l.Accept(); err != nil {
		m.near.Close()
	}
	return err
}

func (m *measured) passage() Passage {
	slices.Sort(m.trips)
	return Passage{m.trips[len(m.trips)/2], float64(m.bytes) / m.took.Seconds()}
}

// round measures round trips, and then a stream.
func (m *measured) round(ctx context.Context, n *Network) error {
	before, err := n.hub.ask(ctx, request{Traffic: true})
	if err != nil {
		return err
	}
	if err := m.exchange(); err != nil {
		return err
	}
	after, err := n.hub.ask(ctx, request{Traffic: true})
	if err != nil {
		return err
	}
	m.processor += after.Processor - before.Processor
	m.frames += sent(after) - sent(before)
	return m.stream()
}

// sent returns how many frames were sent on all ways.
func sent(a answer) (frames uint64) {
	for _, p := range a.Traffic {
		frames += p.Sent.Frames
	}
	return frames
}

func (m *measured) exchange() error {
	answered := make(chan error, 1)
	go func() { _, err := io.CopyN(m.far, m.far, trips); answered <- err }()
	b := make([]byte, 1)
	for range trips {
		at := time.Now()
		if _, err := m.near.Write(b); err != nil {
			return err
		}
		if _, err := io.ReadFull(m.near, b); err != nil {
			return err
		}
		m.trips = append(m.trips, time.Since(at))
	}
	return <-answered
}

// stream sends for some time as much as the way takes.
func (m *measured) stream() error {
	const last = 1 // byte, after zeros
	done := make(chan error, 1)
	at := time.Now()
	go func() {
		var err error
		for b := make([]byte, 64<<10); err == nil && time.Since(at) < stream; {
			_, err = m.near.Write(b)
		}
		if err == nil {
			_, err = m.near.Write([]byte{last})
		}
		done <- err
	}()
	for b := make([]byte, 256<<10); ; {
		n, err := m.far.Read(b)
		if err != nil {
			return err
		}
		m.bytes += int64(n)
		if b[n-1] == last {
			m.took += time.Since(at)
			return <-done
		}
	}
}
