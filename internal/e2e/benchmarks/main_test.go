//go:build !short

// These benchmarks measure benchctl itself.
package benchmarks_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m) }
