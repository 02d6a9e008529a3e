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

	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// image is the agent image in the cluster that .ci/kubernetes creates.
const image = "benchctl-agent:test"

// TestMain runs all tests with only the RBAC permissions listed in docs/guides/hosts.md. It also
// lets the test binary act as a controller to be killed.
func TestMain(m *testing.M) {
	if directory := os.Getenv("BENCHCTL_TEST_CLUSTER"); directory != "" {
		os.Setenv("KUBECONFIG", filepath.Join(directory, "user.conf"))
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

// namespace creates a namespace and grants the test user the documented permissions in it.
func namespace(t testing.TB) string {
	t.Helper()
	testenv.NeedCluster(t)
	name := strings.ToLower(t.Name() + "-" + rand.Text()[:6]) // the test may run repeatedly on one cluster
	admin(t, "", "create", "namespace", name)
	admin(t, documented(t, "apiVersion: rbac"), "create", "--namespace", name, "-f", "-")
	admin(t, "", "create", "rolebinding", "benchctl", "--namespace", name, "--role=benchctl", "--user=user")
	admin(t, "", "wait", "--for=create", "serviceaccount/default", "--namespace", name)
	return name
}

// documented returns the YAML block of docs/guides/hosts.md that starts with the given text.
func documented(t testing.TB, beginning string) string {
	t.Helper()
	docs, err := os.ReadFile(testenv.Path("docs/guides/hosts.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(docs), "```yaml\n"+beginning)
	rest, _, ends := strings.Cut(rest, "```")
	if !found || !ends {
		t.Fatalf("docs/guides/hosts.md has no %s", beginning)
	}
	return beginning + rest
}

// admin runs kubectl as the cluster administrator.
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

// empty waits until a namespace has no jobs or pods and no local process refers to it.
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
