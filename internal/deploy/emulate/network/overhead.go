package network

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"time"
)

// Cost is the overhead of a virtual network. It compares a TCP connection over loopback,
// over a plain link and over a shaped link. Shaping one link adds no overhead to the
// others.
type Cost struct {
	Loopback, Link, Shaped Passage
	Delay                  time.Duration // one-way delay of the shaped link, included in its round trip
}

// Passage is the performance of one connection.
type Passage struct {
	RoundTrip  time.Duration // median round-trip time of one byte
	Throughput float64       // bytes per second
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
			if err := all[i].round(); err != nil {
				return cost, errors.Join(ctx.Err(), err)
			}
		}
	}
	return Cost{all[0].passage(), all[1].passage(), all[2].passage(), delayed}, nil
}

// measured is a connection and its measurements.
type measured struct {
	near, far net.Conn
	trips     []time.Duration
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
func (m *measured) round() error {
	if err := m.exchange(); err != nil {
		return err
	}
	return m.stream()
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
