package protocol_test

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// other simulates a remote clock whose drift rate varies within ClockDrift.
type other struct {
	random *rand.Rand
	ahead  float64 // nanoseconds
	now    time.Duration
}

// advance lets time pass and returns the clock's new reading.
func (o *other) advance(by time.Duration) time.Duration {
	for by > 0 {
		step := min(by, time.Duration(1+o.random.Int64N(int64(time.Second))))
		o.ahead += (2*o.random.Float64() - 1) * protocol.ClockDrift * float64(step)
		o.now += step
		by -= step
	}
	return o.shows()
}

func (o *other) shows() time.Duration { return o.now + time.Duration(math.Round(o.ahead)) }

// oneWayDelay returns a random one-way delay, which is usually short and sometimes long.
func oneWayDelay(random *rand.Rand, usual time.Duration) time.Duration {
	return time.Duration(float64(usual) * math.Exp(3*random.NormFloat64()))
}

// The true offset is always within the bounds, for any delays and any permitted drift.
func TestBoundsContainTrueOffset(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		o := &other{random: random, ahead: (2*random.Float64() - 1) * 1e18, now: time.Duration(random.Int64N(1e15))}
		there, back := time.Duration(1+random.Int64N(1e6)), time.Duration(1+random.Int64N(1e8))
		truth := map[time.Duration]time.Duration{}
		note := func() { truth[o.now] = o.shows() - o.now }
		var c protocol.ClockComparison
		first := o.now
		for range 20 {
			p := protocol.ClockProbe{Sent: o.now}
			note()
			p.Asked = o.advance(oneWayDelay(random, there))
			note()
			p.Answered = o.advance(time.Duration(random.Int64N(1e6)))
			o.advance(oneWayDelay(random, back))
			p.Received = o.now
			note()
			c.Add(p)
			o.advance(time.Duration(random.Int64N(int64(10 * time.Second))))
			note()
		}
		whole := c.Within(first, o.now)
		for now, offset := range truth {
			// Allow for the simulated clock's rounding to nanoseconds.
			if i := c.At(now); offset < i.Min-1 || offset > i.Max+1 || !i.Possible() {
				t.Fatalf("seed %d: at %v the offset is %v, and the bounds are %v", seed, now, offset, i)
			}
			if offset < whole.Min-1 || offset > whole.Max+1 {
				t.Fatalf("seed %d: the offset of %v is not within %v, the bounds for all times", seed, offset, whole)
			}
		}
	}
}

func TestBoundsAreRoundTripPlusDrift(t *testing.T) {
	var c protocol.ClockComparison
	if i := c.At(0); i.Max < time.Hour || i.Min > -time.Hour {
		t.Errorf("without a probe the bounds are %v", i)
	}
	// The remote clock is 1 s ahead. The request takes 1 ms and the response 3 ms.
	p := protocol.ClockProbe{Sent: 0, Asked: 1001 * time.Millisecond, Answered: 1001 * time.Millisecond, Received: 4 * time.Millisecond}
	c.Add(p)
	if p.RoundTrip() != 4*time.Millisecond {
		t.Errorf("the round trip is %v", p.RoundTrip())
	}
	i := c.At(2 * time.Second)
	if want := (protocol.ClockInterval{Min: 996 * time.Millisecond, Max: 1002 * time.Millisecond}); i != want {
		t.Errorf("2 s later the bounds are %v, want %v", i, want)
	}
	if i.Middle() != 999*time.Millisecond || i.Off(i.Middle()) != 3*time.Millisecond || i.Off(time.Second) != 4*time.Millisecond {
		t.Errorf("%v ± %v, or 1 s ± %v", i.Middle(), i.Off(i.Middle()), i.Off(time.Second))
	}
	c.Add(protocol.ClockProbe{Sent: 2 * time.Second, Asked: 4 * time.Second, Answered: 4 * time.Second, Received: 2 * time.Second})
	if i := c.At(2 * time.Second); i.Possible() {
		t.Errorf("a clock that was set by a second has the bounds %v", i)
	}
}
