package answers_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// bothSuites returns an archive of a comparison and a sizing, from release 0.10.0.
func bothSuites(t *testing.T) string {
	t.Helper()
	return clitest.UnpackArchive(t, "archives/both-suites-5.db.gz")
}
