package conformance

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// The parameters of the counting case's run.
const (
	countingThreads = 4
	countingOps     = 15 // per thread
	countingSeed    = 1
	countingOpens   = 30 * time.Second
)

// counting executes a real run and checks that every operation yields one sample and that
// the store holds all created keys.
func counting(t *trial) (string, string) {
	creates := &load.Load{
		Name: "counting", Version: 1,
		Keys:   load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential},
		Values: load.Values{Size: 20},
		Phases: []load.Phase{{Name: "create", Ops: countingOps, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}},
	}
	samples, err := t.run(creates)
	t.must("a run of creates", err)
	var want []string
	for thread := range countingThreads {
		g := load.NewGenerator(creates, countingSeed, thread, countingThreads, t.prefix)
		g.StartPhase(0)
		for range countingOps {
			g.Next()
			want = append(want, string(g.Key()))
		}
	}
	if samples[sample.OK] != len(want) || len(samples) != 1 {
		t.failf("want samples for %d creates, got %v", len(want), samples)
	}
	t.lists(t.session(), t.key(""), want, "a run in which every create was recorded as successful")
	return passed, fmt.Sprintf("each of %d creates produced one sample and one key", len(want))
}

// run executes a workload in the plugin and counts its samples by status.
func (t *trial) run(l *load.Load) (map[sample.Status]int, error) {
	c := &counter{statuses: map[sample.Status]int{}, decoder: sample.NewDecoder()}
	err := t.plugin.Run(t.ctx, protocol.RunRequest{
		Setup: t.claims.setup, Load: l, Threads: countingThreads, Seed: countingSeed, KeyPrefix: t.prefix, StartTimeout: countingOpens,
	}, c)
	if err != nil {
		return nil, err
	}
	total := int64(0)
	for _, n := range c.statuses {
		total += int64(n)
	}
	if c.said != total {
		return nil, fmt.Errorf("the plugin reported %d samples, but sent %d", c.said, total)
	}
	return c.statuses, nil
}

// counter counts the samples of a run.
type counter struct {
	decoder  *sample.Decoder
	statuses map[sample.Status]int
	next     [countingThreads]int64
	said     int64
}

func (c *counter) Chunk(h sample.Header, data []byte) error {
	if h.Thread < 0 || h.Thread >= countingThreads {
		return fmt.Errorf("got a chunk for thread %d, but there are only %d threads", h.Thread, countingThreads)
	}
	if h.First != c.next[h.Thread] {
		return fmt.Errorf("thread %d: a chunk begins with sample %d instead of %d", h.Thread, h.First, c.next[h.Thread])
	}
	c.next[h.Thread] += int64(h.Count)
	decoded, err := c.decoder.Decode(nil, data)
	if err != nil {
		return err
	}
	for _, s := range decoded {
		c.statuses[s.Status]++
	}
	return nil
}

func (c *counter) Finished(f protocol.Finished) error {
	c.said = f.Samples
	return nil
}

func (*counter) Started(time.Time, string) error                   { return nil }
func (*counter) PhaseStarted(int, time.Duration) error             { return nil }
func (*counter) Offered(int, record.Offered) error                 { return nil }
func (*counter) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (*counter) Progress(int, time.Duration, int64, int64)         {}
func (*counter) Failure(int, record.Failure) error                 { return nil }
func (*counter) Incident(time.Duration, driver.Incident) error     { return nil }
func (*counter) Verdict(int, record.Verdict) error                 { return nil }
