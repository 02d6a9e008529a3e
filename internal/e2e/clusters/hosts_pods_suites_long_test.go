//go:build endure

package clusters_test

import "testing"

// The thread counts are the default ones. Naming them keeps the suite from going on with more.
func TestDefaultSuitesInPods(t *testing.T) {
	runSuitesInPods(t, "--threads 1,4,16,64", "--require p99<50ms")
}
