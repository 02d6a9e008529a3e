package kube_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// builtAgent provides the agent that .ci/kubernetes has built.
type builtAgent struct{}

func (builtAgent) Agent(system, machine string) (*host.Program, error) {
	name := prereq.PlatformFileName("benchctl-agent", prereq.PlatformFromUname(system, machine))
	return &host.Program{Name: name, Path: filepath.Join(os.Getenv("BENCHCTL_TEST_CLUSTER"), "..", name)}, nil
}

func TestPodsReceiveTheAgent(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	admin(t, "", "label", "namespace", ns, "pod-security.kubernetes.io/enforce=restricted")
	expectHost := func(o kube.Options) {
		t.Helper()
		hosts, err := kube.Start(t.Context(), o, 1)
		if err != nil {
			t.Fatal(err)
		}
		if about := hosts[0].About(); about.Platform != prereq.LocalPlatform || !strings.HasPrefix(about.Node, "node") {
			t.Errorf("the pod is %+v", about)
		}
		err = hosts[0].Close()
		if err != nil {
			t.Error(err)
		}
	}
	expectHost(kube.Options{Namespace: ns, Image: image, Agents: builtAgent{}}) // needs no further permission

	plain := kube.Options{Namespace: ns, Image: "busybox:test", Agents: builtAgent{}}
	if said := refusal(t, plain); !strings.Contains(said, "the verbs get and create on pods/exec") {
		t.Error(said)
	}
	admin(t, "", "create", "role", "upload", "--namespace", ns, "--verb=get,create", "--resource=pods/exec")
	admin(t, "", "create", "rolebinding", "upload", "--namespace", ns, "--role=upload", "--user=user")
	expectHost(plain)
	empty(t, ns)
}
