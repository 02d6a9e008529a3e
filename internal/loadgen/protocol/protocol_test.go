package protocol_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// fill sets every field of v to a distinct value. `within` lists the enclosing structs, so
// that a recursive type is nested only once.
func fill(v reflect.Value, n *int64, within ...reflect.Type) {
	*n++
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, n, append(within, v.Type())...)
		}
	case reflect.Pointer:
		if slices.Contains(within, v.Type().Elem()) {
			return
		}
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n, within...)
	case reflect.Slice:
		if i := slices.Index(within, v.Type().Elem()); i >= 0 && i < len(within)-1 {
			return
		}
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		for i := range 2 {
			fill(v.Index(i), n, within...)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(key, n)
		fill(value, n)
		v.SetMapIndex(key, value)
	case reflect.String:
		v.SetString("text-" + string(rune('a'+*n%26)))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(*n)
	case reflect.Uint8:
		v.SetUint(uint64(*n%5 + 1))
	case reflect.Uint64:
		v.SetUint(uint64(*n))
	case reflect.Float64:
		v.SetFloat(float64(*n))
	}
}

func filled[T any]() T {
	var v T
	n := int64(0)
	fill(reflect.ValueOf(&v).Elem(), &n)
	return v
}

// over marshals and unmarshals a message.
func over[M proto.Message](t *testing.T, m M, into M) M {
	t.Helper()
	data, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	if err := proto.Unmarshal(data, into); err != nil {
		t.Fatal(err)
	}
	return into
}

func TestRunRequestRoundTrip(t *testing.T) {
	want := filled[protocol.RunRequest]()
	want.Setup.Inspecting = false // only the plugin itself sets it
	m, err := want.Message()
	if err != nil {
		t.Fatal(err)
	}
	got, err := protocol.ReadRunRequest(over(t, m, new(driverpb.RunRequest)))
	if err != nil {
		t.Fatal(err)
	}
	want.ReplacePut = false // only the client reads it
	for i := range want.Load.Phases {
		want.Load.Phases[i].Faults, want.Load.Phases[i].Optional = nil, false // neither is sent to the plugin
		for j := range want.Load.Phases[i].Groups {
			want.Load.Phases[i].Groups[j].Faults, want.Load.Phases[i].Groups[j].Optional = nil, false
		}
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(load.Load{})); diff != "" {
		t.Error(diff)
	}
}

func TestCoordinationMessagesRoundTrip(t *testing.T) {
	readiness, beginning := filled[protocol.Readiness](), filled[protocol.Beginning]()
	ended, reading := filled[protocol.Over](), filled[protocol.Reading]()
	acknowledged := filled[protocol.Acknowledgements]()
	for _, c := range []struct{ want, got any }{
		{readiness, protocol.ReadReadiness(over(t, readiness.Message(), new(driverpb.ReadyRequest)))},
		{acknowledged, protocol.ReadAcknowledgements(over(t, acknowledged.Message(), new(driverpb.AcknowledgedRequest)))},
		{beginning, protocol.ReadBeginning(over(t, beginning.Message(), new(driverpb.BeginRequest)))},
		{ended, protocol.ReadOver(over(t, ended.Message(), new(driverpb.BeginReply)))},
		{reading, protocol.ReadReading(over(t, reading.Message(), new(driverpb.ClockReply)))},
	} {
		if diff := cmp.Diff(c.want, c.got); diff != "" {
			t.Error(diff)
		}
	}
}

func TestThreadsAreDividedEvenly(t *testing.T) {
	for threads := 1; threads < 40; threads++ {
		for generators := 1; generators <= threads; generators++ {
			next := 0
			for _, part := range protocol.Divide(threads, generators) {
				if part.First != next || part.Threads < threads/generators || part.Threads > threads/generators+1 {
					t.Fatalf("%d threads among %d: %+v", threads, generators, protocol.Divide(threads, generators))
				}
				next += part.Threads
			}
			if next != threads {
				t.Fatalf("%d of %d threads are divided among %d", next, threads, generators)
			}
		}
	}
}

// calls is a sink that writes down how it was called.
type calls []any

func (c *calls) add(values ...any) error { *c = append(*c, values); return nil }

func (c *calls) Started(zero time.Time, version string) error {
	return c.add("started", zero.UnixNano(), version)
}
func (c *calls) PhaseStarted(phase int, at time.Duration) error { return c.add("phase", phase, at) }
func (c *calls) Chunk(h sample.Header, data []byte) error       { return c.add("chunk", h, string(data)) }
func (c *calls) Offered(phase int, o record.Offered) error      { return c.add("offered", phase, o) }
func (c *calls) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	return c.add("ended", phase, at, samples, unstarted)
}
func (c *calls) Progress(phase int, at time.Duration, ops, failed int64) {
	_ = c.add("progress", phase, at, ops, failed)
}
func (c *calls) Incident(at time.Duration, i driver.Incident) error { return c.add("incident", at, i) }
func (c *calls) Verdict(phase int, v record.Verdict) error          { return c.add("verdict", phase, v) }
func (c *calls) Failure(phase int, f record.Failure) error          { return c.add("failure", phase, f) }
func (c *calls) Finished(f protocol.Finished) error                 { return c.add("finished", f) }
func (c *calls) Held(phase int, end bool)                           { _ = c.add("held", phase, end) }
func (c *calls) StorageUsed(use protocol.StorageUse)                { _ = c.add("storage", use) }
func (c *calls) LiveClients(phase int, r protocol.LiveClientsReport) error {
	return c.add("live", phase, r)
}

func (c *calls) Freshness(phase int, r protocol.FreshnessReport) error {
	return c.add("freshness", phase, r)
}

// Every kind of event is tested, and reaches the sink with all of its fields.
func TestEventsRoundTrip(t *testing.T) {
	zero, header, incident, finished := time.Unix(1, 2), filled[sample.Header](), filled[driver.Incident](), filled[protocol.Finished]()
	verdict, offered := filled[record.Verdict](), filled[record.Offered]()
	verdict.RunID, verdict.Phase = 0, "" // not sent, because the receiver knows them
	failure := filled[record.Failure]()
	failure.RunID, failure.Phase, failure.Warmup = 0, "", false
	failure.Op, failure.Status = sample.OpPut.String(), sample.Timeout.String()
	events := []*driverpb.RunEvent{
		protocol.Started(zero, "v"), protocol.PhaseStarted(1, 2), protocol.Chunk(header, []byte("data")),
		protocol.PhaseEnded(3, 4, 5, 6), protocol.Progress(7, 8, 9, 10), protocol.Incident(11, incident),
		protocol.Verdict(12, verdict), protocol.Failure(13, sample.OpPut, sample.Timeout, failure), protocol.End(finished),
		protocol.Offered(14, offered), protocol.Held(15, true), protocol.StorageUsed(filled[protocol.StorageUse]()),
		protocol.LiveClients(16, filled[protocol.LiveClientsReport]()), protocol.Freshness(17, filled[protocol.FreshnessReport]()),
	}
	want := calls{
		[]any{"started", zero.UnixNano(), "v"}, []any{"phase", 1, time.Duration(2)}, []any{"chunk", header, "data"},
		[]any{"ended", 3, time.Duration(4), int64(5), int64(6)}, []any{"progress", 7, time.Duration(8), int64(9), int64(10)},
		[]any{"incident", time.Duration(11), incident}, []any{"verdict", 12, verdict}, []any{"failure", 13, failure}, []any{"finished", finished},
		[]any{"offered", 14, offered}, []any{"held", 15, true}, []any{"storage", filled[protocol.StorageUse]()},
		[]any{"live", 16, filled[protocol.LiveClientsReport]()}, []any{"freshness", 17, filled[protocol.FreshnessReport]()},
	}
	var got calls
	kinds := map[string]bool{}
	for _, event := range events {
		arrived := over(t, event, new(driverpb.RunEvent))
		if err := protocol.Hand(arrived, &got); err != nil {
			t.Fatal(err)
		}
		m := arrived.ProtoReflect()
		kinds[string(m.WhichOneof(m.Descriptor().Oneofs().Get(0)).Name())] = true
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if of := new(driverpb.RunEvent).ProtoReflect().Descriptor().Fields().Len(); len(kinds) != of {
		t.Errorf("%d of %d kinds of events were tried", len(kinds), of)
	}
	if of := reflect.TypeFor[protocol.Sink]().NumMethod() + reflect.TypeFor[protocol.HoldSink]().NumMethod() + reflect.TypeFor[protocol.StorageSink]().NumMethod() +
		reflect.TypeFor[protocol.LiveClientsSink]().NumMethod() + reflect.TypeFor[protocol.FreshnessSink]().NumMethod(); of != len(events) {
		t.Errorf("a sink has %d methods, and %d events were tried", of, len(events))
	}
}

// Watchers are spread as evenly as threads, and each belongs to exactly one load
// generator.
func TestWatchersAreDivided(t *testing.T) {
	for _, c := range []struct {
		threads, generators, watchers int
		want                          []int // the first watcher of each load generator
	}{
		{5, 1, 3, []int{0}},
		{4, 2, 10, []int{0, 5}},
		{100, 4, 2, []int{0, 1, 1, 2}},
		{3, 3, 0, []int{0, 0, 0}},
	} {
		next := 0
		for i, part := range protocol.Divide(c.threads, c.generators) {
			r := protocol.RunRequest{Load: &load.Load{Phases: []load.Phase{{Watchers: c.watchers}}}, Threads: c.threads, Part: part}
			first, n := r.Watchers()
			if first != next || first != c.want[i] {
				t.Errorf("%+v: load generator %d begins with watcher %d", c, i, first)
			}
			next = first + n
		}
		if next != c.watchers {
			t.Errorf("%+v: there are %d", c, next)
		}
	}
}
