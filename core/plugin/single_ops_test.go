package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
)

// converse opens a store and a session of a driver.
func converse(ctx context.Context, t *testing.T, d driver.Driver) driverpb.Driver_ConverseClient {
	t.Helper()
	stream, err := dial(t, d).Converse(ctx)
	if err != nil {
		t.Fatal(err)
	}
	setup, err := json.Marshal(driver.Setup{Nodes: 1, Reads: driver.Linearizable, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range []*driverpb.Instruction{
		{Id: 1, Verb: driverpb.Instruction_VERB_OPEN_STORE, SetupJson: setup, TimeoutNs: int64(time.Minute)},
		{Id: 2, Verb: driverpb.Instruction_VERB_OPEN_SESSION, TimeoutNs: int64(time.Minute)},
	} {
		if err := stream.Send(i); err != nil {
			t.Fatal(err)
		}
		if o, err := stream.Recv(); err != nil || o.Status != 0 {
			t.Fatal(o, err)
		}
	}
	return stream
}

// TestBlockedInstructionsAreCancelled cancels an instruction in flight, and any number of
// instructions queued behind it.
func TestBlockedInstructionsAreCancelled(t *testing.T) {
	const first, waiting = 3, 300
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stream := converse(ctx, t, &scripted{create: func(ctx context.Context, _ int, _ []byte) error {
		<-ctx.Done()
		return ctx.Err()
	}})
	want := map[int64]string{}
	id := int64(first)
	send := func(i *driverpb.Instruction, outcome string) {
		i.Id, want[id] = id, outcome
		id++
		if err := stream.Send(i); err != nil {
			t.Fatal(err)
		}
	}
	for range waiting {
		send(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_EXECUTE, Op: int32(sample.OpCreate)}, context.Canceled.Error())
	}
	for i := range int64(waiting) {
		send(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_CANCEL, Target: first + waiting - 1 - i}, "")
	}
	send(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_EXECUTE, Op: int32(sample.OpSet)}, "")
	outcomes := map[int64]string{}
	for range want {
		o, err := stream.Recv()
		if err != nil {
			t.Fatalf("%v: after %d outcomes", err, len(outcomes))
		}
		outcomes[o.Id] = o.Error
	}
	if diff := cmp.Diff(want, outcomes); diff != "" {
		t.Error(diff)
	}
	err := stream.CloseSend()
	for err == nil {
		_, err = stream.Recv()
	}
}

// telling is a driver that records the order of calls to its store.
type telling struct {
	scripted
	calls chan string
}

func (t *telling) Open(context.Context, driver.Setup) (driver.Store, error) {
	return &tellingStore{&t.scripted, t.calls}, nil
}

type tellingStore struct {
	*scripted
	calls chan<- string
}

func (s *tellingStore) Notify(tell func(driver.Incident)) {
	tell(driver.Incident{Kind: driver.SessionLost}) // the callback must be usable
	s.calls <- "Notify"
}

func (s *tellingStore) Session(ctx context.Context, number int) (driver.Session, error) {
	s.calls <- "Session"
	return s.scripted.Session(ctx, number)
}

func TestNotifyIsCalledBeforeASessionIsOpened(t *testing.T) {
	d := &telling{calls: make(chan string, 10)}
	stream := converse(t.Context(), t, d)
	if err := stream.CloseSend(); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); !errors.Is(err, io.EOF) {
		t.Fatalf("the stream ended with %v", err)
	}
	close(d.calls)
	var calls []string
	for call := range d.calls {
		calls = append(calls, call)
	}
	if diff := cmp.Diff([]string{"Notify", "Session"}, calls); diff != "" {
		t.Error(diff)
	}
}

// TestUnsupportedOperationFails tries every optional operation on the scripted sessions,
// which support none.
func TestUnsupportedOperationFails(t *testing.T) {
	s := &scriptedSession{}
	tries := []*driverpb.Instruction{
		{Verb: driverpb.Instruction_VERB_EXECUTE, Op: int32(sample.OpPut)},
		{Verb: driverpb.Instruction_VERB_EXECUTE, Op: int32(sample.OpCreateEphemeral)},
		{Verb: driverpb.Instruction_VERB_EXECUTE, Op: int32(sample.OpCreateSequential)},
	}
	for verb := range driverpb.Instruction_Verb_name {
		switch v := driverpb.Instruction_Verb(verb); v {
		case driverpb.Instruction_VERB_UNSPECIFIED, driverpb.Instruction_VERB_OPEN_STORE, driverpb.Instruction_VERB_OPEN_SESSION,
			driverpb.Instruction_VERB_CLOSE_STORE, driverpb.Instruction_VERB_CLOSE_SESSION, driverpb.Instruction_VERB_CANCEL,
			driverpb.Instruction_VERB_EXECUTE, driverpb.Instruction_VERB_WATCH, driverpb.Instruction_VERB_CLEAN: // handled elsewhere, or supported by every session
		case driverpb.Instruction_VERB_SHARE:
			if err := new(conversation).share(s, &driverpb.Instruction{Verb: v}); err != errIncapable { //nolint:errorlint // our own, not wrapped
				t.Errorf("%v: %v", v, err)
			}
		default:
			tries = append(tries, &driverpb.Instruction{Verb: v})
		}
	}
	for _, i := range tries {
		if err := do(t.Context(), s, i, &driverpb.Outcome{}); err != errIncapable { //nolint:errorlint // our own, not wrapped
			t.Errorf("%v %v: %v", i.Verb, sample.Op(i.Op), err)
		}
	}
	uneven := &driverpb.Instruction{Verb: driverpb.Instruction_VERB_SET_ALL, Keys: [][]byte{{1}}}
	if err := do(t.Context(), s, uneven, &driverpb.Outcome{}); err != errUneven { //nolint:errorlint // our own, not wrapped
		t.Errorf("a transaction with a key and no value: %v", err)
	}
}
