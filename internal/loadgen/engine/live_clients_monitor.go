package engine

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	monitorEvery      = 20 * time.Millisecond
	monitorProbeEvery = 25                     // wake-ups between two probes for a free file descriptor
	minDelay          = 50 * time.Millisecond  // shorter scheduling delays are ignored
	minStall          = 250 * time.Millisecond // shorter delays cannot add up to a missed renewal
)

// generatorMonitor watches the load generator while it holds live clients. Client libraries do
// not report when they renew a lease, so the monitor measures how long a goroutine like theirs
// waits for a timer and then for a CPU.
type generatorMonitor struct {
	exhausted atomic.Bool // the process had no free file descriptor at some time
	delays    []delay     // in order; read them only after stop
	stop      func()      // may be called twice
}

// delay is a period in which the monitor was due but did not run.
type delay struct {
	from time.Time
	long time.Duration
}

func startMonitor() *generatorMonitor {
	done, ended := make(chan struct{}), make(chan struct{})
	m := &generatorMonitor{stop: sync.OnceFunc(func() { close(done); <-ended })}
	due := time.Now().Add(monitorEvery)
	go func() {
		defer close(ended)
		for wakeUps, stopped := 1, false; !stopped; wakeUps++ {
			select {
			case <-done:
				stopped = true
			case <-time.After(time.Until(due)):
			}
			runtime.Gosched() // a timer puts its goroutine at the head of the run queue
			now := time.Now()
			if long := now.Sub(due); long >= minDelay {
				m.delays = append(m.delays, delay{due, long})
			}
			due = now.Add(monitorEvery)
			if wakeUps%monitorProbeEvery == 0 {
				m.probe()
			}
		}
	}()
	return m
}

// probe notes if the process has no free file descriptor. Client libraries often hide that cause.
func (m *generatorMonitor) probe() {
	f, err := os.Open(os.DevNull)
	if err == nil {
		_ = f.Close() // nothing was written
	} else if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		m.exhausted.Store(true)
	}
}

// delayed returns the total time of all delays.
func (m *generatorMonitor) delayed() (total time.Duration) {
	for _, d := range m.delays {
		total += d.long
	}
	return total
}

// stalledWithin returns the longest total time of the stalls that overlap one window.
func (m *generatorMonitor) stalledWithin(window time.Duration) (worst time.Duration) {
	for i, first := range m.delays {
		var total time.Duration
		for _, d := range m.delays[i:] {
			if d.from.Sub(first.from.Add(first.long)) > window {
				break
			}
			if d.long >= minStall {
				total += d.long
			}
		}
		worst = max(worst, total)
	}
	return worst
}

// latencyWarnings warns if the load generator's own delays explain the tail latency of a phase:
// for over 1 % of the phase, a request would have waited more than half of `tail` for a CPU.
func (m *generatorMonitor) latencyWarnings(phase string, from, until time.Time, tail time.Duration) []record.Warning {
	var late, longest time.Duration
	for _, d := range m.delays {
		if d.from.Add(d.long).After(from) && d.from.Before(until) {
			long := min(d.long, d.from.Add(d.long).Sub(from))
			late += max(long-max(minDelay, tail/2), 0)
			longest = max(longest, long)
		}
	}
	if late <= until.Sub(from)/100 {
		return nil
	}
	return []record.Warning{warning.GeneratorLimit.New(warning.Phase(phase), warning.String("resource", string(protocol.ResourceCPU)),
		warning.Detail(fmt.Sprintf("it waited up to %s to run, which explains the tail latency", format.Duration(longest))))}
}

// blame stops the monitor, and returns the limit of the load generator that explains why a
// session failed to open within the timeout. It returns nil if there is none.
func (m *generatorMonitor) blame(err error, timeout time.Duration) *limitError {
	m.stop()
	if limit, ok := errors.AsType[*limitError](err); ok {
		return limit
	}
	// gRPC and drivers in other processes keep only the text of a system call's error.
	failed := func(call string, errno syscall.Errno) bool {
		return strings.Contains(err.Error(), call+": "+errno.Error())
	}
	// Only recent stalls can have caused the failure. A session is opened, used and closed,
	// which takes up to three timeouts.
	m.delays = slices.DeleteFunc(m.delays, func(d delay) bool { return time.Since(d.from.Add(d.long)) > 3*timeout })
	switch stalled := m.stalledWithin(timeout); {
	case m.exhausted.Load() || failed("socket", syscall.EMFILE):
		return &limitError{protocol.ResourceDescriptors, descriptorAdvice()}
	case failed("connect", syscall.EADDRNOTAVAIL):
		return &limitError{protocol.ResourcePorts, portAdvice}
	case stalled >= timeout/2:
		return &limitError{protocol.ResourceCPU, fmt.Sprintf("it stalled for %s, and then: %v", format.Duration(stalled), err)}
	}
	return nil
}
