package kube_test

import (
	"bufio"
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
)

func TestPodsAreHosts(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	began := time.Now()
	hosts, err := kube.Start(t.Context(), kube.Options{Namespace: ns, Image: image}, 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("two pods are hosts after %v", time.Since(began).Round(100*time.Millisecond))
	if nodes := strings.Fields(admin(t, "", "get", "pods", "--namespace", ns, "-o", "jsonpath={.items[*].spec.nodeName}")); len(nodes) != 2 || nodes[0] == nodes[1] {
		t.Errorf("they are on %v", nodes)
	}
	dir, err := hosts[0].MakeFolder(t.Context(), host.Folder{Name: "test"})
	if err != nil {
		t.Fatal(err)
	}
	p, err := hosts[0].Start(t.Context(), host.Command{Args: []string{"sleep", "600"}, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	if used, err := hosts[0].Usage(t.Context(), []int{p.ID()}, nil); err != nil || used.Processes[p.ID()].RSSBytes == 0 {
		t.Errorf("a process uses %+v, %v", used, err)
	}
	// A refused connection shows that the other pod is reachable.
	if _, err := hosts[1].Dial(t.Context(), "tcp", net.JoinHostPort(hosts[0].About().Address, "1")); err == nil || !strings.Contains(err.Error(), "refused") {
		t.Errorf("dial the other: %v", err)
	}
	for _, h := range hosts {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	}
	<-p.Ended()
	empty(t, ns)
}

func TestDeletedPod(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	hosts, err := kube.Start(t.Context(), kube.Options{Namespace: ns, Image: image}, 2)
	if err != nil {
		t.Fatal(err)
	}
	p, err := hosts[0].Start(t.Context(), host.Command{Args: []string{"sleep", "600"}, Dir: "/tmp"})
	if err != nil {
		t.Fatal(err)
	}
	name := hosts[0].About().Name
	admin(t, "", "delete", "pod", "--namespace", ns, name, "--wait=false")
	<-p.Ended()
	if want := "host " + name + " is no longer reachable: the pod was deleted"; p.How() != want {
		t.Errorf("%s\nwant %s", p.How(), want)
	}
	if err := hosts[1].CheckPorts(t.Context()); err != nil {
		t.Errorf("the other: %v", err)
	}
	if err := hosts[0].Close(); !errors.Is(err, host.ErrLost) {
		t.Error(err)
	}
	if err := hosts[1].Close(); err != nil {
		t.Error(err)
	}
	empty(t, ns)
}

func TestPodsOfKilledController(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	controller := exec.Command(os.Args[0])
	controller.Env = append(os.Environ(), "KUBE_TEST_CONTROLLER="+ns)
	output, err := controller.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := controller.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(output).ReadString('\n')
	_ = controller.Process.Kill() // the controller may have exited; line is checked below
	_ = controller.Wait()
	if line != "ready\n" {
		t.Fatal(line)
	}
	empty(t, ns)
}

// refusal returns the error from starting a pod, with the timeout's value replaced by the
// word PATIENCE. If a slow cluster has not yet reported a reason, refusal doubles the
// timeout and retries.
func refusal(t *testing.T, o kube.Options) string {
	t.Helper()
	for ; ; o.Patience *= 2 {
		_, err := kube.Start(t.Context(), o, 1)
		if err == nil || strings.Contains(err.Error(), "\n") {
			t.Fatalf("not one sentence: %v", err)
		}
		said := err.Error()
		t.Log(said)
		silent := strings.HasSuffix(said, "Kubernetes reported no reason") || strings.HasSuffix(said, "it has not been started")
		if !silent || o.Patience == 0 || o.Patience > time.Minute {
			return strings.Replace(said, "within "+o.Patience.String(), "within PATIENCE", 1)
		}
	}
}

// Each start failure yields a one-line error and leaves nothing behind.
func TestPodsThatDoNotStart(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	patch := func(name, content string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	nowhere := patch("nowhere.yaml", "spec: {template: {spec: {nodeSelector: {disk: fast}}}}")
	for name, c := range map[string]struct {
		kube.Options
		want []string
	}{
		"context":   {kube.Options{Context: "nowhere"}, []string{`context "nowhere" does not exist: `, "`kubectl config get-contexts` lists"}},
		"rights":    {kube.Options{Namespace: "default", Image: image}, []string{`User "user" cannot create resource "jobs"`, "the RBAC permissions listed in docs/guides/hosts.md"}},
		"image":     {kube.Options{Image: "127.0.0.1:1/agent:test"}, []string{" did not start: ", "127.0.0.1:1/agent:test"}},
		"no agent":  {kube.Options{Image: "pause:test"}, []string{" did not start: ", "benchctl-agent"}},
		"no node":   {kube.Options{Image: image, Patch: nowhere, Patience: 3 * time.Second}, []string{" did not start within PATIENCE: it cannot be scheduled: 0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector"}},
		"docs":      {kube.Options{Image: image, Patch: patch("docs.yaml", documented(t, "spec:\n  template:")), Patience: 3 * time.Second}, []string{" did not start within PATIENCE: it cannot be scheduled: "}},
		"no patch":  {kube.Options{Image: image, Patch: "nowhere.yaml"}, []string{"nowhere.yaml: no such file"}},
		"unknown":   {kube.Options{Image: image, Patch: patch("unknown.yaml", "spec: {template: {spec: {nodeSelektor: {disk: fast}}}}")}, []string{`unknown field "spec.template.spec.nodeSelektor"`}},
		"bad patch": {kube.Options{Image: image, Patch: patch("bad.yaml", "spec: [")}, []string{"patch the Job with ", "bad.yaml: kubectl failed: "}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.Namespace == "" {
				c.Namespace = ns
			}
			said := refusal(t, c.Options)
			for _, want := range c.want {
				if !strings.Contains(said, want) {
					t.Errorf("%s\nwant %s", said, want)
				}
			}
		})
	}
	t.Run("given up", func(t *testing.T) {
		t.Parallel()
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		if _, err := kube.Start(ctx, kube.Options{Namespace: ns, Image: image, Patch: nowhere}, 1); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	t.Cleanup(func() { empty(t, ns) })
}

func TestPodsOverQuota(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	admin(t, "", "create", "quota", "few", "--namespace", ns, "--hard=pods=0")
	// Until the quota has a status, Kubernetes rejects a pod for another reason.
	admin(t, "", "wait", "--for=jsonpath={.status.used.pods}=0", "quota/few", "--namespace", ns, "--timeout=2m")
	said := refusal(t, kube.Options{Namespace: ns, Image: image, Patience: 5 * time.Second})
	if !strings.Contains(said, "did not get its 1 pods within PATIENCE: ") || !strings.Contains(said, "exceeded quota") {
		t.Error(said)
	}
	empty(t, ns)
}

func TestPodsWithoutClusterDiagnostics(t *testing.T) {
	t.Parallel()
	ns, patch := namespace(t), filepath.Join(t.TempDir(), "none.yaml")
	if err := os.WriteFile(patch, []byte("spec: {parallelism: 0}"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := kube.Start(t.Context(), kube.Options{Namespace: ns, Image: image, Patch: patch, Patience: time.Second}, 1)
	if err == nil || !strings.HasSuffix(err.Error(), " within 1s: Kubernetes reported no reason") {
		t.Error(err)
	}
	empty(t, ns)
}

func TestPodsWithoutKubectl(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := kube.Start(t.Context(), kube.Options{}, 1); err == nil || !strings.HasPrefix(err.Error(), "kubectl not found on PATH: install it") {
		t.Error(err)
	}
}
