package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// uplink is the controller's network. A connection survives a break that is shorter than agent.Silence.
type uplink struct {
	roundTrip time.Duration

	mu    sync.Mutex
	until time.Time // the end of the latest break
	drops int
}

func (u *uplink) cut(d time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.until = time.Now().Add(d)
	if d >= agent.Silence {
		u.drops++
	}
}

func (u *uplink) state() (until time.Time, drops int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.until, u.drops
}

func (u *uplink) reach(_ context.Context, name string) ([]host.Host, error) {
	until, drops := u.state()
	if time.Now().Before(until) {
		return nil, errors.New("no route")
	}
	return []host.Host{&distantHost{&disturbed{Host: host.NewLocal(host.About{Name: name})}, u, drops}}, nil
}

type distantHost struct {
	host.Host
	link  *uplink
	drops int // before this connection
}

func (h *distantHost) CheckPorts(ctx context.Context, _ ...int) error {
	until, drops := h.link.state()
	if drops > h.drops {
		return host.ErrLost
	}
	sleepUntil(ctx, until)
	sleepUntil(ctx, time.Now().Add(h.link.roundTrip))
	return ctx.Err()
}

func (*distantHost) TakePorts(context.Context, int) ([]int, error) { return nil, errors.ErrUnsupported }

func (w *world) withUplink() *uplink {
	u := &uplink{}
	w.Hosts = (&host.Pool{Reach: u.reach}).Hosts
	return u
}

func onTwoHosts(s *experiment.Spec) { s.Setups[0].NodeHosts = []string{"n1", "n2"} }

// midLoad is a sink that calls a function in the first phase.
type midLoad struct {
	protocol.Sink
	do func()
}

func (m midLoad) PhaseStarted(phase int, at time.Duration) error {
	err := m.Sink.PhaseStarted(phase, at)
	if phase == 0 {
		m.do()
	}
	return err
}

func TestBreaksInALoad(t *testing.T) {
	violation := record.Verdict{Result: record.Violated}
	for name, c := range map[string]struct {
		before, after func(*fakeCluster, protocol.Sink)
		cut           time.Duration
		always        bool // in every attempt, not only the first
		want          string
		lostNodes     int
		violated      int
		err           error
	}{
		"none":                  {want: "complete"},
		"a harmless delay":      {cut: time.Second, want: "complete"},
		"a stall":               {cut: 5 * time.Second, want: "interrupted, complete"},
		"a lost connection":     {cut: time.Minute, want: "interrupted, complete"},
		"the hosts stay away":   {cut: time.Hour, want: "interrupted", err: host.ErrLost},
		"every attempt stalls":  {cut: 5 * time.Second, always: true, want: "interrupted, interrupted, interrupted, interrupted", err: host.ErrLost},
		"a crash alone":         {before: loseANode, want: "complete", lostNodes: 1},
		"a crash, then a break": {before: loseANode, cut: time.Minute, want: "failed", lostNodes: 1},
		"nodes go with a host":  {cut: time.Minute, after: loseANode, want: "interrupted, complete"},
		"data loss, then a break": {
			before: func(_ *fakeCluster, s protocol.Sink) { s.Verdict(0, violation) },
			cut:    time.Minute, want: "failed", violated: 1,
		},
		"data goes with a host": {
			after: func(_ *fakeCluster, s protocol.Sink) { s.Verdict(0, violation) },
			cut:   time.Minute, want: "interrupted, complete",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				link := w.withUplink()
				w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
					if len(w.runs) > 1 && !c.always {
						return steady(ctx, r, sink)
					}
					return steady(ctx, r, midLoad{sink, func() {
						if c.before != nil {
							c.before(w.clusters[0], sink)
						}
						time.Sleep(10 * time.Second)
						link.cut(c.cut)
						if c.after != nil {
							c.after(w.clusters[0], sink)
						}
					}})
				}
				outcome, err := w.Execute(t.Context(), plantest.Plan(t, onTwoHosts))
				expect(t, "states", w.ended(), c.want)
				if !errors.Is(err, c.err) || outcome.Complete != strings.Count(c.want, "complete") || outcome.Failed != strings.Count(c.want, "failed") || outcome.Violated != c.violated {
					t.Errorf("%+v, %v", outcome, err)
				}
				first := w.runs[0]
				void := slices.ContainsFunc(first.warnings, func(w string) bool { return strings.Contains(w, "is void") })
				if first.Run.LostNodes != c.lostNodes || len(first.verdicts) != c.violated || void != (first.state == record.Interrupted) {
					t.Errorf("the first run has %d lost nodes, the verdicts %v and the warnings %q", first.Run.LostNodes, first.verdicts, first.warnings)
				}
			})
		})
	}
}

func loseANode(c *fakeCluster, _ protocol.Sink) { c.lose("node-1") }

func TestBreaksOutsideALoad(t *testing.T) {
	for name, c := range map[string]struct {
		call     string
		cut      time.Duration
		err      error
		want     string
		clusters int
	}{
		"a slow upload":             {"deploy cluster 1", 10 * time.Second, nil, "complete, complete", 1},
		"a stall causes a timeout":  {"deploy cluster 1", 10 * time.Second, context.DeadlineExceeded, "interrupted, complete, complete", 2},
		"a timeout without a stall": {"deploy cluster 1", 0, context.DeadlineExceeded, "failed, complete", 2},
		"before the run begins":     {"describe a", time.Minute, nil, "complete, complete", 1},
		"between two runs":          {"archive end", time.Minute, nil, "complete, complete", 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				link := w.withUplink()
				w.on[c.call] = func() error {
					delete(w.on, c.call)
					link.cut(c.cut)
					time.Sleep(11 * time.Second)
					return c.err
				}
				_, err := w.Execute(t.Context(), plantest.Plan(t, func(s *experiment.Spec) {
					onTwoHosts(s)
					reusing(2)(s)
				}))
				expect(t, "states", w.ended(), c.want)
				if err != nil || len(w.clusters) != c.clusters {
					t.Errorf("%d clusters, %v", len(w.clusters), err)
				}
			})
		})
	}
}

func TestALostHostVoidsAWholeRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPairedWorld(t)
		link := w.withUplink()
		w.on["turn b slice 50ms"] = func() error {
			if len(w.runs) > 3 {
				return nil
			}
			link.cut(time.Minute)
			return errors.New("the plugin exited")
		}
		outcome, err := w.Execute(t.Context(), plantest.Paired(t, func(s *experiment.Spec) {
			onTwoHosts(s)
			s.Stores = []string{"a", "b", "c"}
		}))
		expect(t, "states", w.ended(), "interrupted, interrupted, interrupted, complete, complete, complete")
		if err != nil || outcome != (Outcome{Experiment: 5, Complete: 3}) {
			t.Errorf("%+v, %v", outcome, err)
		}
	})
}

func TestStallsInAPhaseWithFaults(t *testing.T) {
	for name, c := range map[string]struct {
		roundTrip, cut time.Duration
		began          time.Duration // the phase, after the start of the stall
		want           error
	}{
		"distance is no stall":     {roundTrip: 700 * time.Millisecond},
		"before the phase":         {cut: time.Second, began: 2 * time.Second},
		"it hid the phase's start": {cut: time.Second, began: time.Second / 2, want: host.ErrLost},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				link := &uplink{roundTrip: c.roundTrip}
				hosts, _ := link.reach(t.Context(), "n1")
				contact := watchContact(t.Context(), hosts)
				defer contact.close()
				time.Sleep(time.Second)
				began := time.Now().Add(c.began)
				link.cut(c.cut)
				time.Sleep(3 * time.Second)
				contact.phaseStarted(began, true)
				err := contact.settle()
				if !errors.Is(err, c.want) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			})
		})
	}
}

func TestAShortStallVoidsAFailoverOnlyDuringItsOutage(t *testing.T) {
	for _, during := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			link := &uplink{}
			hosts, _ := link.reach(t.Context(), "n1")
			contact := watchContact(t.Context(), hosts)
			defer contact.close()
			time.Sleep(time.Second)
			done := contact.timeOutage(time.Now())
			if during {
				link.cut(time.Second)
			}
			done()
			link.cut(time.Second)
			err := contact.settle()
			if errors.Is(err, host.ErrLost) != during {
				t.Errorf("during the outage: %v; got %v", during, err)
			}
		})
	}
}
