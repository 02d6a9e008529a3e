package node

import (
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
)

// usage is a node's resource usage since it started.
type usage struct {
	machine.Usage
	group   machine.Usage // usage of the node's cgroup, which persists across restarts
	pid     int
	started time.Time
	at      time.Duration // sample time, relative to run start

	sent, received *int64 // the host's counters, which persist across restarts
}

// Sample reports resource usage once per second until ctx is done. It covers a cluster
// (which may be nil) and the client processes on a host, including their descendants.
// `zero` is the run start.
//
// The final partial second is reported too. Each report states the length of the period
// that it covers. The period is shorter than a second if a process or the run started or
// ended during that second. It is longer if the machine was too busy to sample on time.
func Sample(ctx context.Context, zero time.Time, cluster *Cluster, on host.Host, client []int, report func(record.NodeSecond)) {
	// Read the wall clock only once, because it may be set during the run.
	offset, began := time.Since(zero), time.Now()
	SampleBy(ctx, func() time.Duration { return offset + time.Since(began) }, cluster, on, client, report)
}

// stoppedClockPoll is how often SampleBy checks a clock that has stopped just before a full second.
const stoppedClockPoll = 10 * time.Millisecond

// SampleBy is like Sample but uses the run's clock, which may stop, as it does in a paired
// run. Resources used while the clock is stopped count towards the second in which the
// clock stopped.
func SampleBy(ctx context.Context, elapsed func() time.Duration, cluster *Cluster, on host.Host, client []int, report func(record.NodeSecond)) {
	sampleReadings(ctx, elapsed, report, func() map[string]usage { return readUsage(ctx, withClient(cluster, on, client)) })
}

// sampleReadings reports the changes between the results of `read`, once per second.
func sampleReadings(ctx context.Context, elapsed func() time.Duration, report func(record.NodeSecond), read func() map[string]usage) {
	last := map[string]usage{}
	look := func(second int) {
		for name, now := range read() {
			before, seen := last[name]
			now.at = elapsed()
			if seen {
				now.at = max(now.at, before.at)
			}
			last[name] = now
			if second < 0 {
				continue
			}
			period, grown := now.at-before.at, now.after(before, seen)
			if before.pid != now.pid { // the process started during this second
				period = time.Since(now.started)
			}
			report(record.NodeSecond{
				Node: name, Second: second, Seconds: period.Seconds(), RSSBytes: now.RSSBytes,
				CPUSeconds: grown.CPUSeconds, ReadBytes: grown.ReadBytes, WrittenBytes: grown.WrittenBytes, HandedBytes: grown.HandedBytes,
				SentBytes: grown.sent, ReceivedBytes: grown.received,
			})
		}
	}
	look(-1) // takes the first reading, and reports nothing
	for second := 0; ; second++ {
		// A paired run's clock is set back if the reply to a turn was delayed.
		second = max(second, int(elapsed()/time.Second))
		reached := sleepUntil(ctx, elapsed, time.Duration(second+1)*time.Second)
		look(second)
		if !reached {
			return
		}
	}
}

// readUsage returns the usage of the nodes that are running.
func readUsage(ctx context.Context, nodes map[string]started) map[string]usage {
	used, read := ask(ctx, nodes), map[string]usage{}
	for name, s := range nodes {
		if u, lives := s.usage(used[s.host]); lives {
			read[name] = u
		}
	}
	return read
}

// after returns how much a node's counters have grown since an earlier reading, if one was seen.
func (u usage) after(before usage, seen bool) usage {
	if !seen {
		before.group = zeroUsage()
	}
	if before.pid != u.pid { // the process started in between
		before.Usage = before.group
	}
	return usage{
		CPUSeconds: max(u.CPUSeconds-before.CPUSeconds, 0), ReadBytes: max(u.ReadBytes-before.ReadBytes, 0),
		WrittenBytes: since(u.WrittenBytes, before.WrittenBytes), HandedBytes: since(u.HandedBytes, before.HandedBytes),
		sent: since(u.sent, before.sent), received: since(u.received, before.received),
	}
}

// sleepUntil waits until the clock `elapsed` reaches the time `at`. It returns false if
// ctx is done first.
func sleepUntil(ctx context.Context, elapsed func() time.Duration, at time.Duration) bool {
	timer := time.NewTimer(at - elapsed())
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
		case <-ctx.Done():
			return false
		}
		left := at - elapsed()
		if left <= 0 {
			return true
		}
		timer.Reset(max(left, stoppedClockPoll))
	}
}

// withClient returns the processes of a cluster, which may be nil, and of the client.
func withClient(cluster *Cluster, on host.Host, client []int) map[string]started {
	nodes := map[string]started{}
	if cluster != nil {
		nodes = cluster.processes()
	}
	if len(client) > 0 {
		nodes[record.ClientNode] = started{host: on, pid: client[0], processes: client}
	}
	return nodes
}

// CPUSeconds returns the CPU time that a cluster (which may be nil) and the client have
// used so far. The result `known` is false if the CPU time of any process cannot be read.
func CPUSeconds(ctx context.Context, cluster *Cluster, on host.Host, client []int) (seconds float64, known bool) {
	nodes := withClient(cluster, on, client)
	used := ask(ctx, nodes)
	for _, s := range nodes {
		u, lives := s.usage(used[s.host])
		if !lives {
			return 0, false
		}
		seconds += u.CPUSeconds
	}
	return seconds, len(nodes) > 0
}

// askWithin is the timeout for fetching resource usage from a host.
const askWithin = 2 * time.Second

// ask fetches the nodes' resource usage from all hosts concurrently, with one request per
// host. It omits hosts that do not respond.
func ask(ctx context.Context, nodes map[string]started) map[host.Host]host.Usage {
	type question struct {
		processes []int
		groups    []string
	}
	questions := map[host.Host]*question{}
	for _, s := range nodes {
		q := questions[s.host]
		if q == nil {
			q = &question{}
			questions[s.host] = q
		}
		q.processes = append(q.processes, s.processes...)
		if s.cgroup != "" {
			q.groups = append(q.groups, s.cgroup)
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), askWithin) // the final sample is taken after ctx is done
	defer cancel()
	var asked sync.WaitGroup
	var mu sync.Mutex
	answers := map[host.Host]host.Usage{}
	for on, q := range questions {
		asked.Go(func() {
			answer, err := on.Usage(ctx, q.processes, q.groups)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				answers[on] = answer
			}
		})
	}
	asked.Wait()
	return answers
}

// zeroUsage returns the usage of a process that has just started.
func zeroUsage() machine.Usage {
	return machine.Usage{WrittenBytes: new(int64), HandedBytes: new(int64)}
}

// usage sums the usage of a node's processes. The result `lives` is false if any of the
// processes has exited.
func (s started) usage(used host.Usage) (u usage, lives bool) {
	u = usage{Usage: zeroUsage(), group: zeroUsage(), pid: s.pid, started: s.at, sent: used.SentBytes, received: used.ReceivedBytes}
	for _, pid := range s.processes {
		of, lives := used.Processes[pid]
		if !lives {
			return u, false
		}
		u.Add(of)
	}
	if group, ok := used.Groups[s.cgroup]; ok {
		u.group = group
		u.Add(group)
	}
	return u, true
}

// since returns a counter's increase, or nil if the increase is unknown. The result is
// never negative, even if the counter has dropped. A counter drops when a process exits
// and no other process in the same tree reaps it.
func since(now, before *int64) *int64 {
	if now == nil || before == nil {
		return nil
	}
	return new(max(*now-*before, 0))
}
