package client

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

func TestMain(m *testing.M) {
	stopTimeout, checking = 100*time.Millisecond, 20*time.Millisecond
	goleak.VerifyTestMain(m)
}

// hostile is a misbehaving plugin whose responses a test supplies. A nil handler hangs.
type hostile struct {
	driverpb.UnimplementedDriverServer
	answer func(what string) (any, error)
	run    func(driverpb.Driver_RunServer) error
	talk   func(driverpb.Driver_ConverseServer) error
	deaf   bool // it ignores Stop
}

func reply[Reply any](ctx context.Context, h *hostile, what string) (*Reply, error) {
	if h.answer == nil {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	answer, err := h.answer(what)
	typed, _ := answer.(*Reply)
	return typed, err
}

func (h *hostile) Describe(ctx context.Context, _ *driverpb.DescribeRequest) (*driverpb.DescribeReply, error) {
	return reply[driverpb.DescribeReply](ctx, h, "describe")
}

func (h *hostile) Prepare(ctx context.Context, _ *driverpb.PrepareRequest) (*driverpb.PrepareReply, error) {
	return reply[driverpb.PrepareReply](ctx, h, "prepare")
}

func (h *hostile) Provision(ctx context.Context, _ *driverpb.ProvisionRequest) (*driverpb.ProvisionReply, error) {
	return reply[driverpb.ProvisionReply](ctx, h, "provision")
}

func (h *hostile) ControlNode(ctx context.Context, _ *driverpb.ControlNodeRequest) (*driverpb.ControlNodeReply, error) {
	return reply[driverpb.ControlNodeReply](ctx, h, "control")
}

func (h *hostile) Stop(context.Context, *driverpb.StopRequest) (*driverpb.StopReply, error) {
	if h.deaf {
		return &driverpb.StopReply{}, nil
	}
	return nil, status.Error(codes.Unimplemented, "")
}

func (h *hostile) Run(_ *driverpb.RunRequest, stream driverpb.Driver_RunServer) error {
	return h.run(stream)
}

func (h *hostile) Converse(stream driverpb.Driver_ConverseServer) error { return h.talk(stream) }

// dial serves a hostile plugin over gRPC.
func dial(t *testing.T, h *hostile) *Client {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	driverpb.RegisterDriverServer(server, h)
	go func() { _ = server.Serve(listener) }()
	conn, err := grpc.NewClient(listener.Addr().String(), append(DialOptions(), grpc.WithTransportCredentials(insecure.NewCredentials()))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		conn.Close()
		server.Stop()
	})
	return New("bad", conn, nil)
}

// silent is a sink that shortens the client's grace period after a given event, so that a
// test for a timeout is fast.
type silent struct {
	taken
	client *Client
	after  string
}

func (s *silent) hurry() {
	if s.calls[len(s.calls)-1] == s.after {
		s.client.grace = 20 * time.Millisecond
	}
}

func (s *silent) Started(zero time.Time, version string) error {
	defer s.hurry()
	return s.taken.Started(zero, version)
}

func (s *silent) PhaseStarted(phase int, at time.Duration) error {
	defer s.hurry()
	return s.taken.PhaseStarted(phase, at)
}

func (s *silent) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	defer s.hurry()
	return s.taken.PhaseEnded(phase, at, samples, unstarted)
}

func (s *silent) Finished(f protocol.Finished) error {
	defer s.hurry()
	return s.taken.Finished(f)
}

// In each case the plugin sends the first events of a valid run, and then stays silent.
func TestSilentRunTimesOut(t *testing.T) {
	for _, c := range []struct {
		events int
		after  string
		want   string
	}{
		{0, "", "plugin bad hangs: it sent nothing for 40ms while opening the store and its sessions"},
		{1, "started", "plugin bad hangs: it sent nothing for 50ms before the first phase"},
		{2, "phase", "plugin bad hangs: it sent nothing for 30ms in phase write"},
		{8, "end", "plugin bad hangs: it sent nothing for 50ms after phase write"},
		{15, "finished", "plugin bad hangs: it sent nothing for 30ms after the run had finished"},
	} {
		t.Run(c.after, func(t *testing.T) {
			client := dial(t, &hostile{deaf: c.events == 0, run: func(stream driverpb.Driver_RunServer) error {
				for _, event := range sound()[:c.events] {
					if err := stream.Send(event); err != nil {
						return err
					}
				}
				<-stream.Context().Done()
				return nil
			}})
			r := asked()
			r.Setup.Timeout, r.StartTimeout = 10*time.Millisecond, 10*time.Millisecond
			sink := &silent{client: client, after: c.after}
			if c.events == 0 {
				client.grace = 20 * time.Millisecond
			}
			if err := client.Run(t.Context(), r, sink); !errors.Is(err, ErrPlugin) || err.Error() != c.want {
				t.Errorf("\ngot  %v\nwant %s", err, c.want)
			}
			if c.events > 0 && len(sink.calls) == 0 {
				t.Error("what came before did not reach the sink")
			}
		})
	}
}

// TestUnansweredCallTimesOut calls a plugin that hangs in every call.
func TestUnansweredCallTimesOut(t *testing.T) {
	client := dial(t, &hostile{})
	client.grace = 20 * time.Millisecond
	ctx := t.Context()
	for what, ask := range map[string]func() error{
		"describe itself":   func() error { _, err := client.Describe(ctx); return err },
		"prepare the setup": func() error { _, _, err := client.Prepare(ctx, driver.Setup{}); return err },
		"provision nodes":   func() error { _, err := client.Provision(ctx, driver.Setup{}, nil); return err },
		"start node n":      func() error { return client.StartNode(ctx, "n") },
		"stop node n":       func() error { return client.StopNode(ctx, "n") },
		"kill node n":       func() error { return client.KillNode(ctx, "n") },
	} {
		want := "plugin bad hangs: no reply within 20ms when it was asked to " + what
		if err := ask(); !errors.Is(err, ErrPlugin) || err.Error() != want {
			t.Errorf("\ngot  %v\nwant %s", err, want)
		}
	}
}

func TestDescribeChecksTheSDK(t *testing.T) {
	for name, c := range map[string]struct {
		fields   string
		rejected string // the program that the error names
	}{
		"the oldest release":   {fields: `"sdk_version": "0.14.0"`},
		"this release":         {fields: `"sdk_version": "` + driver.SDKVersion + `"`},
		"a later release":      {fields: `"sdk_version": "0.100.0"`},
		"the release before":   {`"sdk_version": "0.13.0"`, "plugin bad"},
		"a later one, as text": {`"sdk_version": "0.9.0"`, "plugin bad"},
		"no version":           {`"version": "1.0.0"`, "plugin bad"},
		"an invalid version":   {`"sdk_version": "new"`, "plugin bad"},
		"an old engine":        {`"sdk_version": "0.13.0", "engine": false`, "benchctl-engine"},
	} {
		t.Run(name, func(t *testing.T) {
			answer := func(string) (any, error) {
				return &driverpb.DescribeReply{DescriptionJson: []byte(`{"name": "bad", ` + c.fields + `}`)}, nil
			}
			_, err := dial(t, &hostile{answer: answer}).Describe(t.Context())
			if c.rejected == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			if !errors.Is(err, ErrPlugin) || !strings.Contains(err.Error(), c.rejected) || !strings.Contains(err.Error(), "0.14.0") {
				t.Errorf("got %v, want a plugin error that names %s and 0.14.0", err, c.rejected)
			}
		})
	}
}

func TestRejectsInvalidResponses(t *testing.T) {
	document := func(text string) func(string) (any, error) {
		return func(what string) (any, error) {
			return map[string]any{
				"describe":  &driverpb.DescribeReply{DescriptionJson: []byte(text)},
				"prepare":   &driverpb.PrepareReply{GuaranteesJson: []byte(text)},
				"provision": &driverpb.ProvisionReply{NodesJson: []byte(text)},
			}[what], nil
		}
	}
	failing := func(code codes.Code, text string) func(string) (any, error) {
		return func(string) (any, error) { return nil, status.Error(code, text) }
	}
	setup := driver.Setup{Nodes: 2}
	describe := func(c *Client) error { _, err := c.Describe(t.Context()); return err }
	prepare := func(c *Client) error { _, _, err := c.Prepare(t.Context(), setup); return err }
	provision := func(c *Client) error { _, err := c.Provision(t.Context(), setup, nil); return err }
	for name, c := range map[string]struct {
		answer func(string) (any, error)
		ask    func(*Client) error
		want   string
	}{
		"another name":          {document(`{"name": "good"}`), describe, `plugin bad reports the store name "good": its binary must be named benchctl-plugin-good`},
		"no JSON":               {document(`so`), describe, "plugin bad: its description cannot be read: invalid character 's' looking for beginning of value"},
		"an unknown operation":  {document(`{"ops": ["fly"]}`), describe, `plugin bad: its description cannot be read: unknown operation "fly"`},
		"a document of 5 MB":    {document(strings.Repeat(" ", 5<<20)), prepare, "plugin bad: its guarantees of 5242880 bytes is too large: the limit is 4194304"},
		"a message of 65 MB":    {failing(codes.ResourceExhausted, "received message larger than max"), prepare, "plugin bad sent a message of more than 64 MiB when it was asked to prepare the setup: report this to the plugin's author"},
		"a number for a text":   {document(`{"reads": 3}`), prepare, "plugin bad: its guarantees cannot be read: json: cannot unmarshal number into Go struct field .reads of type driver.Consistency"},
		"a node too few":        {document(`[{"name": "a"}]`), provision, "plugin bad provisioned 1 nodes instead of 2"},
		"two nodes of one name": {document(`[{"name": "a"}, {"name": "a"}]`), provision, `plugin bad provisions a node called "a": node names must be short and unique`},
		"a node without a name": {document(`[{}, {"name": "a"}]`), provision, `plugin bad provisions a node called "": node names must be short and unique`},
		"a stop of its own":     {failing(codes.Canceled, "enough"), describe, "plugin bad: describe itself: enough"},
		"a word without end":    {failing(codes.Internal, strings.Repeat("x", 1e5)), describe, "plugin bad: describe itself: " + strings.Repeat("x", maxSaid) + "…"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := c.ask(dial(t, &hostile{answer: c.answer})); !errors.Is(err, ErrPlugin) || err.Error() != c.want {
				t.Errorf("\ngot  %v\nwant %s", err, c.want)
			}
		})
	}
}

// TestInterruptEndsHungRun interrupts runs of plugins that ignore the interrupt.
func TestInterruptEndsHungRun(t *testing.T) {
	endless := dial(t, &hostile{deaf: true, run: func(stream driverpb.Driver_RunServer) error {
		err := errors.Join(stream.Send(sound()[0]), stream.Send(sound()[1]))
		for err == nil {
			err = stream.Send(&driverpb.RunEvent{})
			time.Sleep(time.Millisecond)
		}
		return err
	}})
	listener, err := net.Listen("tcp", "127.0.0.1:0") // accepts connections, but never responds
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	conn, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for name, client := range map[string]*Client{"a stream without end": endless, "a request that is not read": New("bad", conn, nil)} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			defer cancel()
			if err := client.Run(ctx, asked(), &taken{}); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("error %v", err)
			}
		})
	}
}

// TestSingleOperationsOfAHostilePlugin checks invalid responses from an open store.
func TestSingleOperationsOfAHostilePlugin(t *testing.T) {
	open := func(t *testing.T, answer func(*driverpb.Outcome)) *Session {
		t.Helper()
		client := dial(t, &hostile{talk: func(stream driverpb.Driver_ConverseServer) error {
			for {
				i, err := stream.Recv()
				if err != nil {
					return nil
				}
				o := &driverpb.Outcome{Id: i.Id, Last: true}
				if i.Verb != driverpb.Instruction_VERB_OPEN_STORE && i.Verb != driverpb.Instruction_VERB_OPEN_SESSION {
					answer(o)
				}
				if err := stream.Send(o); err != nil {
					return err
				}
			}
		}})
		store, err := client.Open(t.Context(), driver.Setup{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(store.HangUp)
		session, err := store.Session(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return session
	}
	none := open(t, func(*driverpb.Outcome) {})
	const want = "the plugin returned 0 keys, want only the key that it created"
	if _, err := none.CreateSequential(t.Context(), nil, nil); err == nil || err.Error() != want {
		t.Errorf("\ngot  %v\nwant %s", err, want)
	}
	if _, err := none.CreateEphemeralSequential(t.Context(), nil, nil); err == nil || err.Error() != want {
		t.Errorf("\ngot  %v\nwant %s", err, want)
	}
	unknown := open(t, func(o *driverpb.Outcome) { o.Status, o.Error = 256, "so" })
	if err := unknown.Create(t.Context(), nil, nil); err == nil || err.Error() != "the operation ended with the unknown status 256: so" {
		t.Error(err)
	}
	empty := open(t, func(o *driverpb.Outcome) { o.Last = false })
	if _, err := empty.Watch(t.Context(), nil); err != nil {
		t.Error(err)
	}
}
