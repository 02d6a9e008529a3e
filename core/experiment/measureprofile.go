package experiment

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/profiles"
	"github.com/benchctl/benchctl/internal/values/secret"
	"github.com/benchctl/benchctl/internal/values/warning"
)

var profileKinds = []string{string(driver.ProfileCPU), string(driver.ProfileHeap), string(driver.ProfileMutex), string(driver.ProfileBlock)}

// ParseProfile parses a list of profile kinds. The result has each kind once, in a fixed
// order, so that equal requests give equal setups. A list that contains only "none"
// selects no profiles.
func ParseProfile(names []string) (kinds []driver.ProfileKind, err error) {
	if slices.Equal(names, []string{"none"}) {
		return nil, nil
	}
	for _, name := range names {
		if !slices.Contains(profileKinds, name) {
			return nil, fmt.Errorf("unknown kind of profile %q: want any of %s, or none alone", name, strings.Join(profileKinds, ", "))
		}
	}
	for _, name := range profileKinds {
		if slices.Contains(names, name) {
			kinds = append(kinds, driver.ProfileKind(name))
		}
	}
	return kinds, nil
}

// checkProfile rejects a run that asks for profiles if no driver could provide them. The
// driver makes its own check when it prepares the setup.
func checkProfile(plugin protocol.Description, setup driver.Setup) error {
	switch {
	case len(setup.Profile) == 0:
		return nil
	case setup.External:
		return &Refused{fmt.Sprintf("cannot profile an existing %s cluster: only nodes that benchctl deploys can be profiled", plugin.Name)}
	case !plugin.Profiles:
		return &Refused{fmt.Sprintf("cannot profile %s: its plugin does not support profiles", plugin.Name)}
	}
	return nil
}

// profileWriter is a RunWriter that archives profiles.
type profileWriter interface {
	Profile(p record.Profile) error
}

// profileGrace is how long a node may take to deliver a profile after the end of a phase.
const profileGrace = 30 * time.Second

// profiling captures the profiles of a run's measured phases in the background, so that it
// never delays the load's events. A nil *profiling captures nothing.
type profiling struct {
	run     Run
	writer  RunWriter
	cluster *node.Cluster
	ctx     context.Context // ends when the run is interrupted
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

func (r *running) profiling(ctx context.Context, setup driver.Setup) *profiling {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if len(setup.Profile) == 0 || !deployed {
		return nil
	}
	p := &profiling{run: r.run, writer: r.writer, cluster: cluster, ctx: ctx}
	idle := make(chan struct{})
	close(idle)
	for _, name := range cluster.Names() {
		kinds := setup.Profile
		if cluster.FlightRecorded(name) {
			kinds = []driver.ProfileKind{profiles.JFR}
		}
		for _, kind := range kinds {
			p.tracks = append(p.tracks, &profileTrack{name, kind, idle})
		}
	}
	return p
}

// begin starts the captures of a phase. Each capture starts as soon as the previous
// phase's capture of the same node and kind has finished.
func (p *profiling) begin(stage load.Stage) {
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
				warn(p.writer, p.run, warning.ProfileIncomplete.New(
					warning.Phase(stage.Name),
					warning.Node(t.node),
					warning.String("kind", string(t.kind)),
					warning.Detail(err.Error()),
				))
			}
		})
	}
}

// end ends the captures of the current phase, if there is one.
func (p *profiling) end() {
	if p != nil && p.ended != nil {
		close(p.ended)
		p.ended = nil
	}
}

// wait returns once all captures are archived.
func (p *profiling) wait() {
	if p != nil {
		p.end()
		p.done.Wait()
	}
}

// capture archives one profile, or as much of it as the node delivers.
func (p *profiling) capture(t *profileTrack, phase string, ended <-chan struct{}) error {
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
	profile := record.Profile{RunID: p.writer.ID(), Phase: phase, Node: t.node, Kind: string(t.kind), Format: profiles.Pprof}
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
	into, ok := p.writer.(profileWriter)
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
