package kube_test

import (
	"os"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host/kube"
)

// BenchmarkPods measures the time until two pods are usable as hosts.
func BenchmarkPods(b *testing.B) {
	if os.Getenv("BENCHCTL_TEST_CLUSTER") == "" {
		b.Skip("it needs a cluster: .ci/kubernetes go test -run '^$' -bench . ./internal/deploy/host/kube")
	}
	ns := namespace(b)
	for b.Loop() {
		hosts, err := kube.Start(b.Context(), kube.Options{Namespace: ns, Image: image}, 2)
		if err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		for _, h := range hosts {
			if err := h.Close(); err != nil {
				b.Error(err)
			}
		}
		empty(b, ns)
		b.StartTimer()
	}
}
