// These tests cover real clusters: existing ones, faults, remote hosts and emulated hardware.
package clusters_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m) }

func TestScripts(t *testing.T) { clitest.RunScripts(t) }
