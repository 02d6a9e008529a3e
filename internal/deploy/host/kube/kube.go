// Package kube provides Kubernetes pods as hosts. It runs the user's kubectl, with the
// user's contexts, credential plugins and proxies, so no credentials pass through
// benchctl.
//
// All pods belong to one Job, which is created first. Each pod runs an agent
// (internal/deploy/host/agent) that accepts only the process that created the Job. That process reads
// the agent's key hash from the pod's log, and the agent gets the process's key hash as an
// argument. No secret is stored in the cluster.
//
// An agent exits when its connection closes. The Job then finishes and Kubernetes deletes
// it. If nothing connects to the agents, the Job ends at its deadline.
package kube

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/freespace"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// Options configures the pods.
type Options struct {
	Context   string // kubeconfig context; empty means the current context
	Namespace string // empty means the context's namespace
	Image     string // must have /bin/sh
	// Agents provides the agent if the image has no benchctl-agent on its PATH. The upload needs
	// permission for pods/exec. If Agents is nil, such an image is an error.
	Agents Agents
	// Patch is an optional file of changes to the Job, such as limits, tolerations or
	// volumes, in the format of `kubectl patch`.
	Patch string
	// Patience is the timeout for scheduling the pods and pulling their image. If it is 0,
	// the package constant of the same name applies.
	Patience time.Duration
}

// job is a set of pods created together.
type job struct {
	*kubectl
	name   string
	me     *agent.Identity
	agents Agents
	left   atomic.Int32 // hosts not yet closed
}

// Start creates pods and returns them as hosts. Closing the last host deletes all pods.
func Start(ctx context.Context, o Options, pods int) ([]host.Host, error) {
	if o.Patience == 0 {
		o.Patience = Patience
	}
	k, err := newKubectl(o)
	if err != nil {
		return nil, err
	}
	me, err := agent.NewIdentity()
	if err != nil {
		return nil, err
	}
	j := &job{kubectl: k, name: "benchctl-" + strings.ToLower(rand.Text()[:8]), me: me, agents: o.Agents}
	j.left.Store(int32(pods))
	deadline, err := j.create(ctx, o, pods)
	if err != nil && ctx.Err() == nil {
		return nil, err // no Job was created
	}
	var hosts []host.Host
	if err == nil {
		hosts, err = j.reach(ctx, deadline, o.Patience, pods)
	}
	if err == nil {
		return hosts, nil
	}
	for _, h := range hosts {
		if h != nil {
			_ = h.Close() // the pods are removed anyway
		}
	}
	return nil, errors.Join(err, j.remove())
}

// reach waits until all pods of the Job run, and returns them as hosts.
func (j *job) reach(ctx context.Context, deadline any, timeout time.Duration, pods int) ([]host.Host, error) {
	found, err := j.await(ctx, pods, timeout)
	if err != nil {
		return nil, err
	}
	hosts, errs := make([]host.Host, pods), make([]error, pods)
	var connecting sync.WaitGroup
	for i, pod := range found {
		connecting.Go(func() { hosts[i], errs[i] = j.connect(ctx, pod) })
	}
	connecting.Wait()
	if err := cmp.Or(errs...); err != nil { // the pods are alike, and so are their errors
		return hosts, err
	}
	return hosts, j.extend(ctx, deadline)
}

// connect connects to a pod's agent and returns it as a host.
func (j *job) connect(ctx context.Context, p *pod) (host.Host, error) {
	pod := p.Metadata.Name
	stream, err := j.dial(ctx, pod)
	if err != nil {
		return nil, fmt.Errorf("pod %s: %w", pod, err)
	}
	h, err := agent.Connect(ctx, pod, stream)
	if err != nil {
		stream.Close()
		return nil, err
	}
	return &member{Host: h, job: j, node: p.Spec.Node}, nil
}

// member is a host backed by a pod.
type member struct {
	host.Host
	job  *job
	node string // the Kubernetes node
	once sync.Once
	err  error
}

var _ host.DiskSizer = (*member)(nil)

func (m *member) About() host.About {
	about := m.Host.About()
	about.Made = "pods of Kubernetes"
	about.Node = m.node
	return about
}

func (m *member) FreeSpace(ctx context.Context, dir string) (freespace.Reading, error) {
	return freespace.On(ctx, m.Host, dir)
}

func (m *member) DiskSize(ctx context.Context, dir string, except []string) (int64, error) {
	return host.DiskSize(ctx, m.Host, dir, except)
}

func (m *member) Close() error {
	m.once.Do(func() {
		m.err = m.Host.Close()
		if m.job.left.Add(-1) == 0 {
			m.err = errors.Join(m.err, m.job.remove())
		}
	})
	return m.err
}

// Unwrap returns the pod's agent, for host.AsSurveyor.
func (m *member) Unwrap() host.Host { return m.Host }
