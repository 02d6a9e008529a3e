package conformance_test

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// networked is the fake driver, except that an echo server must confirm each set.
type networked struct {
	driver.Driver
	flaw string
}

func (n networked) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := n.Driver.Guarantees(ctx, setup)
	if n.flaw != "predates the policy" {
		g.FailureDetection = "election timeout 1s"
	}
	return g, err
}

func (n networked) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := n.Driver.Open(ctx, setup)
	return networkedStore{store, setup, n.flaw}, err
}

type networkedStore struct {
	driver.Store
	setup driver.Setup
	flaw  string
}

func (s networkedStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	if s.flaw == "has one primary" {
		number = 0
	}
	return &networkedSession{wholeSession: session.(*wholeSession), networkedStore: s, node: number}, err
}

type networkedSession struct {
	*wholeSession
	networkedStore networkedStore
	node           int
}

func (s *networkedSession) Set(ctx context.Context, key, value []byte) error {
	setup, flaw := s.networkedStore.setup, s.networkedStore.flaw
	err := echo(ctx, setup.Endpoints[s.node%len(setup.Endpoints)], value, setup.Timeout)
	switch {
	case err == nil:
		return s.wholeSession.Set(ctx, key, value)
	case !errors.Is(err, os.ErrDeadlineExceeded):
		if s.node++; flaw == "sleeps after each round" && s.node%len(setup.Endpoints) == 0 {
			time.Sleep(time.Second)
		}
		return driver.ErrUnavailable
	case flaw == "ends its session":
		_ = s.Close()
		fresh, _ := s.store.Session(ctx, 0)
		s.wholeSession = fresh.(*wholeSession)
	case flaw == "stays on a silent node":
		return driver.ErrTimeout
	}
	s.node++
	return driver.ErrTimeout
}

func echo(ctx context.Context, address string, value []byte, timeout time.Duration) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(timeout))
	if _, err = conn.Write(value); err == nil {
		_, err = io.ReadFull(conn, make([]byte, len(value)))
	}
	return err
}

func echoServer(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = io.Copy(conn, conn)
			}()
		}
	}()
	return listener.Addr().String()
}

func TestFailoverCase(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	setup := driver.Setup{Nodes: 3, Endpoints: []string{echoServer(t), echoServer(t), echoServer(t)}}
	var group sync.WaitGroup
	for flaw, want := range map[string]struct {
		verdict conformance.Verdict
		detail  string
	}{
		"":                        {conformance.Passed, "fails over from an unresponsive"},
		"predates the policy":     {conformance.Lacking, ""},
		"has one primary":         {conformance.Lacking, "more than one endpoint"},
		"stays on a silent node":  {conformance.Failed, "must move to the next endpoint"},
		"sleeps after each round": {conformance.Failed, "connection attempts"},
		"ends its session":        {conformance.Failed, "ephemeral is missing"},
	} {
		group.Go(func() { // these mostly wait, so run them concurrently
			r := drivertest.Results(t, networked{wholeDriver(""), flaw}, setup, "failover")[0]
			if r.Verdict != want.verdict || !strings.Contains(r.Detail, want.detail) {
				t.Errorf("%q: %s: %s; want %s: %s", flaw, r.Verdict, r.Detail, want.verdict, want.detail)
			}
		})
	}
	group.Wait()
}

// rooted rejects creates outside the key prefix.
type rooted struct{ driver.Driver }

func (r rooted) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := r.Driver.Open(ctx, setup)
	return rootedStore{store}, err
}

type rootedStore struct{ driver.Store }

func (s rootedStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	return rootedSession{session.(*wholeSession)}, err
}

type rootedSession struct{ *wholeSession }

func (s rootedSession) Create(ctx context.Context, key, value []byte) error {
	if !strings.HasPrefix(string(key), "/team/bench/") {
		return errors.New("permission denied")
	}
	return s.wholeSession.Create(ctx, key, value)
}

func TestSuiteStaysUnderKeyPrefix(t *testing.T) {
	t.Parallel()
	drivertest.Run(t, rooted{wholeDriver("")}, driver.Setup{KeyPrefix: "/team/bench"}, "create", "list", "clean", "counting")
}
