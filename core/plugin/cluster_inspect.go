package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// connectWithin limits opening the store and a session for an inspection.
const connectWithin = 30 * time.Second

var errNotImplemented = errors.New("the driver cannot ask for it")

// Inspect examines a cluster without changing it.
func (s *server) Inspect(ctx context.Context, request *driverpb.InspectRequest) (*driverpb.InspectReply, error) {
	setup, err := s.setup(request.SetupJson)
	if err != nil {
		return nil, err
	}
	var servers driver.ServerState
	if inspector, ok := s.driver.(driver.ServerInspector); ok {
		asking, cancel := context.WithTimeout(ctx, driver.AskWithin)
		defer cancel()
		servers = inspector.InspectServers(asking, setup)
	}
	if inspector, ok := s.driver.(driver.DurabilityInspector); ok && !setup.External {
		return inspectDeployed(ctx, inspector, setup, servers)
	}
	store, err := s.connect(ctx, setup)
	if classed, ok := errors.AsType[*driver.Error](err); ok && classed.Err != nil {
		err = classed.Err // the error class applies only to operations
	}
	if err != nil {
		return nil, failure(codes.Aborted, fmt.Errorf("open the store: %w", err))
	}
	defer store.Close()
	found := protocol.Inspection{WriteCost: driver.WriteCostOf(store), Servers: servers}
	if found.Members, err = askStore(ctx, store, driver.MemberLister.Members); err != nil {
		found.Members, found.MembersError = nil, err.Error()
	}
	if ids, err := askStore(ctx, store, driver.ClusterIdentifier.ClusterIDs); err == nil { // otherwise only the endpoints identify it
		found.ClusterIDs = ids
	}
	if space, err := askStore(ctx, store, driver.SpaceReporter.Space); err != nil {
		found.SpaceError = err.Error()
	} else {
		found.Space = &space
	}
	if limit, err := askStore(ctx, store, driver.ConnectionLimiter.ConnectionLimit); err == nil {
		found.Connections = &limit
	} else if !errors.Is(err, errNotImplemented) {
		return nil, failure(codes.Aborted, fmt.Errorf("read the connection limit: %w", err))
	}
	found.Hazards, err = askStore(ctx, store, driver.HazardInspector.Hazards)
	if err != nil && !errors.Is(err, errNotImplemented) {
		return nil, failure(codes.Aborted, fmt.Errorf("check the servers' settings for hazards: %w", err))
	}
	degraded, checked := s.checkHealth(ctx, store, setup, len(found.Members))
	found.HealthChecked = checked
	if degraded != "" {
		found.Hazards = append(found.Hazards, driver.Hazard{Kind: driver.HazardDegradedCluster, Reason: degraded})
	}
	if request.OtherData {
		if other, err := askStore(ctx, store, driver.DataInspector.HoldsOtherData); err != nil {
			found.OtherDataError = err.Error()
		} else {
			found.OtherData = &other
		}
	}
	document, err := json.Marshal(found)
	return &driverpb.InspectReply{InspectionJson: document}, err
}

// checkHealth returns why a cluster must be treated as degraded, or "". `checked` reports whether the health could be
// determined. If a driver has no health check, a working endpoint for each member proves the cluster's health.
func (s *server) checkHealth(ctx context.Context, store driver.Store, setup driver.Setup, members int) (degraded string, checked bool) {
	const harm = ", and a load could take down a cluster that has lost a member"
	setup.Inspecting = true
	if failed := engine.FailedEndpoints(ctx, s.driver, setup); len(failed) > 0 {
		return "not every endpoint is ready: " + strings.Join(failed, ", ") + harm, true
	}
	lost, err := askStore(ctx, store, driver.HealthChecker.LostMembers)
	switch {
	case len(lost) > 0:
		return "the cluster is missing " + strings.Join(lost, ", ") + harm, true
	case err != nil && members > len(setup.Endpoints):
		return fmt.Sprintf("benchctl cannot tell whether all %d members are up (%v), and not every member has an endpoint", members, err), false
	}
	provenByEndpoints := errors.Is(err, errNotImplemented) && members > 0
	return "", err == nil || provenByEndpoints
}

func inspectDeployed(ctx context.Context, d driver.DurabilityInspector, setup driver.Setup, servers driver.ServerState) (*driverpb.InspectReply, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	found := protocol.Inspection{Servers: servers}
	writes, err := d.InspectDurability(ctx, setup)
	if err == nil { // an unknown durability changes nothing
		found.Writes = &writes
	}
	document, err := json.Marshal(found)
	return &driverpb.InspectReply{InspectionJson: document}, err
}

// connect opens a store, and checks that the user can work with it.
func (s *server) connect(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	ctx, cancel := context.WithTimeout(ctx, connectWithin)
	defer cancel()
	setup.Inspecting = true
	store, err := s.driver.Open(ctx, setup)
	if err != nil {
		return nil, err
	}
	if n, ok := store.(driver.Notifier); ok {
		n.Notify(func(driver.Incident) {}) // drivers may rely on this call
	}
	session, err := store.Session(ctx, 0)
	if err == nil {
		_ = session.Close() // the session was not used
		if checker, ok := store.(driver.AccessChecker); ok {
			err = checker.CheckAccess(ctx)
		}
	}
	if err != nil {
		_ = store.Close() // the first error is the cause
		return nil, err
	}
	return store, nil
}

// askStore calls the method of an optional store interface.
func askStore[Optional, Answer any](ctx context.Context, store driver.Store, method func(Optional, context.Context) (Answer, error)) (Answer, error) {
	optional, ok := store.(Optional)
	if !ok {
		var none Answer
		return none, errNotImplemented
	}
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	return method(optional, ctx)
}
