package monitor

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// busyPod uses one core of a machine whose two cores are both busy.
type busyPod struct {
	host.Host
	node    string // empty if the pod does not answer
	seconds float64
}

func (p *busyPod) About() host.About { return host.About{Node: p.node} }

func (p *busyPod) Activity(context.Context, []string) (machine.Activity, error) {
	if p.node == "" {
		return machine.Activity{}, context.DeadlineExceeded
	}
	p.seconds++
	return machine.Activity{At: time.Duration(p.seconds) * time.Second, Processors: 2, All: 2 * p.seconds, Own: p.seconds}, nil
}

func TestBackgroundLoadOfPods(t *testing.T) {
	for node, want := range map[string][]string{
		"a": nil,
		"b": {warning.BackgroundLoad.Code, warning.BackgroundLoad.Code},
		"":  {warning.BackgroundLoad.Code, warning.HostUnobserved.Code},
	} {
		e := record.Environment{Cores: 2}
		i := NewRemoteInterference(func() []string { return nil }, false)
		i.AddMachine("first", e, &busyPod{node: "a"})
		i.AddMachine("second", e, &busyPod{node: node})
		i.Start(0)
		_, warnings := i.End(time.Second)
		var got []string
		for _, w := range warnings {
			got = append(got, w.Code)
		}
		if !slices.Equal(got, want) {
			t.Errorf("pods on a and %q: got %v, want %v", node, got, want)
		}
	}
}
