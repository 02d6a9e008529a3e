package plugin

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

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
