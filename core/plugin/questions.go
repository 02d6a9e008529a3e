package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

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

func (s *server) findInterfaces(ctx context.Context, setup driver.Setup) (found protocol.Interfaces, err error) {
	store, err := s.connect(ctx, setup)
	if err != nil {
		return found, fmt.Errorf("open the store: %w", err)
	}
	defer store.Close()
	if versioner, ok := store.(driver.Versioner); ok {
		version, err := versioner.Version(ctx)
		if err != nil {
			return found, fmt.Errorf("ask for the store's version: %w", err)
		}
		found.Versioner = version != ""
	}
	opener, ok := s.driver.(driver.LibraryOpener)
	if !ok || setup.External {
		return found, nil
	}
	client, err := opener.OpenLibraryClient(ctx, setup)
	if err != nil {
		return found, fmt.Errorf("open a library client: %w", err)
	}
	_, found.LibraryMember = client.(driver.LibraryMember)
	return found, client.Close()
}
