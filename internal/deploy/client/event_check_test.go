package client

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// taken is a sink that records its calls.
type taken struct {
	protocol.Sink // nil, so that an unexpected call panics
	calls         []string
	full          error
}

func (t *taken) note(call string) error { t.calls = append(t.calls, call); return t.full }

func (t *taken) Started(time.Time, string) error                   { return t.note("started") }
func (t *taken) PhaseStarted(int, time.Duration) error             { return t.note("phase") }
func (t *taken) Offered(int, record.Offered) error                 { return t.note("offered") }
func (t *taken) Chunk(sample.Header, []byte) error                 { return t.note("chunk") }
func (t *taken) PhaseEnded(int, time.Duration, int64, int64) error { return t.note("end") }
func (t *taken) Progress(int, time.Duration, int64, int64)         { _ = t.note("progress") }
func (t *taken) Incident(time.Duration, driver.Incident) error     { return t.note("incident") }
func (t *taken) Verdict(int, record.Verdict) error                 { return t.note("verdict") }
func (t *taken) Failure(int, record.Failure) error                 { return t.note("failure") }
func (t *taken) Finished(protocol.Finished) error                  { return t.note("finished") }

// lasted is the time that has passed since the run in these tests was requested.
const lasted = time.Minute

// asked returns a run with two threads and a watcher. Each thread does two writes (create
// or compare-and-set), and then open-loop gets for a second.
func asked() protocol.RunRequest {
	return protocol.RunRequest{
		Setup: driver.Setup{Timeout: time.Second}, Threads: 2, StartTimeout: time.Second,
		Load: &load.Load{Phases: []load.Phase{
			{Name: "write", Ops: 2, Watchers: 1, Mix: []load.Share{{Op: sample.OpCreate, Weight: 0.5}, {Op: sample.OpCompareAndSet, Weight: 0.5}}},
			{Name: "read", For: time.Second, Rate: 10, Per: load.PerTotal, Mix: []load.Share{{Op: sample.OpGet, Weight: 1}}},
		}},
	}
}

// at returns a sample that starts at the given millisecond of the run and takes 1 ms.
func at(ms int64, op sample.Op, status sample.Status) sample.Sample {
	begins := ms * int64(time.Millisecond)
	return sample.Sample{Intended: begins, Start: begins, Latency: int64(time.Millisecond), Op: op, Status: status}
}

func chunk(phase, thread int, first int64, samples ...sample.Sample) *driverpb.RunEvent {
	return protocol.Chunk(sample.Header{Phase: phase, Thread: thread, First: first, Count: len(samples)}, sample.NewEncoder().Append(nil, samples))
}

// sound returns the events of a valid run.
func sound() []*driverpb.RunEvent {
	return []*driverpb.RunEvent{
		0:  protocol.Started(time.Now(), "1.2"),
		1:  protocol.PhaseStarted(0, 0),
		2:  chunk(0, 0, 0, at(0, sample.OpCreate, sample.OK), at(1, sample.OpGet, sample.OK), at(2, sample.OpCompareAndSet, sample.Conflict)),
		3:  chunk(0, 2, 0, at(5, sample.OpWatch, sample.OK), at(5, sample.OpWatch, sample.OK)),
		4:  protocol.Progress(0, 9*time.Millisecond, 3, 1),
		5:  protocol.Incident(9*time.Millisecond, driver.Incident{Kind: driver.SessionLost}),
		6:  protocol.Failure(0, sample.OpCompareAndSet, sample.Conflict, record.Failure{Count: 1, First: 3 * time.Millisecond, Error: "x"}),
		7:  protocol.PhaseEnded(0, 10*time.Millisecond, 5, 0),
		8:  protocol.Verdict(0, record.Verdict{Property: "read-back", Result: record.Held, Checked: 1}),
		9:  protocol.Offered(1, record.Offered{Rate: 10}),
		10: protocol.PhaseStarted(1, 20*time.Millisecond),
		11: chunk(1, 1, 0, at(30, sample.OpGet, sample.OK)),
		12: protocol.PhaseEnded(1, 40*time.Millisecond, 1, 4),
		13: protocol.Progress(1, 40*time.Millisecond, 1, 0), // arrives after the end of its phase
		14: protocol.End(protocol.Finished{Samples: 6, Client: record.Client{CPUSeconds: 1}}),
	}
}

// inspect passes events to an inspector, and returns the first error.
func inspect(t *testing.T, sink protocol.Sink, stopped bool, events []*driverpb.RunEvent) (refused int, err error) {
	t.Helper()
	i := (&Client{grace: Grace}).newInspector(asked(), sink, func() bool { return stopped })
	i.now = func() time.Duration { return lasted }
	for n, event := range events {
		if err := i.take(event); err != nil {
			return n, err
		}
	}
	return len(events), nil
}

func TestValidRunReachesSinkIntact(t *testing.T) {
	sink := &taken{}
	if _, err := inspect(t, sink, false, sound()); err != nil {
		t.Fatal(err)
	}
	want := "started phase chunk chunk progress incident failure end verdict offered phase chunk end finished"
	if got := strings.Join(sink.calls, " "); got != want {
		t.Errorf("\ngot  %s\nwant %s", got, want)
	}
	full := &taken{full: errors.New("disk full")}
	if _, err := inspect(t, full, false, sound()); !errors.Is(err, full.full) {
		t.Errorf("a sink that takes nothing: %v", err)
	}
}

func TestStoppedRunMayEndAtAnyEvent(t *testing.T) {
	early := slices.Concat(sound()[:4], []*driverpb.RunEvent{
		protocol.PhaseEnded(0, 3*time.Millisecond, 5, 0), // precedes a sample of a hung thread, whose failures are not reported
		protocol.End(protocol.Finished{Samples: 5, Stopped: true}),
	})
	if _, err := inspect(t, &taken{}, true, early); err != nil {
		t.Error(err)
	}
	if _, err := inspect(t, &taken{}, false, early); err == nil {
		t.Error("nobody has stopped it")
	}
}

// Each case replaces one event of a valid run, or inserts an extra event before it.
func TestReportsProtocolViolations(t *testing.T) {
	const year = 365 * 24 * time.Hour
	ok := at(0, sample.OpCreate, sample.OK)
	with := func(change func(*sample.Sample)) *driverpb.RunEvent {
		s := ok
		change(&s)
		return chunk(0, 0, 0, s)
	}
	end := func(change func(*driverpb.Finished)) *driverpb.RunEvent {
		e := protocol.End(protocol.Finished{Samples: 6})
		change(e.GetFinished())
		return e
	}
	failure := func(op, status int32, count int64) *driverpb.RunEvent {
		return &driverpb.RunEvent{Event: &driverpb.RunEvent_Failure{Failure: &driverpb.Failure{Op: op, Status: status, Count: count}}}
	}
	damaged := chunk(0, 0, 0, ok)
	damaged.GetChunk().Data[5] ^= 1
	uncounted := chunk(0, 0, 0, ok)
	uncounted.GetChunk().Count = 2
	many := make([]sample.Sample, 5)
	for i := range many {
		many[i] = at(int64(i), sample.OpCreate, sample.OK)
	}
	flood := make([]sample.Sample, sample.MaxCount)
	for i := range flood {
		flood[i] = sample.Sample{Intended: int64(20 * time.Millisecond), Start: int64(20 * time.Millisecond), Op: sample.OpGet}
	}
	const before, instead = false, true
	for name, c := range map[string]struct {
		at      int
		instead bool
		event   *driverpb.RunEvent
		want    string
	}{
		// order
		"a phase before the run":       {0, before, protocol.PhaseStarted(0, 0), "PhaseStarted arrived before Started"},
		"samples before the run":       {0, before, chunk(0, 0, 0, ok), "Chunk arrived before Started"},
		"an end before the run":        {0, before, end(func(*driverpb.Finished) {}), "Finished arrived before Started"},
		"two beginnings":               {1, before, protocol.Started(time.Now(), ""), "Started arrived twice"},
		"a phase that there is not":    {1, instead, protocol.PhaseStarted(99, 0), "PhaseStarted of phase 99 arrived after 0 of 2 phases"},
		"a phase of a negative number": {1, instead, protocol.PhaseStarted(-1, 0), "PhaseStarted of phase -1 arrived after 0 of 2 phases"},
		"a skipped phase":              {1, instead, protocol.PhaseStarted(1, 0), "PhaseStarted of phase 1 arrived after 0 of 2 phases"},
		"a phase within a phase":       {2, before, protocol.PhaseStarted(1, 0), "PhaseStarted of phase 1 arrived before the end of phase 0"},
		"a phase twice":                {10, instead, protocol.PhaseStarted(0, 0), "PhaseStarted of phase 0 arrived after 1 of 2 phases"},
		"samples of no phase":          {1, instead, chunk(99, 0, 0, ok), "Chunk of phase 99 arrived, but that phase is not running"},
		"samples of another phase":     {2, instead, chunk(1, 0, 0, ok), "Chunk of phase 1 arrived while phase 0 was running"},
		"samples after their phase":    {8, before, chunk(0, 0, 3, ok), "Chunk of phase 0 arrived, but that phase is not running"},
		"the end of no phase":          {1, instead, protocol.PhaseEnded(99, 0, 0, 0), "PhaseEnded of phase 99 arrived after 0 of 2 phases"},
		"an end without a beginning":   {1, instead, protocol.PhaseEnded(0, 0, 0, 0), "PhaseEnded of phase write arrived before PhaseStarted"},
		"progress of no phase":         {4, instead, protocol.Progress(99, 0, 0, 0), "Progress of phase 99 arrived while phase 0 was running"},
		"a failure of no phase":        {6, instead, protocol.Failure(99, 1, 1, record.Failure{Count: 1}), "Failure of phase 99 arrived while phase 0 was running"},
		"a verdict of no phase":        {8, instead, protocol.Verdict(99, record.Verdict{}), "a Verdict of phase 99 arrived, but that is not the phase that just ended"},
		"a verdict before its phase":   {2, before, protocol.Verdict(0, record.Verdict{}), "a Verdict of phase 0 arrived, but that is not the phase that just ended"},
		"a rate of no phase":           {9, instead, protocol.Offered(99, record.Offered{Rate: 1}), "Offered of phase 99 arrived after 1 of 2 phases"},
		"a rate of a closed loop":      {1, before, protocol.Offered(0, record.Offered{Rate: 1}), "Offered of phase write arrived twice, or for a phase without a rate"},
		"an end within a phase":        {7, instead, end(func(*driverpb.Finished) {}), "Finished arrived before the end of phase write"},
		"an end before a phase":        {9, instead, end(func(*driverpb.Finished) {}), "Finished arrived before phase read"},
		"something after the end":      {15, before, protocol.Progress(1, 0, 0, 0), "Progress arrived after Finished"},
		"two ends":                     {15, before, end(func(*driverpb.Finished) {}), "Finished arrived after Finished"},
		"an event without a kind":      {0, before, &driverpb.RunEvent{}, "an unknown event arrived before Started"},

		// samples
		"an unknown thread":           {2, instead, chunk(0, 3, 0, ok), "a Chunk of phase write is from thread 3, but the load generator has 3 threads starting at thread 0"},
		"a negative thread":           {2, instead, chunk(0, -1, 0, ok), "a Chunk of phase write is from thread -1, but the load generator has 3 threads starting at thread 0"},
		"skipped samples":             {2, instead, chunk(0, 0, 7, ok), "a Chunk of phase write, thread 0 begins with sample 7, want sample 0"},
		"samples that come twice":     {3, before, chunk(0, 0, 0, ok), "a Chunk of phase write, thread 0 begins with sample 0, want sample 3"},
		"corrupt samples":             {2, instead, damaged, "a Chunk of phase write, thread 0 cannot be read: corrupt chunk: checksum is"},
		"more samples than are there": {2, instead, uncounted, "a Chunk of phase write, thread 0 has 1 samples but declares 2"},
		"a time in 200 years":         {2, instead, with(func(s *sample.Sample) { s.Start += int64(200 * year); s.Intended = s.Start }), "sample 0 of phase write, thread 0 is in the future by benchctl's clock"},
		"a latency of 200 years":      {2, instead, with(func(s *sample.Sample) { s.Latency = int64(200 * year) }), "sample 0 of phase write, thread 0 is in the future by benchctl's clock"},
		"the greatest numbers":        {2, instead, with(func(s *sample.Sample) { s.Start, s.Latency = math.MaxInt64, math.MaxInt64 }), "sample 0 of phase write, thread 0 is in the future by benchctl's clock"},
		"the least numbers":           {2, instead, with(func(s *sample.Sample) { s.Start, s.Intended = math.MinInt64, math.MinInt64 }), "sample 0 of phase write, thread 0 has an intended start before the phase began"},
		"a negative latency":          {2, instead, with(func(s *sample.Sample) { s.Latency = -1 }), "sample 0 of phase write, thread 0 ends before it starts"},
		"a start before its arrival":  {2, instead, with(func(s *sample.Sample) { s.Intended = int64(time.Second) }), "sample 0 of phase write, thread 0 starts before its intended start"},
		"a start before the phase":    {11, instead, chunk(1, 0, 0, at(17, sample.OpGet, sample.OK)), "sample 0 of phase read, thread 0 has an intended start before the phase began"},
		"overlapping operations":      {2, instead, chunk(0, 0, 0, ok, ok), "sample 1 of phase write, thread 0 overlaps the previous sample"},
		"an unknown operation":        {2, instead, with(func(s *sample.Sample) { s.Op = 200 }), "sample 0 of phase write, thread 0 has the operation op-200, which the phase does not have"},
		"an operation not asked for":  {2, instead, with(func(s *sample.Sample) { s.Op = sample.OpSet }), "sample 0 of phase write, thread 0 has the operation set, which the phase does not have"},
		"a thread that watches":       {2, instead, with(func(s *sample.Sample) { s.Op = sample.OpWatch }), "sample 0 of phase write, thread 0 has the operation watch, which the phase does not have"},
		"a watcher that writes":       {3, instead, chunk(0, 2, 0, ok), "sample 0 of phase write, thread 2 has the operation create, which the phase does not have"},
		"an unknown status":           {2, instead, with(func(s *sample.Sample) { s.Status = 99 }), "sample 0 of phase write, thread 0 ended as status-99, which is not a known status"},
		"more operations than asked":  {2, instead, chunk(0, 0, 0, many...), "5 samples of phase write arrived from thread 0, but that thread can have executed at most 4"},

		// numbers
		"a phase in 200 years":            {1, instead, protocol.PhaseStarted(0, 200*year), "PhaseStarted of phase write is at t=1752000h0m0s, ahead of benchctl's clock"},
		"a phase before the one before":   {10, instead, protocol.PhaseStarted(1, time.Millisecond), "PhaseStarted of phase read is at t=1ms, before the preceding event at t=10ms"},
		"an end before the last sample":   {7, instead, protocol.PhaseEnded(0, 0, 5, 0), "PhaseEnded of phase write is at t=0s, before the preceding event at t=1ms"},
		"a phase's total":                 {7, instead, protocol.PhaseEnded(0, 10*time.Millisecond, 1e9, 0), "PhaseEnded of phase write counts 1000000000 samples, but 5 arrived"},
		"fewer arrivals than none":        {12, instead, protocol.PhaseEnded(1, 40*time.Millisecond, 1, -1), "PhaseEnded of phase read counts -1 arrivals that were not started, but at most 1020 were scheduled"},
		"more arrivals than there can be": {12, instead, protocol.PhaseEnded(1, 40*time.Millisecond, 1, math.MaxInt64), "PhaseEnded of phase read counts 9223372036854775807 arrivals that were not started, but at most 1020 were scheduled"},
		"arrivals in a closed loop":       {7, instead, protocol.PhaseEnded(0, 10*time.Millisecond, 5, 1), "PhaseEnded of phase write counts 1 arrivals that were not started, but at most 0 were scheduled"},
		"failures that are kept quiet":    {6, instead, protocol.Progress(0, 0, 0, 0), "PhaseEnded of phase write arrived without a Failure for all 1 compare-and-set operations that ended as conflict"},
		"failures that were not":          {6, instead, failure(int32(sample.OpCreate), int32(sample.Exists), 3), "Failure of phase write reports 3 create operations with status exists, but the samples contain 0"},
		"failures of no operation":        {6, instead, failure(256+int32(sample.OpCompareAndSet), int32(sample.Conflict), 1), "Failure of phase write has an invalid or duplicate entry: count 1, operation 265, status 5"},
		"the same failures twice":         {7, before, failure(int32(sample.OpCompareAndSet), int32(sample.Conflict), 1), "Failure of phase write has an invalid or duplicate entry: count 1, operation 9, status 5"},
		"a rate that is NaN":              {9, instead, protocol.Offered(1, record.Offered{Rate: math.NaN()}), "Offered of phase read has the invalid rate NaN per second"},
		"a bound that there is not":       {9, instead, protocol.Offered(1, record.Offered{Rate: 1, Bound: "bent"}), `Offered of phase read has the invalid bound "bent"`},
		"negative progress":               {4, instead, protocol.Progress(0, 0, -1, 0), "Progress of phase 0 counts -1 operations and 0 errors"},
		"an event of benchctl's own":      {5, instead, protocol.Incident(0, driver.Incident{Kind: "node-exited"}), `an Incident has the invalid kind "node-exited"`},
		"a verdict that there is not":     {8, instead, protocol.Verdict(0, record.Verdict{Property: "read-back", Result: "fine"}), `a Verdict of phase write is invalid: property "read-back", result "fine", 0 checks`},
		"the run's total":                 {14, instead, end(func(f *driverpb.Finished) { f.Samples = 7 }), "Finished counts 7 samples, but 6 arrived"},
		"a stop that nobody asked for":    {14, instead, end(func(f *driverpb.Finished) { f.Stopped = true }), "Finished reports that the run was stopped, but no stop was requested"},
		"infinite CPU time":               {14, instead, end(func(f *driverpb.Finished) { f.CpuSeconds = math.Inf(1) }), "Finished reports an invalid CPU time of +Inf s"},
		"waits that took longer":          {14, instead, end(func(f *driverpb.Finished) { f.StalledNs = int64(time.Hour) }), "Finished reports invalid buffer statistics: 0 stalls, 1h0m0s stalled, 0 bytes spilled"},

		// sizes
		"20,000 warnings":           {14, instead, end(func(f *driverpb.Finished) { f.Warnings = make([]string, 20_000) }), "Finished has 20000 warnings, but the limit is 5000"},
		"details without a warning": {14, instead, end(func(f *driverpb.Finished) { f.WarningDetails = []*driverpb.Warning{{}} }), "Finished has 1 warning details for 0 warnings"},
		"a warning without a code":  {14, instead, end(detailed(&driverpb.Warning{})), `Finished has a warning with the invalid code ""`},
		"an unknown severity":       {14, instead, end(detailed(&driverpb.Warning{Code: "new", Severity: "bad"})), `warning new has the invalid severity "bad"`},
		"an infinite value": {14, instead, end(detailed(&driverpb.Warning{Code: "new", Severity: "note", Scope: "run", Numbers: map[string]float64{"x": math.Inf(1)}})),
			`warning new has the invalid value +Inf for "x"`},
		"a warning of 1 MB":   {14, instead, end(func(f *driverpb.Finished) { f.Warnings = []string{strings.Repeat("x", 1e6)} }), "Finished has a warning of 1000000 bytes, more than 65536"},
		"a version of 1 MB":   {0, instead, protocol.Started(time.Now(), strings.Repeat("x", 1e6)), "Started has a store_version of 1000000 bytes, more than 65536"},
		"an incident of 1 MB": {5, instead, protocol.Incident(0, driver.Incident{Kind: driver.SessionLost, Detail: strings.Repeat("x", 1e6)}), "Incident has a text of 1000000 bytes, more than 65536"},
		"a history of 10 MB":  {8, instead, protocol.Verdict(0, record.Verdict{Property: "x", Result: record.Held, History: strings.Repeat("x", 1e7)}), "Verdict has a history of 10000000 bytes, more than 4194304"},
	} {
		t.Run(name, func(t *testing.T) {
			events := slices.Insert(sound(), c.at, c.event)
			if c.instead {
				events = slices.Delete(events, c.at+1, c.at+2)
			}
			_, err := inspect(t, &taken{}, false, events)
			var broken *violationError
			if !errors.As(err, &broken) || !strings.HasPrefix(err.Error(), c.want) || c.want != err.Error() && name != "corrupt samples" {
				t.Errorf("\ngot  %v\nwant %s", err, c.want)
			}
		})
	}
	t.Run("samples without end", func(t *testing.T) {
		events := slices.Concat(sound()[:11], []*driverpb.RunEvent{chunk(1, 0, 0, flood...), chunk(1, 0, sample.MaxCount, flood...)})
		refused, err := inspect(t, &taken{}, false, events)
		if want := "131072 samples of phase read arrived from thread 0, but that thread can have executed at most 65536"; refused != 12 || err.Error() != want {
			t.Errorf("event %d: %v", refused, err)
		}
	})
	t.Run("events without end", func(t *testing.T) {
		events := slices.Concat(sound()[:4], slices.Repeat([]*driverpb.RunEvent{protocol.Progress(0, 0, 0, 0)}, 200_000))
		if _, err := inspect(t, &taken{}, false, events); err == nil || err.Error() != "more than 1000 non-sample events arrived per second" {
			t.Error(err)
		}
	})
}

// detailed adds one structured warning to a Finished event.
func detailed(w *driverpb.Warning) func(*driverpb.Finished) {
	return func(f *driverpb.Finished) { f.Warnings, f.WarningDetails = []string{"text"}, []*driverpb.Warning{w} }
}
