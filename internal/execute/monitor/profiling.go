package monitor

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/profiles"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// profileGrace is how long a node may take to deliver a profile after the end of a phase.
const profileGrace = 30 * time.Second

// Profiling captures the profiles of a run's measured phases in the background, so that it
// never delays the load's events. A nil *Profiling captures nothing.
type Profiling struct {
	ctx     context.Context // ends when the run is interrupted
	cluster *node.Cluster
	store   func(record.Profile)
	warn    func(record.Warning)
	tracks  []*profileTrack
	ended   chan struct{} // closed at the end of the current measured phase; nil outside one
	done    sync.WaitGroup
}

// profileTrack is one kind of profile of one node.
type profileTrack struct {
	node string
	kind driver.ProfileKind
	idle chan struct{} // closed once the latest capture is over
}

// NewProfiling captures the given kinds of profile from each node, or its flight recording if it makes one.
// `store` receives each profile without the ID of its run, and `warn` a warning for each incomplete one.
func NewProfiling(
	ctx context.Context,
	cluster *node.Cluster,
	kinds []driver.ProfileKind,
	store func(record.Profile),
	warn func(record.Warning),
) *Profiling {
	p := &Profiling{ctx: ctx, cluster: cluster, store: store, warn: warn}
	idle := make(chan struct{})
	close(idle)
	for _, name := range cluster.Names() {
		own := kinds
		if cluster.FlightRecorded(name) {
			own = []driver.ProfileKind{profiles.JFR}
		}
		for _, kind := range own {
			p.tracks = append(p.tracks, &profileTrack{node: name, kind: kind, idle: idle})
		}
	}
	return p
}

// Begin starts the captures of a phase. Each capture starts as soon as the previous
// phase's capture of the same node and kind has finished.
func (p *Profiling) Begin(stage load.Stage) {
	if p == nil || stage.Warmup {
		return
	}
	ended := make(chan struct{})
	p.ended = ended
	for _, t := range p.tracks {
		previous, idle := t.idle, make(chan struct{})
		t.idle = idle
		p.done.Go(func() {
			defer close(idle)
			<-previous
			if err := p.capture(t, stage.Name, ended); err != nil && p.ctx.Err() == nil {
				p.warn(warning.ProfileIncomplete.New(
					warning.Phase(stage.Name),
					warning.Node(t.node),
					warning.String("kind", string(t.kind)),
					warning.Detail(err.Error()),
				))
			}
		})
	}
}

// End ends the captures of the current phase, if there is one.
func (p *Profiling) End() {
	if p != nil && p.ended != nil {
		close(p.ended)
		p.ended = nil
	}
}

// Wait returns once all captures are stored.
func (p *Profiling) Wait() {
	if p != nil {
		p.End()
		p.done.Wait()
	}
}

// capture stores one profile, or as much of it as the node delivers.
func (p *Profiling) capture(t *profileTrack, phase string, ended <-chan struct{}) error {
	select {
	case <-ended:
		return errors.New("the phase ended before profiling could start")
	default:
	}
	ctx, cancel := context.WithCancelCause(p.ctx)
	defer cancel(nil)
	go func() {
		<-ended
		select {
		case <-time.After(profileGrace):
			cancel(fmt.Errorf("the node did not answer within %v", profileGrace))
		case <-ctx.Done():
		}
	}()
	captured, failure := p.cluster.Profile(ctx, t.node, t.kind, ended)
	if len(captured.Parts) == 0 {
		return failure
	}
	profile := record.Profile{Phase: phase, Node: t.node, Kind: string(t.kind), Format: profiles.Pprof}
	var err error
	if t.kind == profiles.JFR {
		profile.Format = profiles.JFR
		profile.Data, err = compressed(secret.Input.Overwrite(captured.Parts[0])) // a recording includes the JVM's flags and environment
	} else {
		profile.Data, err = profiles.Join(captured.Before, captured.Parts)
	}
	if err != nil {
		return err
	}
	p.store(profile)
	return failure
}

func compressed(data []byte) ([]byte, error) {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write(data)
	err = errors.Join(err, w.Close())
	return b.Bytes(), err
}
