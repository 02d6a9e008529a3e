// Package warmup executes the load that warms up a deployed cluster before a run. That load has its own
// keys and sessions, and its samples are discarded, so nothing of it can reach a result.
package warmup

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Loader is the part of a plugin that a warm-up uses.
type Loader interface {
	Run(ctx context.Context, request protocol.RunRequest, sink protocol.Sink) error
	Clean(ctx context.Context, setup driver.Setup, prefix string) error
}

// Run executes a load that ends with an automatic warm-up, and removes its keys. `of` is the request of the run
// that follows. Run returns the events to archive: one of [record.ClusterWarmUp], and one of
// [record.WarmUpNotSteady] unless the plugin reported that the cluster is warm.
func Run(ctx context.Context, plugin Loader, of protocol.RunRequest, l *load.Load, threads int, show func(status string)) ([]driver.Incident, error) {
	request := protocol.RunRequest{
		Setup:        of.Setup,
		Load:         l,
		Threads:      threads,
		Seed:         of.Seed,
		KeyPrefix:    of.Setup.Root() + "/warm-up",
		StartTimeout: of.StartTimeout,
		Verify:       load.VerifyNone,
	}
	// The load takes no turns, and its sessions are spread over all nodes.
	request.Setup.Paired = false
	request.Setup.ByRole = false
	request.Setup.Clients = ""
	s := &sink{
		phase:   len(l.Phases) - 1,
		show:    show,
		outcome: driver.Incident{Kind: record.WarmUpNotSteady, Detail: "because the plugin reported no outcome"},
	}
	show(status)
	err := plugin.Run(ctx, request, s)
	if err != nil {
		return nil, fmt.Errorf("warm up the cluster: %w", err)
	}
	err = plugin.Clean(ctx, request.Setup, request.KeyPrefix+"/")
	if err != nil {
		return nil, fmt.Errorf("remove the keys of the cluster's warm-up: %w", err)
	}
	detail := fmt.Sprintf("%s, %s failed, with %s; ended %s",
		format.Count(int(s.samples), "operation"), format.Integer(s.failed), format.Count(threads, "thread"), s.outcome.Detail)
	events := []driver.Incident{{Kind: record.ClusterWarmUp, Detail: detail}}
	if s.outcome.Kind == record.WarmUpNotSteady {
		events = append(events, driver.Incident{Kind: record.WarmUpNotSteady, Detail: "on the fresh cluster " + s.outcome.Detail})
	}
	return events, nil
}

const status = "warming up the cluster"

// sink keeps only the totals and the outcome of the automatic warm-up.
type sink struct {
	phase           int
	show            func(status string)
	samples, failed int64
	outcome         driver.Incident
}

func (s *sink) Started(time.Time, string) error       { return nil }
func (s *sink) PhaseStarted(int, time.Duration) error { return nil }
func (s *sink) Offered(int, record.Offered) error     { return nil }
func (s *sink) Chunk(sample.Header, []byte) error     { return nil }
func (s *sink) Verdict(int, record.Verdict) error     { return nil }
func (s *sink) Finished(protocol.Finished) error      { return nil }

func (s *sink) PhaseEnded(phase int, _ time.Duration, samples, _ int64) error {
	if phase == s.phase {
		s.samples = samples
	}
	return nil
}

func (s *sink) Failure(phase int, f record.Failure) error {
	if phase == s.phase {
		s.failed += f.Count
	}
	return nil
}

func (s *sink) Progress(phase int, _ time.Duration, ops, _ int64) {
	if phase == s.phase {
		s.show(status + ": " + format.Count(int(ops), "operation"))
	}
}

func (s *sink) Incident(_ time.Duration, i driver.Incident) error {
	switch i.Kind {
	case record.WarmUpSteady, record.WarmUpNoRise, record.WarmUpNotSteady:
		s.outcome = i
	}
	return nil
}
