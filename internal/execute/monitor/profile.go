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
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/profiles"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// CheckProfile rejects a run that asks for profiles if no driver could provide them. The
// driver makes its own check when it prepares the setup.
func CheckProfile(plugin protocol.Description, setup driver.Setup) error {
	switch {
	case len(setup.Profile) == 0:
		return nil
	case setup.External:
		return &experiment.Refused{Reason: fmt.Sprintf("cannot profile an existing %s cluster: only nodes that benchctl deploys can be profiled", plugin.Name)}
	case !plugin.Profiles:
		return &experiment.Refused{Reason: fmt.Sprintf("cannot profile %s: its plugin does not support profiles", plugin.Name)}
	}
	return nil
}

// profileWriter is a RunWriter that archives profiles.
type profileWriter interface {
	Profile(p record.Profile) error
}

// profileGrace is how long a node may take to deliver a profile after the end of a phase.
const profileGrace = 30 * time.Second

// Profiling captures the profiles of a run's measured phases in the background, so that it
// never delays the load's events. A nil *profiling captures nothing.
type Profiling struct {
	Run     experiment.Run
	Writer  RunWriter
	Cluster *node.Cluster
	Ctx     context.Context // ends when the run is interrupted
	Tracks  []*ProfileTrack
	ended   chan struct{} // closed at the end of the current measured phase; nil outside one
	done    sync.WaitGroup
}

// ProfileTrack is one kind of profile of one node.
type ProfileTrack struct {
	Node string
	Kind driver.ProfileKind
	Idle chan struct{} // closed once the latest capture is over
}

// Begin starts the captures of a phase. Each capture starts as soon as the previous
// phase's capture of the same node and kind has finished.
func (p *Profiling) Begin(stage load.Stage) {
	if p == nil || stage.Warmup {
		return
	}
	ended := make(chan struct{})
	p.ended = ended
	for _, t := range p.Tracks {
		previous, idle := t.Idle, make(chan struct{})
		t.Idle = idle
		p.done.Go(func() {
			defer close(idle)
			<-previous
			if err := p.capture(t, stage.Name, ended); err != nil && p.Ctx.Err() == nil {
				Warn(p.Writer, p.Run, warning.ProfileIncomplete.New(
					warning.Phase(stage.Name),
					warning.Node(t.Node),
					warning.String("kind", string(t.Kind)),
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

// Wait returns once all captures are archived.
func (p *Profiling) Wait() {
	if p != nil {
		p.End()
		p.done.Wait()
	}
}

// capture archives one profile, or as much of it as the node delivers.
func (p *Profiling) capture(t *ProfileTrack, phase string, ended <-chan struct{}) error {
	select {
	case <-ended:
		return errors.New("the phase ended before profiling could start")
	default:
	}
	ctx, cancel := context.WithCancelCause(p.Ctx)
	defer cancel(nil)
	go func() {
		<-ended
		select {
		case <-time.After(profileGrace):
			cancel(fmt.Errorf("the node did not answer within %v", profileGrace))
		case <-ctx.Done():
		}
	}()
	captured, failure := p.Cluster.Profile(ctx, t.Node, t.Kind, ended)
	if len(captured.Parts) == 0 {
		return failure
	}
	profile := record.Profile{RunID: p.Writer.ID(), Phase: phase, Node: t.Node, Kind: string(t.Kind), Format: profiles.Pprof}
	var err error
	if t.Kind == profiles.JFR {
		profile.Format = profiles.JFR
		profile.Data, err = compressed(secret.Input.Overwrite(captured.Parts[0])) // a recording includes the JVM's flags and environment
	} else {
		profile.Data, err = profiles.Join(captured.Before, captured.Parts)
	}
	if err != nil {
		return err
	}
	into, ok := p.Writer.(profileWriter)
	if !ok {
		return errors.New("the archive does not store profiles")
	}
	_ = into.Profile(profile) // see RunWriter
	return failure
}

func compressed(data []byte) ([]byte, error) {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write(data)
	err = errors.Join(err, w.Close())
	return b.Bytes(), err
}
