package kube

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// kubectl runs the user's kubectl binary.
type kubectl struct {
	path string
	args []string // select the context and namespace
}

func newKubectl(o Options) (*kubectl, error) {
	path, err := exec.LookPath("kubectl")
	if err != nil {
		return nil, errors.New("kubectl not found on PATH: install it, and check that `kubectl get pods` works")
	}
	k := &kubectl{path: path}
	if o.Context != "" {
		k.args = append(k.args, "--context="+o.Context)
	}
	if o.Namespace != "" {
		k.args = append(k.args, "--namespace="+o.Namespace)
	}
	return k, nil
}

// InCurrentContext returns the options with the context and the namespace that kubectl would use. It leaves them as they
// are if kubectl has no such context, as in a pod. [Start] reports any other problem.
func InCurrentContext(ctx context.Context, o Options) Options {
	k, err := newKubectl(o)
	if err != nil {
		return o
	}
	out, err := k.run(ctx, nil, "config", "view", "--minify", "--output", `jsonpath={.current-context}{"\n"}{.contexts[0].context.namespace}`)
	current, namespace, _ := strings.Cut(string(out), "\n")
	if err != nil || current == "" {
		return o
	}
	o.Context = cmp.Or(o.Context, current)
	o.Namespace = cmp.Or(o.Namespace, strings.TrimSpace(namespace), "default")
	return o
}

// command returns a kubectl command in its own process group, so that Ctrl-C reaches only
// benchctl, which then shuts down gracefully.
func (k *kubectl) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, k.path, slices.Concat(k.args, args)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.WaitDelay = time.Second // a credential plugin may keep its output open
	return cmd
}

// run runs kubectl and returns its stdout.
func (k *kubectl) run(ctx context.Context, stdin []byte, args ...string) ([]byte, error) {
	cmd := k.command(ctx, args...)
	cmd.Stdin = bytes.NewReader(stdin)
	var complaint strings.Builder
	cmd.Stderr = &complaint
	said, err := cmd.Output()
	if err == nil || ctx.Err() != nil {
		return said, context.Cause(ctx)
	}
	return nil, refused(complaint.String(), err)
}

// advice maps kubectl errors to suggested fixes.
var advice = []struct {
	said *regexp.Regexp
	do   string
}{
	{regexp.MustCompile(`context ".*" does not exist|context was not found`), "`kubectl config get-contexts` lists the available contexts"},
	{regexp.MustCompile(`cannot \w+ resource "pods/exec"`),
		"ask a cluster administrator for the verbs get and create on pods/exec, or use an image that has benchctl-agent on its PATH"},
	{regexp.MustCompile(`is forbidden: User `), "ask a cluster administrator for the RBAC permissions listed in docs/guides/hosts.md"},
	{regexp.MustCompile(`namespaces? ".*" not found`), "create the namespace, or choose another"},
	{regexp.MustCompile(`[Uu]nauthorized|must be logged in|getting credentials`), "log in to the cluster, and check that `kubectl get pods` works"},
	{regexp.MustCompile(`connection refused|Unable to connect|no such host|i/o timeout`), "check that `kubectl get pods` works"},
}

// boilerplate matches the fixed text around a kubectl error.
var boilerplate = regexp.MustCompile(`^(error: |Error from server( \(\w+\))?: )+(error (when creating|validating) "STDIN": )?` +
	`(error validating data: )?|; if you choose to ignore these errors.*`)

// refused turns kubectl's stderr into a one-line error.
func refused(complaint string, err error) error {
	// `kubectl exec` prints the exit code after the command's own error.
	complaint, _, _ = strings.Cut(complaint, "\ncommand terminated with exit code")
	said := strings.TrimSuffix(lastLine(complaint), ".")
	if said == "" {
		return fmt.Errorf("kubectl failed: %w", err)
	}
	said = boilerplate.ReplaceAllString(said, "")
	for _, a := range advice {
		if a.said.MatchString(said) {
			return fmt.Errorf("kubectl failed: %s: %s", said, a.do)
		}
	}
	return fmt.Errorf("kubectl failed: %s", said)
}

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(lines[len(lines)-1])
}
