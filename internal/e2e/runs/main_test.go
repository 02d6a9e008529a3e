// These tests cover experiments: `run`, suites, plugins and workloads, and what they print.
package runs_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m) }

func TestScripts(t *testing.T) { clitest.RunScripts(t) }
