package cmdenv

import (
	"context"
	"fmt"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
)

// WithHostNotes returns a context in which slow logins and uploads are reported on standard error.
func (a *App) WithHostNotes(ctx context.Context) context.Context {
	return agent.WithUploadMeter(ctx, &agent.UploadMeter{Note: func(line string) { fmt.Fprintln(a.Stderr, line) }})
}

// RegisterKube adds the flags that configure Kubernetes hosts such as kube:3.
func (a *App) RegisterKube(flags *pflag.FlagSet) {
	flags.StringVar(&a.Kube.Context, "kube-context", "", "the kubeconfig `CONTEXT` for hosts such as kube:3 (default: the current context)")
	flags.StringVar(&a.Kube.Namespace, "kube-namespace", "", "the `NAMESPACE` of the pods (default: the context's namespace)")
	flags.StringVar(&a.Kube.Image, "kube-image", "", "the container `IMAGE` of the pods; benchctl uploads its agent if the image lacks it")
	flags.StringVar(&a.Kube.Patch, "kube-patch", "", "patch the pods' Job with `FILE`, to set limits, tolerations or volumes (see docs/guides/hosts.md)")
	flags.DurationVar(&a.Kube.Patience, "kube-patience", kube.Patience, "wait up to `DURATION` for pods to be scheduled and to pull their image")
}
