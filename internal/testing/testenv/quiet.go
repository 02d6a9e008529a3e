package testenv

import (
	"errors"
	"os"
	"testing"
)

// StageVariable names the environment variable in which .ci/testrun says whether other tests run
// concurrently. It is not set under a plain `go test`.
const StageVariable = "BENCHCTL_TEST_STAGE"

// The values of [StageVariable].
const (
	ParallelStage = "parallel"
	QuietStage    = "quiet"
)

// Quiet declares that load can change the test's result, because the test asserts a measured time, a
// verdict on real latencies or the absence of a stall. .ci/testrun runs such tests last, one at a
// time, and without the race detector.
func Quiet(t testing.TB) {
	t.Helper()
	Need(t, QuietMachine, func() error {
		if os.Getenv(StageVariable) == ParallelStage {
			return errors.New("other tests are running")
		}
		return nil
	})
}

// Alone reports whether it is certain that no other test is running.
func Alone() bool { return os.Getenv(StageVariable) == QuietStage }
