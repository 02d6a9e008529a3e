package plugin

import (
	"context"
	"encoding/json"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// awaiter returns the function that waits for a condition, or nil.
func (s *server) awaiter(c protocol.Condition) func(context.Context, driver.Setup, string) error {
	if c == protocol.ProbeOpened || c == protocol.ProbeWritten || c == protocol.ProbeClosed {
		return func(ctx context.Context, setup driver.Setup, leader string) error {
			return s.prober.await(ctx, s.driver, c, setup, leader)
		}
	}
	if d, ok := s.driver.(driver.WriteAwaiter); ok && c == protocol.AwaitWrite {
		return d.AwaitWrite
	}
	if d, ok := s.driver.(driver.CatchUpAwaiter); ok && c == protocol.AwaitCatchUp {
		return d.AwaitCatchUp
	}
	return nil
}

// await serves a call of Operate that waits for a condition.
func (s *server) await(ctx context.Context, request *driverpb.OperateRequest) (*driverpb.OperateReply, error) {
	condition := protocol.Condition(request.What)
	if d, ok := s.driver.(driver.LibraryOpener); ok && (condition == protocol.LibraryOpened || condition == protocol.LibraryObserved) {
		return s.serveLibrary(ctx, d, request)
	}
	if d, ok := s.driver.(driver.LeaderFinder); ok && condition == protocol.LeaderFound {
		return answerQuestion(ctx, s, request, d.Leader)
	}
	if condition == protocol.InterfacesFound {
		return answerQuestion(ctx, s, request, s.findInterfaces)
	}
	wait := s.awaiter(condition)
	if wait == nil {
		return nil, status.Errorf(codes.Unimplemented, "the plugin does not support %s", request.What)
	}
	setup, err := s.setup(request.SetupJson)
	if err != nil {
		return nil, err
	}
	if err := wait(ctx, setup, request.Endpoint); err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	return &driverpb.OperateReply{}, nil
}

// faultsOver tells the run in progress that the faults of a phase are over.
func (s *server) faultsOver(phase int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.recovered <- phase:
	default: // there is no run
	}
}

// listenForRecovery returns the channel on which a run learns that a phase's faults are over.
func (s *server) listenForRecovery(phases int) <-chan int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.recovered = make(chan int, phases)
	return s.recovered
}

// answerQuestion serves a call of Operate whose result describes a running cluster.
func answerQuestion[Result any](
	ctx context.Context, s *server, request *driverpb.OperateRequest, ask func(context.Context, driver.Setup) (Result, error),
) (*driverpb.OperateReply, error) {
	setup, err := s.setup(request.SetupJson)
	if err != nil {
		return nil, err
	}
	result, err := ask(ctx, setup)
	if errors.Is(err, errors.ErrUnsupported) {
		return nil, failure(codes.Unimplemented, err)
	}
	if err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	document, err := json.Marshal(result)
	return &driverpb.OperateReply{ResultJson: document}, err
}
