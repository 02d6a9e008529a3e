package engine

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// answerWithin bounds the check of one endpoint.
const answerWithin = 5 * time.Second

// askEach checks every endpoint of an external cluster and warns about the endpoints that
// fail. Open succeeds as long as some endpoints respond, so without this check a dead
// endpoint would silently count as a node.
func (e *engine) askEach(ctx context.Context) {
	endpoints := e.Setup.Endpoints
	if !e.Setup.External || len(endpoints) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	answers := make([]error, len(endpoints))
	var asked sync.WaitGroup
	for i, endpoint := range endpoints {
		asked.Go(func() { answers[i] = e.checkEndpoint(ctx, endpoint) })
	}
	asked.Wait()
	var silent []string
	for i, err := range answers {
		if err != nil {
			silent = append(silent, fmt.Sprintf("%s (%s)", endpoints[i], strings.Join(strings.Fields(err.Error()), " ")))
		}
	}
	if len(silent) > 0 {
		e.warn(warning.EndpointsNotReady.New(
			warning.Int("not_ready", len(silent)), warning.Int("endpoints", len(endpoints)), warning.Detail(strings.Join(silent, ", "))))
	}
}

// checkEndpoint uses the driver's own check if it has one, and otherwise opens the store
// at that endpoint alone.
func (e *engine) checkEndpoint(ctx context.Context, endpoint string) error {
	if checker, ok := e.Driver.(driver.EndpointChecker); ok {
		return checker.CheckEndpoint(ctx, e.Setup, endpoint)
	}
	alone := e.Setup
	alone.Endpoints = []string{endpoint}
	store, err := e.Driver.Open(ctx, alone)
	if err == nil {
		_ = store.Close() // the store was not used
	}
	return err
}
