package engine

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// answerWithin bounds the check of one endpoint.
const answerWithin = 5 * time.Second

// askEach warns about the endpoints that fail their check. Open succeeds as long as some
// endpoints respond, so without this check a dead endpoint would silently count as a node.
func (e *engine) askEach(ctx context.Context) {
	if failed := FailedEndpoints(ctx, e.Driver, e.Setup); len(failed) > 0 {
		e.warn(warning.EndpointsNotReady.New(
			warning.Int("not_ready", len(failed)), warning.Int("endpoints", len(e.Setup.Endpoints)), warning.Detail(strings.Join(failed, ", "))))
	}
}

// FailedEndpoints checks every endpoint of an external cluster, and returns those that fail, each with
// its cause. It skips a single endpoint, which Open has checked.
func FailedEndpoints(ctx context.Context, d driver.Driver, setup driver.Setup) (failed []string) {
	if !setup.External || len(setup.Endpoints) < 2 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	answers := make([]error, len(setup.Endpoints))
	var asked sync.WaitGroup
	for i, endpoint := range setup.Endpoints {
		asked.Go(func() { answers[i] = checkEndpoint(ctx, d, setup, endpoint) })
	}
	asked.Wait()
	for i, err := range answers {
		if err != nil {
			failed = append(failed, fmt.Sprintf("%s (%s)", setup.Endpoints[i], strings.Join(strings.Fields(err.Error()), " ")))
		}
	}
	return failed
}

// checkEndpoint uses the driver's own check if it has one, and otherwise opens the store
// at that endpoint alone.
func checkEndpoint(ctx context.Context, d driver.Driver, setup driver.Setup, endpoint string) error {
	if checker, ok := d.(driver.EndpointChecker); ok {
		return checker.CheckEndpoint(ctx, setup, endpoint)
	}
	// Open would wait for a server that is down. A refusal proves that only if the store uses TCP.
	err := dial(ctx, endpoint)
	acceptsTCP := func(other string) bool { return dial(ctx, other) == nil }
	if errors.Is(err, syscall.ECONNREFUSED) && slices.ContainsFunc(setup.Endpoints, acceptsTCP) {
		return err
	}
	setup.Endpoints = []string{endpoint}
	store, err := d.Open(ctx, setup)
	if err == nil {
		_ = store.Close() // the store was not used
	}
	return err
}

func dial(ctx context.Context, endpoint string) error {
	if _, address, ok := strings.Cut(endpoint, "://"); ok {
		endpoint = address
	}
	dialer := net.Dialer{Timeout: answerWithin / 10}
	conn, err := dialer.DialContext(ctx, "tcp", strings.TrimRight(endpoint, "/"))
	if err != nil {
		return err
	}
	return conn.Close()
}
