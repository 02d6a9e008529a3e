package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// This file keeps the pods of a resumed or repeated experiment in the context in which they first ran.

// ErrUnknownContext matches the error for a rerun whose pods could start in another context than those of its origin.
var ErrUnknownContext = errors.New("does not record its Kubernetes context")

func usesPods(hosts []string) bool {
	return slices.ContainsFunc(hosts, func(name string) bool {
		h, err := launcher.ParseHosts(name)
		return err == nil && h.Pods > 0
	})
}

// withArchivedKube fills in the options that the caller has left at their defaults.
func (r Runner) withArchivedKube(archived *design.Kube) Runner {
	if archived == nil {
		return r
	}
	r.Kube.Context = cmp.Or(r.Kube.Context, archived.Context)
	r.Kube.Namespace = cmp.Or(r.Kube.Namespace, archived.Namespace)
	r.Kube.Image = cmp.Or(r.Kube.Image, archived.Image)
	r.Kube.Patch = cmp.Or(r.Kube.Patch, archived.Patch)
	if r.Kube.Patience == 0 || r.Kube.Patience == kube.Patience {
		r.Kube.Patience = archived.Patience
	}
	return r
}

// withKube settles where the pods of a new experiment run, and records that in its terms.
func (r Runner) withKube(ctx context.Context, spec experiment.Spec) (Runner, experiment.Spec, error) {
	hosts := slices.Clone(spec.Hosts)
	for _, setup := range spec.Setups {
		hosts = append(hosts, setup.NodeHosts...)
	}
	r = r.withArchivedKube(spec.Kube)
	spec.Kube = nil
	if !usesPods(hosts) {
		return r, spec, nil
	}
	settled := kube.InCurrentContext(ctx, r.Kube)
	if spec.RerunOf != nil && settled.Context != r.Kube.Context {
		return r, spec, usererr.MarkUsage(fmt.Errorf("experiment %d %w", spec.RerunOf.Experiment, ErrUnknownContext))
	}
	if settled.Patch != "" {
		var err error
		settled.Patch, err = filepath.Abs(settled.Patch)
		if err != nil {
			return r, spec, err
		}
	}
	r.Kube = settled
	spec.Kube = &design.Kube{Context: settled.Context, Namespace: settled.Namespace, Image: settled.Image, Patch: settled.Patch, Patience: settled.Patience}
	return r, spec, nil
}
