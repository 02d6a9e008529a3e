package conformance_test

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// wired is the fake driver, except that each session keeps a connection on which an echo server
// must confirm each set.
type wired struct {
	driver.Driver
	flaw string
}

func (w wired) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := w.Driver.Guarantees(ctx, setup)
	switch w.flaw {
	case "declares no connections":
	case "declares its shared connection":
		g.SharedConnections = 1
	default:
		g.Connections = 1
	}
	return g, err
}

func (w wired) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := w.Driver.Open(ctx, setup)
	return wiredStore{store, setup, w.flaw, new(wire)}, err
}

type wire struct{ conn net.Conn }

func (w *wire) close() {
	if w.conn != nil {
		w.conn.Close()
		w.conn = nil
	}
}

type wiredStore struct {
	driver.Store
	setup  driver.Setup
	flaw   string
	shared *wire
}

func (s wiredStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	own := new(wire)
	if strings.HasSuffix(s.flaw, "shared connection") {
		own = s.shared
	}
	return wiredSession{session.(*wholeSession), s, own}, err
}

type wiredSession struct {
	*wholeSession
	of   wiredStore
	wire *wire
}

func (s wiredSession) Set(ctx context.Context, key, value []byte) (err error) {
	if s.wire.conn == nil {
		if s.wire.conn, err = net.Dial("tcp", s.of.setup.Endpoints[0]); err != nil {
			return driver.ErrUnavailable
		}
	}
	conn := s.wire.conn
	if s.of.flaw != "ignores the timeout" {
		_ = conn.SetDeadline(time.Now().Add(s.of.setup.Timeout))
	}
	if s.of.flaw != "ignores its context" {
		defer context.AfterFunc(ctx, func() { conn.Close() })()
	}
	if _, err = conn.Write(value); err == nil {
		_, err = io.ReadFull(conn, make([]byte, len(value)))
	}
	if err == nil {
		return s.wholeSession.Set(ctx, key, value)
	}
	s.wire.close()
	if s.of.flaw == "does not classify a timeout" {
		return err
	}
	return driver.ErrTimeout
}

func (s wiredSession) Close() error {
	s.wire.close()
	return s.wholeSession.Close()
}

// wiredCase is the expected result of a case for one flaw.
type wiredCase struct {
	verdict conformance.Verdict
	names   string // in the detail
}

func checkWired(t *testing.T, name string, flaws map[string]wiredCase) {
	setup := driver.Setup{Endpoints: []string{echoServer(t)}, Timeout: time.Minute}
	var group sync.WaitGroup
	for flaw, want := range flaws {
		group.Go(func() { // these mostly wait, so run them concurrently
			r := drivertest.Results(t, wired{wholeDriver(""), flaw}, setup, name)[0]
			if r.Verdict != want.verdict || !strings.Contains(r.Detail, want.names) || strings.Contains(r.Detail, "observed") {
				t.Errorf("%q: %s: %s; want %s: %s", flaw, r.Verdict, r.Detail, want.verdict, want.names)
			}
		})
	}
	group.Wait()
}

func TestCancellationBlocksTheServer(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	checkWired(t, "cancellation", map[string]wiredCase{
		"":                            {conformance.Passed, "on a blocked server"},
		"ignores its context":         {conformance.Failed, "context"},
		"ignores the timeout":         {conformance.Failed, "Setup.Timeout"},
		"does not classify a timeout": {conformance.Failed, "driver.ErrTimeout"},
	})
}

func TestDeclaredConnectionsAreObserved(t *testing.T) {
	t.Parallel()
	checkWired(t, "guarantees", map[string]wiredCase{
		"":                               {verdict: conformance.Passed},
		"declares its shared connection": {verdict: conformance.Passed},
		"declares no connections":        {conformance.Failed, "Guarantees.Connections"},
		"hides its shared connection":    {conformance.Failed, "Guarantees.SharedConnections"},
	})
}
