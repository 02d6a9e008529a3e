package plugin

import (
	"context"
	"encoding/json"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// serveLibrary serves a call of Operate that opens or observes the clients of the store's own library.
func (s *server) serveLibrary(ctx context.Context, d driver.LibraryOpener, request *driverpb.OperateRequest) (*driverpb.OperateReply, error) {
	setup, err := s.setup(request.SetupJson)
	if err != nil {
		return nil, err
	}
	var arguments failover.LibraryRequest
	err = json.Unmarshal(request.ArgumentsJson, &arguments)
	if err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "arguments: %v", err)
	}
	reply := &driverpb.OperateReply{}
	if protocol.Condition(request.What) == protocol.LibraryOpened {
		err = s.prober.openLibrary(ctx, s.driver, d, setup, arguments)
	} else {
		reply.ResultJson, err = s.prober.observeLibrary(ctx, arguments)
	}
	if err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	return reply, nil
}

func (p *prober) openLibrary(ctx context.Context, store driver.Driver, d driver.LibraryOpener, setup driver.Setup, r failover.LibraryRequest) (err error) {
	p.closeLibrary() // a fault that was skipped may have left its clients open
	p.mu.Lock()
	defer p.mu.Unlock()
	p.library, err = failover.OpenLibraries(ctx, store, d, setup, r)
	return err
}

func (p *prober) observeLibrary(ctx context.Context, r failover.LibraryRequest) ([]byte, error) {
	defer p.closeLibrary()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.library == nil || p.probe == nil {
		return nil, errors.New("the library's clients or the probe are not open")
	}
	report, err := p.library.Observe(ctx, r, p.probe.Present)
	if err != nil {
		return nil, err
	}
	return json.Marshal(report)
}

func (p *prober) closeLibrary() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.library != nil {
		p.library.Close()
		p.library = nil
	}
}
