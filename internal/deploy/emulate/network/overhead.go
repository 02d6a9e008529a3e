package network

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"
)

// Cost is the overhead of a virtual network. It compares a TCP connection over loopback,
// over a plain link and over a shaped link. Shaping one link adds no overhead to the
// others.
type Cost struct {
	Loopback, Link, Shaped Passage
	Delay                  time.Duration // one-way delay of the shaped link, included in its round trip
	Processor              time.Duration // hub CPU time per shaped frame, including kernel time
}

// Passage is the performance of one connection.
type Passage struct {
	RoundTrip  time.Duration // median round-trip time of one byte
	Throughput float64       // bytes per second
}

func (c Cost) String() string {
	var text strings.Builder
	for _, p := range []struct {
		name string
		Passage
	}{{"loopback", c.Loopback}, {"a link", c.Link}, {fmt.Sprintf("a link shaped to %v", c.Delay), c.Shaped}} {
		fmt.Fprintf(&text, "%s: RTT %v, %.2f GB/s\n", p.name, p.RoundTrip.Round(100*time.Nanosecond), p.Throughput/1e9)
	}
	return text.String() + fmt.Sprintf("CPU time per shaped frame: %v\n", c.Processor.Round(100*time.Nanosecond))
}

const (
	rounds  = 10  // per connection; interleaved, so that background load affects all connections equally
	trips   = 100 // per round
	stream  = 20 * time.Millisecond
	delayed = 200 * time.Microsecond
)

// MeasureCost creates a network and measures its overhead, which takes about a second. hub
// has the same meaning as Options.Hub.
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
	return Cost{all[0].passage(), all[1].passage(), shaped.passage(), delayed, shaped.cpu / time.Duration(shaped.frames)}, nil
}

// measured is a connection and its measurements.
type measured struct {
	near, far net.Conn
	trips     []time.Duration
	cpu       time.Duration // hub CPU time during the round trips
	frames    uint64        // frames sent during the round trips, in both directions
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

// round measures round-trip times and then throughput.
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
	m.cpu += after.Processor - before.Processor
	m.frames += sent(after) - sent(before)
	return m.stream()
}

// sent returns the number of frames sent on all links.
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

// stream sends data as fast as possible for a fixed time.
func (m *measured) stream() error {
	const last = 1 // end marker; all other bytes are zero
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
