package launcher

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// makePods creates the pods for a host name such as kube:3.
func (r Reacher) makePods(ctx context.Context, name string, pods int) ([]host.Host, error) {
	if r.Kube.Image == "" && r.Kube.Patch == "" {
		return nil, usererr.With(usererr.NameImage, usererr.Usagef("%s needs an image for its pods", name))
	}
	options := r.Kube
	if options.Agents == nil {
		options.Agents = r
	}
	hosts, err := kube.Start(ctx, options, pods)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, explainAgent(err))
	}
	return hosts, nil
}

// loadSuffix distinguishes the pods of load generators from equally many pods of nodes.
const loadSuffix = ":load"

// SeparatePods returns a plan's load hosts, renamed where they would share pods with nodes.
// Hosts are identified by name, but kube:1 asks for a pod and does not name one.
func SeparatePods(plan *experiment.Plan) []string {
	names := slices.Clone(plan.Hosts)
	for i, name := range names {
		shared := slices.ContainsFunc(plan.Runs, func(run experiment.PlannedRun) bool { return slices.Contains(run.NodeHosts, name) })
		h, err := ParseHosts(name)
		if err == nil && h.Pods > 0 && shared && !strings.HasSuffix(name, loadSuffix) {
			names[i] += loadSuffix
		}
	}
	return names
}
