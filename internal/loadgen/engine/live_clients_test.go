package engine_test

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

// leaseStore is the memory store with ephemeral keys. It ends sessions without telling their
// clients.
type leaseStore struct {
	driver.Driver
	driver.Store
	ends    func(number int) bool
	refusal error // of the ephemeral keys of sessions from number 10 on
	listErr error

	mu            sync.Mutex
	created, held int
}

func (s *leaseStore) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	s.Store, err = s.Driver.Open(ctx, setup)
	return s, err
}

func (s *leaseStore) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	return &leaseSession{Session: opened, store: s, number: number}, err
}

type leaseSession struct {
	driver.Session
	store  *leaseStore
	number int
	holds  bool
}

func (s *leaseSession) CreateEphemeral(ctx context.Context, key, value []byte) error {
	store := s.store
	if store.refusal != nil && s.number >= 10 {
		return store.refusal
	}
	store.mu.Lock()
	defer store.mu.Unlock()
	store.created, store.held, s.holds = store.created+1, store.held+1, true
	if store.ends != nil && store.ends(s.number) {
		return nil
	}
	return s.Create(ctx, key, value)
}

func (s *leaseSession) List(ctx context.Context, prefix []byte) ([]string, error) {
	if s.store.listErr != nil {
		return nil, s.store.listErr
	}
	return s.Session.List(ctx, prefix)
}

func (s *leaseSession) Close() error {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	if s.holds {
		s.store.held, s.holds = s.store.held-1, false
	}
	return s.Session.Close()
}

type leaseSink struct {
	sink
	reports []protocol.LiveClientsReport
	stop    context.CancelFunc // if set, called when the first phase starts
}

func (s *leaseSink) LiveClients(_ int, r protocol.LiveClientsReport) error {
	s.reports = append(s.reports, r)
	return nil
}

func (s *leaseSink) PhaseStarted(phase int, at time.Duration) error {
	if s.stop != nil {
		s.stop()
	}
	return s.sink.PhaseStarted(phase, at)
}

// run executes phases with live clients, and checks that all of their sessions get closed.
func (s *leaseStore) run(ctx context.Context, t *testing.T, sink *leaseSink, phases ...load.Phase) error {
	t.Helper()
	s.Driver = memory.Driver()
	for i := range phases {
		phases[i].Name, phases[i].Mix = strings.Repeat("p", i+1), evenly(sample.OpCreate)
	}
	err := drivertest.Serve(t, s).Run(ctx, protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: time.Hour}, Threads: 1, Seed: 1, KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
		Load: &load.Load{Name: "leases", Version: 1, Keys: load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential}, Phases: phases},
	}, sink)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.held != 0 {
		t.Errorf("%d sessions are still open", s.held)
	}
	return err
}

func TestLostLeasesAreReadFromTheStore(t *testing.T) {
	store, s := &leaseStore{ends: func(number int) bool { return number%10 == 3 }}, new(leaseSink)
	err := store.run(t.Context(), t, s, load.Phase{Warmup: true, Ops: 1, LiveClients: 1100}, load.Phase{Ops: 1, LiveClients: 1100}, load.Phase{Ops: 1}, load.Phase{Ops: 1, LiveClients: 20})
	if err != nil || len(s.reports) != 2 || store.created != 1120 {
		t.Fatalf("error %v, reports %+v, %d keys; want two reports, and the warm-up's clients carried over", err, s.reports, store.created)
	}
	for i, want := range []int64{1100, 20} {
		if opened, missing := s.reports[i].Total(); opened != want || missing != want/10 {
			t.Errorf("%d of %d are missing, want a tenth of %d", missing, opened, want)
		}
	}
}

func TestUnreadableLeasesAreNotCounted(t *testing.T) {
	s := new(leaseSink)
	err := (&leaseStore{listErr: errors.New("denied")}).run(t.Context(), t, s, load.Phase{Ops: 1, LiveClients: 5})
	if err != nil || len(s.reports) != 1 || s.reports[0].Missing != nil || !strings.Contains(s.reports[0].Error, "denied") {
		t.Errorf("error %v, reports %+v", err, s.reports)
	}
}

func TestFailedLiveClientsNameTheLimit(t *testing.T) {
	dial := func(call string, errno syscall.Errno) error {
		return &net.OpError{Op: "dial", Err: os.NewSyscallError(call, errno)}
	}
	for limit, refusal := range map[protocol.Resource]error{
		"":                           errors.New("too many sessions"),
		protocol.ResourceDescriptors: dial("socket", syscall.EMFILE),
		protocol.ResourcePorts:       dial("connect", syscall.EADDRNOTAVAIL),
	} {
		s := new(leaseSink)
		err := (&leaseStore{refusal: refusal}).run(t.Context(), t, s, load.Phase{Ops: 1, LiveClients: 50})
		if err == nil || len(s.reports) != 1 || s.reports[0].Limit != limit || s.reports[0].Refused != (limit == "") || !slices.Equal(s.reports[0].Opened, []int64{10}) {
			t.Errorf("%v: error %v, reports %+v", refusal, err, s.reports)
		}
	}
}

func TestStoppedRunClosesLiveClients(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	store, s := new(leaseStore), &leaseSink{stop: stop}
	err := store.run(ctx, t, s, load.Phase{For: time.Hour, Think: time.Millisecond, LiveClients: 30})
	if !errors.Is(err, context.Canceled) || store.created != 30 || len(s.reports) > 0 {
		t.Errorf("error %v, %d keys, reports %+v", err, store.created, s.reports)
	}
}
