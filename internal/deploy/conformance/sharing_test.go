package conformance_test

import (
	"context"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
)

// sharer is a wired driver that is a driver.ConnectionSharer, and gets one part of that wrong.
type sharer struct {
	wired
	suspect string
}

func (sharer) SharesConnections() {}

func (s sharer) Info() driver.Info {
	info := s.wired.Info()
	if s.suspect != "Info.Options" {
		info.Options = append(info.Options, driver.Option{Name: driver.OptionConnections, Type: driver.Int, Help: "shared connections"})
	}
	return info
}

func (s sharer) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := s.wired.Guarantees(ctx, setup)
	if n := setup.Int(driver.OptionConnections); n > 0 && s.suspect != "Guarantees.SharedConnections" {
		g.Connections = 0
		g.SharedConnections = n
	}
	return g, err
}

func (s sharer) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	if setup.Int(driver.OptionConnections) > 0 && s.suspect != "Store.Session" {
		s.flaw = "has a shared connection"
	}
	return s.wired.Open(ctx, setup)
}

func TestSharingIsChecked(t *testing.T) {
	t.Parallel()
	setup := driver.Setup{Endpoints: []string{echoServer(t)}, Timeout: time.Minute}
	for _, suspect := range []string{"", "Info.Options", "Guarantees.SharedConnections", "Store.Session"} {
		r := drivertest.Results(t, sharer{wired{wholeDriver(""), ""}, suspect}, setup, "guarantees")[0]
		if r.Suspect != suspect || (r.Verdict == conformance.Passed) != (suspect == "") {
			t.Errorf("flaw in %q: %s, suspects %q: %s", suspect, r.Verdict, r.Suspect, r.Detail)
		}
	}
}
