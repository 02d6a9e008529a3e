package network

import (
	"context"
	"fmt"
	"time"
)

// Way is one direction of a link. From and To are indexes into Network.Hosts.
type Way struct{ From, To int }

// Ways returns the link directions from every host in `from` to every host in `to`.
func Ways(from, to []int) (directions []Way) {
	for _, a := range from {
		for _, b := range to {
			if a != b {
				directions = append(directions, Way{a, b})
			}
		}
	}
	return directions
}

// Between returns both directions of all links between two groups of hosts.
func Between(a, b []int) []Way { return append(Ways(a, b), Ways(b, a)...) }

// Shape configures traffic shaping for a link direction. Frames are never reordered. The
// zero value disables shaping.
type Shape struct {
	Delay time.Duration // added to each frame
	Loss  float64       // fraction of frames dropped at random, from 0 to 1
	// Rate is the bandwidth in bits per second, counting only the bytes of IP packets. 0
	// means unlimited. Frames that would queue for more than 100 ms are dropped.
	Rate float64
}

// validate returns an error if the shape is invalid.
func (s Shape) validate() error {
	switch {
	case s.Delay < 0:
		return fmt.Errorf("invalid delay %v: want 0 or more", s.Delay)
	case !(s.Loss >= 0 && s.Loss <= 1): // the negated comparisons also reject NaN
		return fmt.Errorf("invalid packet loss %v: want a fraction from 0 to 1", s.Loss)
	case !(s.Rate >= 0):
		return fmt.Errorf("invalid rate %v bit/s: want 0 or more", s.Rate)
	}
	return nil
}

// change is an update to link directions. Nil fields are left unchanged.
type change struct {
	Ways  []Way
	Cut   *bool  `json:",omitempty"`
	Shape *Shape `json:",omitempty"`
}

// Cut makes the given directions silently drop all traffic, including frames in flight.
// The cut is in effect when Cut returns.
func (n *Network) Cut(ctx context.Context, directions ...Way) error {
	return n.change(ctx, change{Ways: directions, Cut: new(true)})
}

// Heal undoes Cut for the given directions.
func (n *Network) Heal(ctx context.Context, directions ...Way) error {
	return n.change(ctx, change{Ways: directions, Cut: new(false)})
}

// Shape sets the traffic shaping of the given directions.
func (n *Network) Shape(ctx context.Context, s Shape, directions ...Way) error {
	if err := s.validate(); err != nil {
		return err
	}
	return n.change(ctx, change{Ways: directions, Shape: &s})
}

func (n *Network) change(ctx context.Context, c change) error {
	for _, w := range c.Ways {
		if w.From == w.To || min(w.From, w.To) < 0 || max(w.From, w.To) >= len(n.Hosts) {
			return fmt.Errorf("there is no link from host %d to host %d in a network of %d hosts", w.From, w.To, len(n.Hosts))
		}
	}
	_, err := n.hub.ask(ctx, request{Change: &c})
	return err
}

// Count is a number of frames and the total bytes of the IP packets in them. Several TCP
// segments that the kernel forwards as one GSO frame count as one frame.
type Count struct{ Frames, Bytes uint64 }

func (c Count) plus(count Count) Count  { return Count{c.Frames + count.Frames, c.Bytes + count.Bytes} }
func (c Count) minus(count Count) Count { return Count{c.Frames - count.Frames, c.Bytes - count.Bytes} }

// Traffic counts the frames from one host to another.
type Traffic struct {
	Sent      Count
	Delivered Count
	Underway  Count // queued in the shaper
}

// Lost returns the frames dropped by a cut, random loss or a full queue. It may include
// frames that were being sent while the counters were read.
func (t Traffic) Lost() Count { return t.Sent.minus(t.Delivered).minus(t.Underway) }

// Traffic returns the traffic of every link direction since the network was created. The
// kernel counts the sent frames, and the delivered frames of unshaped directions.
func (n *Network) Traffic(ctx context.Context) (map[Way]Traffic, error) {
	a, err := n.hub.ask(ctx, request{Traffic: true})
	if err != nil {
		return nil, err
	}
	all := map[Way]Traffic{}
	for _, p := range a.Traffic {
		all[p.Way] = p.Traffic
	}
	return all, nil
}

// passage is a link direction with its traffic.
type passage struct {
	Way
	Traffic
}
