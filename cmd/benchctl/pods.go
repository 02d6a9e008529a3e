package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/host/kube"
)

// registerKube adds the flags that configure Kubernetes hosts such as kube:3.
func (a *app) registerKube(flags *pflag.FlagSet) {
	flags.StringVar(&a.kube.Context, "kube-context", "", "the kubeconfig `CONTEXT` for hosts such as kube:3 (default: the current context)")
	flags.StringVar(&a.kube.Namespace, "kube-namespace", "", "the `NAMESPACE` of the pods (default: the context's namespace)")
	flags.StringVar(&a.kube.Image, "kube-image", "", "the container `IMAGE` of the pods, which must have benchctl-agent on its PATH")
	flags.StringVar(&a.kube.Patch, "kube-patch", "", "patch the pods' Job with `FILE`, to set limits, tolerations or volumes (see docs/hosts.md)")
	flags.DurationVar(&a.kube.Patience, "kube-patience", kube.Patience, "wait up to `DURATION` for pods to be scheduled and to pull their image")
}

// makePods creates the pods for a host name such as kube:3.
func (a *app) makePods(ctx context.Context, name string, pods int) ([]host.Host, error) {
	if a.kube.Image == "" && a.kube.Patch == "" {
		return nil, usagef("%s needs an image for its pods: add --kube-image with an image that contains benchctl-agent (see docs/hosts.md)", name)
	}
	hosts, err := kube.Start(ctx, a.kube, pods)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for _, pod := range hosts {
		if err = reachable(ctx, pod); err != nil {
			break
		}
	}
	if err == nil {
		return hosts, nil
	}
	for _, pod := range hosts {
		err = errors.Join(err, pod.Close())
	}
	return nil, err
}

// reachWithin is the timeout for probing a pod's address.
const reachWithin = 5 * time.Second

// reachable returns an error if this machine has no route to a pod, which is common
// outside the cluster. Nothing listens on the probed port, so a refused connection counts
// as success.
func reachable(ctx context.Context, pod host.Host) error {
	about := pod.About()
	asking, cancel := context.WithTimeout(ctx, reachWithin)
	defer cancel()
	if _, err := host.This.RoundTrip(asking, net.JoinHostPort(about.Address, "1")); err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("cannot reach pod %s at %s: run benchctl in a pod or on a node of the Kubernetes cluster", about.Name, about.Address)
}
