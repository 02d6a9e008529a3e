package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// links is a deployment's emulated network. Its hosts are the nodes, in order, followed by
// the load generator. Overlapping faults on the same link direction are combined.
type links struct {
	Network
	distance time.Duration // round-trip time between nodes
	users    int           // the deployments that have not left

	mu         sync.Mutex // held while links are reconfigured
	linkFaults []*linkFault
}

// linkFault is an active network fault on a set of link directions.
type linkFault struct {
	directions []network.Way
	shape      network.Shape // the zero value cuts the links
}

func (f *linkFault) isPartition() bool { return f.shape == network.Shape{} }

// load returns the index of the load generator's host.
func (l *links) load() int { return len(l.Hosts()) - 1 }

// leave closes the network once its last deployment has left.
func (l *links) leave() error {
	l.users--
	if l.users > 0 {
		return nil
	}
	return l.Close()
}

// separate sets the round-trip time between the nodes. No fault may be active.
func (l *links) separate(ctx context.Context, distance time.Duration) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if distance == l.distance {
		return nil
	}
	nodes := upTo(l.load())
	if err := l.Shape(ctx, network.Shape{Delay: distance / 2}, network.Ways(nodes, nodes)...); err != nil {
		return err
	}
	l.distance = distance
	return nil
}

func (l *links) begin(ctx context.Context, f *linkFault) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.linkFaults = append(l.linkFaults, f)
	return l.apply(ctx, f)
}

// end removes a network fault. Other faults on the same links stay in effect.
func (l *links) end(ctx context.Context, f *linkFault) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.linkFaults = slices.DeleteFunc(l.linkFaults, func(other *linkFault) bool { return other == f })
	return l.apply(ctx, f)
}

// apply reconfigures the links of a fault that has just begun or ended.
func (l *links) apply(ctx context.Context, f *linkFault) error {
	var cut, healed []network.Way
	shaped := map[network.Shape][]network.Way{}
	for _, direction := range f.directions {
		shape, isCut := l.state(direction)
		if isCut {
			cut = append(cut, direction)
		} else {
			healed = append(healed, direction)
		}
		shaped[shape] = append(shaped[shape], direction)
	}
	var errs []error
	if !f.isPartition() {
		for shape, directions := range shaped {
			errs = append(errs, l.Shape(ctx, shape, directions...))
		}
		return errors.Join(errs...)
	}
	if len(cut) > 0 {
		errs = append(errs, l.Cut(ctx, cut...))
	}
	if len(healed) > 0 {
		errs = append(errs, l.Heal(ctx, healed...))
	}
	return errors.Join(errs...)
}

// state combines the base delay and all active faults for one link direction.
func (l *links) state(direction network.Way) (s network.Shape, cut bool) {
	if l.load() != direction.From && l.load() != direction.To {
		s.Delay = l.distance / 2
	}
	for _, f := range l.linkFaults {
		if !slices.Contains(f.directions, direction) {
			continue
		}
		cut = cut || f.isPartition()
		s.Delay += f.shape.Delay
		s.Loss = 1 - (1-s.Loss)*(1-f.shape.Loss)
		if rate := f.shape.Rate; rate > 0 && (s.Rate == 0 || rate < s.Rate) {
			s.Rate = rate
		}
	}
	return s, cut
}

// upTo returns the integers from 0 to n-1.
func upTo(n int) []int {
	numbers := make([]int, n)
	for i := range numbers {
		numbers[i] = i
	}
	return numbers
}

// partitionOf returns the groups that a fault on the named nodes separates.
func (t faultTarget) partitionOf(f load.PlannedFault, nodes []string) node.FaultSides {
	names := t.names()
	places := moreslices.Map(nodes, func(name string) int { return slices.Index(names, name) })
	return node.FaultSidesOf(f, places, len(names))
}

// detail describes the magnitude of a fault and, for a network fault, the affected links.
func (t faultTarget) detail(f load.PlannedFault, nodes []string) string {
	text := f.By.String()
	if f.NeedsNetwork() {
		text = strings.TrimSpace(text + " " + t.partitionOf(f, nodes).Describe(t.names()))
	}
	return text
}

// injectLinkFault injects a network fault. The returned function removes it and waits until the
// nodes are ready.
func injectLinkFault(ctx context.Context, t faultTarget, f load.PlannedFault, nodes []string) ([]string, func(context.Context) error, error) {
	fault := &linkFault{directions: t.partitionOf(f, nodes).Directions(), shape: network.Shape{Delay: f.By.Time, Loss: f.By.Share, Rate: f.By.Rate}}
	if err := t.links.begin(ctx, fault); err != nil {
		return nil, nil, err
	}
	return nodes, func(ctx context.Context) error {
		if err := t.links.end(ctx, fault); err != nil {
			return err
		}
		_, err := all(nodes, func(name string) error { return t.cluster.AwaitNode(ctx, name) })
		return err
	}, nil
}
