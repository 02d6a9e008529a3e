package launcher

import (
	"context"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/execute/executor"
)

// A Model stands in for the plugin processes, the servers and the machine, so that a test can run a whole
// command in virtual time.
type Model interface {
	Launch(store string) executor.Plugin
	// Install replaces the functions with which an executor starts servers and observes the machine.
	Install(*executor.Executor)
}

// A HostModel also stands in for remote hosts.
type HostModel interface {
	Reach(name string) host.Host
}

type modelKey struct{}

// WithModel returns a context whose experiments run on a model.
func WithModel(ctx context.Context, m Model) context.Context {
	return context.WithValue(ctx, modelKey{}, m)
}

// ModelOf returns the model of a context. It is nil outside tests.
func ModelOf(ctx context.Context) Model {
	m, _ := ctx.Value(modelKey{}).(Model)
	return m
}
