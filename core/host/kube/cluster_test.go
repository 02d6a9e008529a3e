package kube_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/host/kube"
	"github.com/benchctl/benchctl/internal/testenv"
)

// image is that of agents in the cluster of .ci/kubernetes.
const image = "benchctl-agent:test"

// TestMain lets all tests be a user who has no rights but those that docs/hosts.md lists,
// and the test's own binary be a controller that is killed.
func TestMain(m *testing.M) {
	if folder := os.Getenv("BENCHCTL_TEST_CLUSTER"); folder != "" {
		os.Setenv("KUBECONFIG", filepath.Join(folder, "user.conf"))
	}
	if namespace := os.Getenv("KUBE_TEST_CONTROLLER"); namespace != "" {
		if _, err := kube.Start(context.Background(), kube.Options{Namespace: namespace, Image: image}, 1); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		fmt.Println("ready")
		select {}
	}
	goleak.VerifyTestMain(m)
}

// namespace makes one in which the user has her rights.
func namespace(t testing.TB) string {
	t.Helper()
	testenv.NeedCluster(t)
	name := strings.ToLower(t.Name() + "-" + rand.Text()[:6]) // a cluster may see a test many times
	admin(t, "", "create", "namespace", name)
	admin(t, documented(t, "apiVersion: rbac"), "create", "--namespace", name, "-f", "-")
	admin(t, "", "create", "rolebinding", "benchctl", "--namespace", name, "--role=benchctl", "--user=user")
	admin(t, "", "wait", "--for=create", "serviceaccount/default", "--namespace", name)
	return name
}

// documented returns the YAML of docs/hosts.md that begins so.
func documented(t testing.TB, beginning string) string {
	t.Helper()
	docs, err := os.ReadFile("../../../docs/hosts.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(docs), "```yaml\n"+beginning)
	rest, _, ends := strings.Cut(rest, "```")
	if !found || !ends {
		t.Fatalf("docs/hosts.md has no %s", beginning)
	}
	return beginning + rest
}

// admin executes kubectl for one who may do all.
func admin(t testing.TB, stdin string, args ...string) string {
	t.Helper()
	cmd := exec.Command("kubectl", append([]string{"--kubeconfig", filepath.Join(os.Getenv("BENCHCTL_TEST_CLUSTER"), "admin.conf")}, args...)...)
	cmd.Stdin = strings.NewReader(stdin)
	said, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("kubectl %s: %v: %s", strings.Join(args, " "), err, said)
	}
	return strings.TrimSpace(string(said))
}

// empty waits until nothing is left in a namespace, nor any process that reaches into it.
func empty(t testing.TB, namespace string) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		left := admin(t, "", "get", "jobs,pods", "--namespace", namespace, "-o", "name")
		commands, err := filepath.Glob("/proc/[0-9]*/cmdline")
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range commands {
			if line, err := os.ReadFile(path); err == nil && strings.Contains(string(line), "--namespace="+namespace+"\x00") {
				left += "\n" + strings.ReplaceAll(string(line), "\x00", " ")
			}
		}
		if left == "" {
			t.Logf("nothing is left after %v", time.Since(began).Round(100*time.Millisecond))
			return
		}
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("left are %s", left)
		}
	}
}
