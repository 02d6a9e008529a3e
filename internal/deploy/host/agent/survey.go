package agent

import (
	"context"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

// The calls of a host.Surveyor.
const (
	callInterfaces  = "interfaces"
	callSetAddress  = "set-address"
	callListen      = "listen"
	callReach       = "reach"
	callSearchPaths = "search-paths"
)

func (r *remote) Interfaces(ctx context.Context) (all []host.Interface, err error) {
	err = r.ask(ctx, callInterfaces, struct{}{}, &all)
	return all, err
}

func (r *remote) SetAddress(ctx context.Context, address string) error {
	err := r.ask(ctx, callSetAddress, address, nil)
	if err != nil {
		return err
	}
	r.address.Store(&address)
	return nil
}

func (r *remote) Listen(ctx context.Context, address string) (opened host.Listeners, err error) {
	err = r.ask(ctx, callListen, address, &opened)
	return opened, err
}

func (r *remote) Reach(ctx context.Context, to host.Listeners) error {
	return r.ask(ctx, callReach, to, nil)
}

func (r *remote) SearchPaths(ctx context.Context, fallback map[string]string) (paths map[string]string, err error) {
	err = r.ask(ctx, callSearchPaths, fallback, &paths)
	return paths, err
}
